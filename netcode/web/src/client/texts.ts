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
  /** The client's numbers of the texts that the server has emptied since then, because no row has had them for long. */
  private readonly released = new Set<number>();

  /** The table for the next frames. A later connection starts another one, and so does a text that replaces one. */
  get table(): TextTable {
    if (this.released.size > 0) {
      for (const number of this.wire.values()) this.released.delete(number); // another id has the same text
      for (const number of this.released) this.forget(number);
      this.released.clear();
    }
    return (this.shared = this.wire);
  }

  /** Takes a text that the server sent. */
  define(id: number, text: string): void {
    const number = this.numbers.get(text) ?? this.nextNumber++;
    this.numbers.set(text, number);
    this.strings.set(number, text);
    const old = this.wire.get(id) ?? number;
    if (old !== number && text === '') this.released.add(old);
    if (old !== number && this.wire === this.shared) this.wire = new Map(this.wire);
    this.wire.set(id, number);
  }

  private forget(number: number): void {
    this.numbers.delete(this.strings.get(number)!);
    this.strings.delete(number);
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
    for (const number of this.strings.keys()) if (!used.has(number)) this.forget(number);
    this.released.clear();
    this.wire = new Map();
  }
}
