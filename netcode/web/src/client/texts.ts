// The strings behind Text fields. Every node numbers them in its own way, so the rows that a page sees carry numbers of
// the client's own: these stay the same across a failover, and a row keeps its text.

/** The client's numbers by the numbers of one node. It only gains entries, so what was read from it stays valid. */
export type TextTable = ReadonlyMap<number, number>;

/** The client's numbers start above any that a node gives, so that both kinds can be looked up. */
const FIRST_NUMBER = 2 ** 29;

export class Texts {
  private wire = new Map<number, number>();
  private readonly strings = new Map<number, string>();
  private readonly numbers = new Map<string, number>();
  private nextNumber = FIRST_NUMBER;
  /** The table that was last handed out. */
  private shared: TextTable | undefined;

  /** The table for the next frames. A later connection starts another one, and so does a text that replaces one. */
  get table(): TextTable {
    return (this.shared = this.wire);
  }

  /** Takes a text that the server sent. */
  define(id: number, text: string): void {
    const number = this.numbers.get(text) ?? this.nextNumber++;
    this.numbers.set(text, number);
    this.strings.set(number, text);
    if (this.wire === this.shared && (this.wire.get(id) ?? number) !== number) this.wire = new Map(this.wire);
    this.wire.set(id, number);
  }

  /** The text for a number of the client or of the current node; '' if there is none. */
  lookUp(value: number): string {
    return this.strings.get(this.wire.get(value) ?? value) ?? '';
  }

  /**
   * Starts a connection, which brings its own numbers. Only the texts of the previous one are kept, and those of the
   * state that is shown, which may be from an earlier one.
   */
  reconnect(shown: TextTable = this.wire): void {
    if (this.wire.size === 0) return;
    const used = new Set([...this.wire.values(), ...shown.values()]);
    for (const [number, text] of this.strings) {
      if (used.has(number)) continue;
      this.strings.delete(number);
      this.numbers.delete(text);
    }
    this.wire = new Map();
  }
}
