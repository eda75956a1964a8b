import type { Rand } from '../game/tick.ts';
import type { Reader, Writer } from './buffer.ts';

/** Returns the eight 16-bit digits of a number, the lowest first. Their products and sums are exact. */
const digitsOf = (high: bigint, low: bigint): Float64Array =>
  Float64Array.from({ length: 8 }, (_, i) => Number(BigInt.asUintN(16, ((high << 64n) | low) >> BigInt(16 * i))));

const factor = digitsOf(2549297995355413924n, 4865540595714422341n);
const increment = digitsOf(6364136223846793005n, 1442695040888963407n);

/** Is game.Rand, so that a random number needs no question. Its state travels with each request. */
export class Generator implements Rand {
  /** Says whether the state is that of the handler which is running. */
  ready = false;
  /** Says whether numbers have been drawn since the state was read or written. */
  drawn = false;

  private state = new Uint16Array(8);
  private next = new Uint16Array(8);
  private high = 0; // the two halves of the last draw
  private low = 0;

  read(from: Reader): void {
    for (let i = 0; i < 8; i++) this.state[i] = from.view.getUint16(from.at + 2 * i, true);
    from.at += 16;
    this.ready = true;
    this.drawn = false;
  }

  write(to: Writer): void {
    const at = to.reserve(16);
    for (let i = 0; i < 8; i++) to.view.setUint16(at + 2 * i, this.state[i]!, true);
    this.drawn = false;
  }

  private draw(): void {
    if (!this.ready) throw new TypeError('random numbers are only for start, bot and handlers that have a tick');
    const { state, next: s } = this;
    for (let i = 0, carry = 0; i < 8; i++) {
      let sum = carry + increment[i]!;
      for (let k = 0; k <= i; k++) sum += state[k]! * factor[i - k]!;
      carry = Math.floor(sum / 0x10000);
      s[i] = sum - carry * 0x10000;
    }
    this.next = state;
    this.state = s;
    this.drawn = true;
    // The two halves of the state are combined, and rotated right by its six highest bits.
    const upper = ((s[7]! ^ s[3]!) << 16) | (s[6]! ^ s[2]!);
    const lower = ((s[5]! ^ s[1]!) << 16) | (s[4]! ^ s[0]!);
    const swapped = s[7]! >= 0x8000;
    const high = swapped ? lower : upper;
    const low = swapped ? upper : lower;
    const turn = (s[7]! >> 10) & 31;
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
