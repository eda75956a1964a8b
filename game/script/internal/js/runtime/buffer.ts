// The counterparts of copying.Writer and copying.Reader.

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Up to this length, a loop over ASCII is faster than a call of the platform. */
const shortText = 24;

/** The most that a response may have, in bytes; see maxBody in package engine. */
const maxBytes = 128 << 20;

/** Up to this length in bytes, a string that was read lately is found again. */
const knownText = 64;

/**
 * Such strings, by a hash. Most names and keys are the same in every tick, and V8 would have to look each new copy of a
 * key up in its own table, which takes longer than reading the rest of an entry.
 */
const known = Array.from({ length: 1 << 13 }, () => '');

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

export class Reader {
  constructor(
    readonly bytes: Uint8Array,
    public at = 0,
    readonly view = viewOf(bytes),
  ) {}

  /** Returns a reader of the same memory at the same place, which is far cheaper than a view or a copy of it. */
  fork(): Reader {
    return new Reader(this.bytes, this.at, this.view);
  }

  /** Skips bytes that follow their length. */
  skipSized(): void {
    const length = this.uint32();
    this.at += length;
  }

  uint8(): number {
    return this.bytes[this.at++]!;
  }

  bool(): boolean {
    return this.uint8() !== 0;
  }

  uint32(): number {
    this.at += 4;
    return this.view.getUint32(this.at - 4, true);
  }

  float64(): number {
    this.at += 8;
    return this.view.getFloat64(this.at - 8, true);
  }

  string(): string {
    const length = this.uint32();
    const start = this.at;
    const { bytes } = this;
    this.at += length;
    if (length > knownText) return decode(bytes, start, length);
    let hash = 0;
    for (let i = 0; i < length; i++) hash = Math.imul(hash ^ bytes[start + i]!, 0x01000193);
    const slot = (hash ^ (hash >>> 16)) & (known.length - 1);
    if (isAt(known[slot]!, bytes, start, length)) return known[slot]!;
    const text = decode(bytes, start, length);
    if (text.length === length) known[slot] = text; // isAt would mistake any other for its bytes in Latin-1
    return text;
  }
}

/** Reports whether some bytes are the code units of a text. */
function isAt(text: string, bytes: Uint8Array, start: number, length: number): boolean {
  if (text.length !== length) return false;
  for (let i = 0; i < length; i++) if (text.charCodeAt(i) !== bytes[start + i]) return false;
  return true;
}

function decode(bytes: Uint8Array, start: number, length: number): string {
  const end = start + length;
  if (length <= shortText) {
    let text = '';
    for (let i = start; i < end && bytes[i]! < 0x80; i++) text += String.fromCharCode(bytes[i]!);
    if (text.length === length) return text;
  }
  return decoder.decode(bytes.subarray(start, end));
}

export class Writer {
  bytes = new Uint8Array(1 << 16);
  view = viewOf(this.bytes);
  at = 0;

  /** Returns where the next bytes go, and moves past them. `bytes` and `view` may be others afterwards. */
  reserve(length: number): number {
    const start = this.at;
    if (start + length > this.bytes.length) this.grow(start + length);
    this.at = start + length;
    return start;
  }

  private grow(need: number): void {
    if (need > maxBytes) throw new RangeError(`the state and what a tick sends exceed ${maxBytes >> 20} MiB`);
    const bytes = new Uint8Array(Math.min(2 * need, maxBytes));
    bytes.set(this.bytes.subarray(0, this.at));
    this.bytes = bytes;
    this.view = viewOf(bytes);
  }

  uint8(value: number): void {
    const at = this.reserve(1);
    this.bytes[at] = value;
  }

  bool(value: boolean): void {
    this.uint8(value ? 1 : 0);
  }

  uint32(value: number): void {
    const at = this.reserve(4);
    this.view.setUint32(at, value, true);
  }

  float64(value: number): void {
    const at = this.reserve(8);
    this.view.setFloat64(at, value, true);
  }

  string(text: string): void {
    const start = this.reserve(4 + 3 * text.length) + 4;
    const { bytes } = this;
    let length = 0;
    if (text.length <= shortText) {
      for (; length < text.length && text.charCodeAt(length) < 0x80; length++) {
        bytes[start + length] = text.charCodeAt(length);
      }
    }
    if (length < text.length) length = encoder.encodeInto(text, bytes.subarray(start, this.at)).written;
    this.view.setUint32(start - 4, length, true);
    this.at = start + length;
  }
}
