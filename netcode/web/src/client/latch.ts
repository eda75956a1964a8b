// Makes each button press count once, even if it begins and ends between two samples. The sample that has the press
// also has the axes and the picture of that frame, so that a shot goes where it was aimed.

import type { Controls } from './messages.js';
import type { Moment } from './outbox.js';

/** Presses of one button that wait for a sample; a further one joins the last. */
const MAX_PRESSES = 2;

/** The player's input, and the moment that was on screen when they gave it. */
export type Reading = Required<Controls> & Pick<Moment, 'shown' | 'frac'>;

export class InputLatch {
  /** The buttons when last observed, and in the last sample. */
  private held = 0;
  private sampled = 0;
  /** Oldest first, with the buttons that went down. */
  private readonly presses: Reading[] = [];

  /** Notes the input of this moment, and returns what a sample made now would have. */
  observe(now: Reading): Reading {
    const { presses } = this;
    let pressed = now.buttons & ~this.held;
    let held = (this.held = now.buttons);
    if (pressed) {
      const last = presses.at(-1);
      if (last && (presses.length === MAX_PRESSES || !(last.buttons & pressed))) pressed |= presses.pop()!.buttons;
      presses.push({ ...now, axes: Array.from(now.axes), buttons: pressed });
    }
    // A button that was released and pressed again is up for one sample.
    const due = (presses[0]?.buttons ?? 0) & ~this.sampled;
    for (const press of presses) held &= ~press.buttons;
    return { ...(due ? presses[0]! : now), buttons: held | due };
  }

  /** Notes that a sample has these buttons. Returns whether one of them is a new press. */
  commit(buttons: number): boolean {
    const pressed = buttons & ~this.sampled;
    const [first] = this.presses;
    this.sampled = buttons;
    if (first && !(first.buttons &= ~buttons)) this.presses.shift();
    return pressed !== 0;
  }
}
