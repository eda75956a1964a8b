// Compressed messages for browsers whose own compression is not to be trusted: a byte in front says whether the rest is compressed, see
// "Compression" in schema/TRANSPORT.md. Loaded by those alone.

import type { SocketLike } from './socket.js';

/** The subprotocol that has such messages. */
export const MARKED = 'overtime.v1.z';

/** How far back a message may refer, bytes. */
const WINDOW = 32 << 10;
/** Bits of the longest code. */
const LONGEST = 15;

/** Gives the symbols of a canonical code, RFC 1951 3.2.2, in the order of their codes, and how many there are of each length. */
class Code {
  private readonly count = new Uint16Array(LONGEST + 1);
  private readonly symbols: Uint16Array;

  constructor(lengths: Uint8Array) {
    this.symbols = new Uint16Array(lengths.length);
    for (const n of lengths) this.count[n]!++;
    this.count[0] = 0;
    const next = new Uint16Array(LONGEST + 2);
    for (let n = 1; n <= LONGEST; n++) next[n + 1] = next[n]! + this.count[n]!;
    lengths.forEach((n, symbol) => {
      if (n > 0) this.symbols[next[n]!++] = symbol;
    });
  }

  read(bits: (n: number) => number): number {
    let code = 0;
    let first = 0;
    let index = 0;
    for (let n = 1; n <= LONGEST; n++) {
      code |= bits(1);
      const count = this.count[n]!;
      if (code - first < count) return this.symbols[index + code - first]!;
      index += count;
      first = (first + count) << 1;
      code <<= 1;
    }
    throw new RangeError('no such code');
  }
}

/** Lengths from 3 and distances from 1 on, RFC 1951 3.2.5: the first value of each symbol, and its extra bits. */
function ranges(symbols: number, from: number, group: number): { base: number; extra: number }[] {
  const all = [];
  for (let s = 0, base = from; s < symbols; s++) {
    const extra = Math.max(0, Math.floor(s / group) - 1);
    all.push({ base, extra });
    base += 1 << extra;
  }
  return all;
}
const LENGTHS = [...ranges(28, 3, 4), { base: 258, extra: 0 }];
const DISTANCES = ranges(30, 1, 2);
const ORDER = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];
const FIXED = {
  literals: new Code(Uint8Array.from({ length: 288 }, (_, i) => (i < 144 ? 8 : i < 256 ? 9 : i < 280 ? 7 : 8))),
  distances: new Code(new Uint8Array(30).fill(5)),
};

/** Inflates messages that refer back to the ones before, as permessage-deflate has them (RFC 7692). Throws a RangeError for what is none. */
export class Inflater {
  private out = new Uint8Array(4 * WINDOW); // the window, and behind it the message at hand
  private end = 0;
  private src = new Uint8Array(0);
  private at = 0;
  private held = 0; // bits of the last byte that are not used yet
  private left = 0; // how many

  message(payload: Uint8Array): Uint8Array<ArrayBuffer> {
    this.src = new Uint8Array(payload.length + 4);
    this.src.set(payload);
    this.src.set([0, 0, 255, 255], payload.length); // the tail that does not travel
    this.at = this.left = 0;
    if (this.end > 2 * WINDOW) {
      this.out.copyWithin(0, this.end - WINDOW, this.end);
      this.end = WINDOW;
    }
    const begin = this.end;
    while (this.at < this.src.length) this.block();
    return this.out.slice(begin, this.end);
  }

  private readonly bits = (n: number): number => {
    let value = 0;
    for (let i = 0; i < n; i++) {
      if (this.left === 0) {
        if (this.at === this.src.length) throw new RangeError('the message ends early');
        this.held = this.src[this.at++]!;
        this.left = 8;
      }
      value |= (this.held & 1) << i;
      this.held >>= 1;
      this.left--;
    }
    return value;
  };

  private put(byte: number): void {
    if (this.end === this.out.length) {
      const more = new Uint8Array(2 * this.out.length);
      more.set(this.out);
      this.out = more;
    }
    this.out[this.end++] = byte;
  }

  private block(): void {
    const last = this.bits(1);
    const kind = this.bits(2);
    if (last || kind === 3) throw new RangeError('no such block');
    if (kind === 0) this.stored();
    else if (kind === 1) this.coded(FIXED.literals, FIXED.distances);
    else this.dynamic();
  }

  private stored(): void {
    this.left = 0;
    const n = this.bits(16);
    if (n !== (~this.bits(16) & 0xffff)) throw new RangeError('no such length');
    for (let i = 0; i < n; i++) this.put(this.bits(8));
  }

  private dynamic(): void {
    const literals = this.bits(5) + 257;
    const all = literals + this.bits(5) + 1;
    const coded = new Uint8Array(19);
    for (let i = 0, n = this.bits(4) + 4; i < n; i++) coded[ORDER[i]!] = this.bits(3);
    const code = new Code(coded);
    const lengths = new Uint8Array(all);
    for (let i = 0; i < all; ) {
      const s = code.read(this.bits);
      if (s < 16) {
        lengths[i++] = s;
        continue;
      }
      const same = s === 16 ? lengths[i - 1] : 0;
      const times = s === 16 ? 3 + this.bits(2) : s === 17 ? 3 + this.bits(3) : 11 + this.bits(7);
      if (same === undefined || i + times > all) throw new RangeError('no such lengths');
      lengths.fill(same, i, i + times);
      i += times;
    }
    this.coded(new Code(lengths.subarray(0, literals)), new Code(lengths.subarray(literals)));
  }

  private coded(literals: Code, distances: Code): void {
    for (;;) {
      const s = literals.read(this.bits);
      if (s === 256) return;
      if (s < 256) {
        this.put(s);
        continue;
      }
      const length = this.range(LENGTHS[s - 257]);
      const back = this.range(DISTANCES[distances.read(this.bits)]);
      if (back > this.end) throw new RangeError('too far back');
      for (let i = 0; i < length; i++) this.put(this.out[this.end - back]!);
    }
  }

  private range(r: { base: number; extra: number } | undefined): number {
    if (!r) throw new RangeError('no such symbol');
    return r.base + this.bits(r.extra);
  }
}

/** A socket that was opened with MARKED among its protocols, as one with usual messages. */
export class MarkedSocket implements SocketLike {
  onopen: ((e: never) => void) | null = null;
  onmessage: ((e: never) => void) | null = null;
  onclose: ((e: never) => void) | null = null;
  onerror: ((e: never) => void) | null = null;
  private readonly inflater = new Inflater();

  constructor(private readonly ws: SocketLike & { readonly protocol: string }) {
    ws.onopen = (e) => this.onopen?.(e);
    ws.onerror = (e) => this.onerror?.(e);
    ws.onclose = (e) => this.onclose?.(e);
    ws.onmessage = (e: { data: unknown }) => {
      const data = ws.protocol === MARKED && e.data instanceof ArrayBuffer ? this.open(new Uint8Array(e.data)) : e.data;
      if (data !== undefined) this.onmessage?.({ data } as never);
    };
  }

  /** The message; undefined ends the connection. */
  private open(m: Uint8Array<ArrayBuffer>): ArrayBuffer | undefined {
    const payload = m.subarray(1);
    try {
      return (m[0] === 1 ? this.inflater.message(payload) : payload.slice()).buffer;
    } catch {
      this.ws.onmessage = this.ws.onclose = null;
      this.ws.close();
      this.onclose?.({ code: 1006, reason: 'cannot decompress a message' } as never);
      return undefined;
    }
  }

  get binaryType(): string {
    return this.ws.binaryType;
  }

  set binaryType(t: string) {
    this.ws.binaryType = t;
  }

  get bufferedAmount(): number {
    return this.ws.bufferedAmount;
  }

  get extensions(): string {
    return this.ws.extensions ?? '';
  }

  send(data: Uint8Array<ArrayBuffer>): void {
    this.ws.send(data); // nothing, where it is closing
  }

  close(code?: number, reason?: string): void {
    this.ws.close(code, reason);
  }
}

/** Opens a browser's socket; marked messages are asked for where its address declines compression. */
export function dial(url: string, protocol: string): MarkedSocket {
  return new MarkedSocket(new WebSocket(url, url.includes('deflate=0') ? [MARKED, protocol] : protocol) as never);
}
