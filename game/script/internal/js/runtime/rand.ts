import type { Rand } from '../game/tick.ts';
import type { Reader, Writer } from './buffer.ts';

/** A number of 128 bits has six digits of 24, the lowest first. The sums of their products are exact. */
type Digits = [number, number, number, number, number, number];

/** The compiler puts these into the code, so that V8 needs no division. */
const enum Digit {
  Base = 2 ** 24,
  Mask = Base - 1,
}

const digitsOf = (high: bigint, low: bigint): Digits =>
  Array.from({ length: 6 }, (_, i) => Number(BigInt.asUintN(24, ((high << 64n) | low) >> BigInt(24 * i)))) as Digits;

const [f0, f1, f2, f3, f4, f5] = digitsOf(2549297995355413924n, 4865540595714422341n); // the factor
const [i0, i1, i2, i3, i4, i5] = digitsOf(6364136223846793005n, 1442695040888963407n); // the increment

/** Is game.Rand, so that a random number needs no question. Its state travels with each request. */
export class Generator implements Rand {
  /** Says whether the state is that of the handler which is running. */
  ready = false;
  /** Says whether numbers have been drawn since the state was read or written. */
  drawn = false;

  private readonly state = new Int32Array(4); // the lowest word first
  private high = 0; // the two halves of the last draw
  private low = 0;

  read(from: Reader): void {
    for (let i = 0; i < 4; i++) this.state[i] = from.uint32();
    this.ready = true;
    this.drawn = false;
  }

  write(to: Writer): void {
    for (let i = 0; i < 4; i++) to.uint32(this.state[i]!);
    this.drawn = false;
  }

  /** Multiplies the state by the factor, and adds the increment. */
  private advance(): void {
    const { state } = this;
    const s0 = state[0]! & Digit.Mask;
    const s1 = ((state[0]! >>> 24) | (state[1]! << 8)) & Digit.Mask;
    const s2 = ((state[1]! >>> 16) | (state[2]! << 16)) & Digit.Mask;
    const s3 = state[2]! >>> 8;
    const s4 = state[3]! & Digit.Mask;
    const s5 = state[3]! >>> 24;
    const t0 = i0 + s0 * f0;
    const t1 = i1 + s0 * f1 + s1 * f0 + Math.floor(t0 / Digit.Base);
    const t2 = i2 + s0 * f2 + s1 * f1 + s2 * f0 + Math.floor(t1 / Digit.Base);
    const t3 = i3 + s0 * f3 + s1 * f2 + s2 * f1 + s3 * f0 + Math.floor(t2 / Digit.Base);
    const t4 = i4 + s0 * f4 + s1 * f3 + s2 * f2 + s3 * f1 + s4 * f0 + Math.floor(t3 / Digit.Base);
    const t5 = i5 + s0 * f5 + s1 * f4 + s2 * f3 + s3 * f2 + s4 * f1 + s5 * f0 + Math.floor(t4 / Digit.Base);
    state[0] = (t0 & Digit.Mask) | (t1 << 24);
    state[1] = ((t1 & Digit.Mask) >> 8) | (t2 << 16);
    state[2] = ((t2 & Digit.Mask) >> 16) | (t3 << 8);
    state[3] = (t4 & Digit.Mask) | (t5 << 24);
  }

  private draw(): void {
    if (!this.ready) throw new TypeError('random numbers are only for start, bot and handlers that have a tick');
    this.advance();
    this.drawn = true;
    // The two halves of the state are combined, and rotated right by its six highest bits.
    const { state } = this;
    const upper = state[3]! ^ state[1]!;
    const lower = state[2]! ^ state[0]!;
    const swapped = state[3]! < 0;
    const high = swapped ? lower : upper;
    const low = swapped ? upper : lower;
    const turn = (state[3]! >> 26) & 31;
    this.high = (turn ? (high >>> turn) | (low << (32 - turn)) : high) >>> 0;
    this.low = (turn ? (low >>> turn) | (high << (32 - turn)) : low) >>> 0;
  }

  intN = (n: number): number => {
    if (!Number.isSafeInteger(n) || n < 1) throw new RangeError(`intN needs a positive integer, not ${n}`);
    this.draw();
    if (n <= 2 ** 20) return Math.floor((this.high * n + Math.floor((this.low * n) / 2 ** 32)) / 2 ** 32);
    return Number((((BigInt(this.high) << 32n) | BigInt(this.low)) * BigInt(n)) >> 64n);
  };

  range = (low: number, high: number): number => {
    if (!Number.isInteger(low) || !Number.isInteger(high) || high < low) {
      throw new RangeError(`range needs two integers in ascending order, not ${low} and ${high}`);
    }
    return low + this.intN(high - low + 1);
  };

  chance = (times: number, of: number): boolean => this.intN(of) < times;

  float = (): number => {
    this.draw();
    return (this.high * 2 ** 21 + (this.low >>> 11)) / 2 ** 53;
  };
}
