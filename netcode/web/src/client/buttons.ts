// Makes a button press count once, even if it begins and ends between two samples. Each number has a bit per button.

export class ButtonLatch {
  /** When last observed. */
  private held = 0;
  /** Went down since, and no sample has had that press. */
  private pressed = 0;
  /** In the last sample. */
  private sampled = 0;

  /** Notes the buttons that are down now, and returns those of the next sample. */
  observe(held: number): number {
    this.pressed |= held & ~this.held;
    this.held = held;
    // A button that was released and pressed again is up in this sample and down in the next.
    return (this.sampled & held & ~this.pressed) | (~this.sampled & (held | this.pressed));
  }

  /** Notes that a sample has these buttons. */
  commit(buttons: number): void {
    this.sampled = buttons;
    this.pressed &= ~buttons;
  }
}
