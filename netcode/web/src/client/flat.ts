// FlatBuffers, as much of the format as the protocol uses (https://flatbuffers.dev/internals): tables of scalars, strings, vectors and
// tables. Little-endian, as are all machines that browsers run on.

/** Longest list of tables; a longer one is a broken message. */
const MAX_LIST = 4096;

/** In a game's texts, a leading U+FEFF is a character like any other. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** A table that is read. Fields have the numbers of schema/protocol.fbs; one that is absent is 0, '' or undefined. What lies outside of the message throws a RangeError. */
export class Table {
  /** Without a place: the root of a message. */
  constructor(
    private readonly view: DataView,
    private readonly pos = view.getUint32(0, true),
  ) {}

  /** Where a field is, 0 if it is absent. */
  private at(field: number): number {
    const { view, pos } = this;
    const fields = pos - view.getInt32(pos, true);
    const o = 4 + 2 * field < view.getUint16(fields, true) ? view.getUint16(fields + 4 + 2 * field, true) : 0;
    return o && pos + o;
  }

  /** Where the thing is that an offset points to. */
  private follow(at: number): number {
    return at && at + this.view.getUint32(at, true);
  }

  u8(field: number): number {
    const at = this.at(field);
    return at && this.view.getUint8(at);
  }

  u16(field: number): number {
    const at = this.at(field);
    return at && this.view.getUint16(at, true);
  }

  u32(field: number): number {
    const at = this.at(field);
    return at && this.view.getUint32(at, true);
  }

  /** The bytes from a struct on. */
  struct(field: number): DataView | undefined {
    const at = this.at(field);
    return at ? new DataView(this.view.buffer, at) : undefined;
  }

  /** A vector of numbers; they are the message's own. */
  vector<A>(field: number, type: new (b: ArrayBufferLike, from: number, n: number) => A): A | undefined {
    const at = this.follow(this.at(field));
    return at ? new type(this.view.buffer, at + 4, this.view.getUint32(at, true)) : undefined;
  }

  /** A vector of bytes. */
  data(field: number): Uint8Array | undefined {
    return this.vector(field, Uint8Array);
  }

  string(field: number): string {
    return decoder.decode(this.data(field));
  }

  table(field: number): Table | undefined {
    const at = this.follow(this.at(field));
    return at ? new Table(this.view, at) : undefined;
  }

  /** A vector of tables. */
  list(field: number): Table[] {
    const at = this.follow(this.at(field));
    const length = at && this.view.getUint32(at, true);
    if (length > MAX_LIST) throw new RangeError('a list is too long');
    return Array.from({ length }, (_, i) => new Table(this.view, this.follow(at + 4 + 4 * i)));
  }
}

/** A field to be written: a number, or what writes the thing that the field points to and returns where it is. What is 0 or absent takes no room. */
export type Slot = number | boolean | undefined | ((w: Writer) => number);

/** Writes a message front to back: each table is followed by what it points to. */
export class Writer {
  private readonly bytes: number[] = [];

  /** A message with a root table. */
  static message(fields: readonly Slot[]): Uint8Array<ArrayBuffer> {
    const w = new Writer();
    w.put(w.room(4), w.table(fields));
    return new Uint8Array(w.bytes);
  }

  /** Takes room for n bytes at a multiple of four. */
  room(n: number): number {
    const at = (this.bytes.length + 3) & ~3;
    this.bytes.length = at + n;
    return at;
  }

  /** Writes a number of so many bytes. */
  put(at: number, value: number, size = 4): void {
    for (let i = 0; i < size; i++) this.bytes[at + i] = value >> (8 * i);
  }

  table(fields: readonly Slot[]): number {
    const length = 4 + 2 * fields.reduce<number>((n, f, i) => (f ? i + 1 : n), 0);
    const size = 4 + 4 * fields.filter(Boolean).length; // each in a slot of four bytes
    const index = this.room(length);
    const at = this.room(size);
    this.put(index, length, 2);
    this.put(index + 2, size, 2);
    this.put(at, at - index);
    let slot = at;
    fields.forEach((f, i) => {
      if (!f) return;
      slot += 4;
      this.put(index + 4 + 2 * i, slot - at, 2);
      this.put(slot, typeof f === 'function' ? f(this) - slot : Number(f));
    });
    return at;
  }
}

/** A vector of bytes; a text has a zero behind it that does not count. */
export const bytesOf = (b: Uint8Array, zeros = 0): Slot => (w) => {
  const at = w.room(4 + b.length + zeros);
  w.put(at, b.length);
  b.forEach((x, i) => w.put(at + 4 + i, x, 1));
  return at;
};
export const textOf = (s = ''): Slot => (s ? bytesOf(new TextEncoder().encode(s), 1) : 0);
