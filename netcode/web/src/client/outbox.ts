// What the client must not lose: samples and commands stay here until the server has answered them, and go out again on the next
// connection. And the other way round, reliable messages are handed on once each.

import { type Controls, type GameMessage, MAX_SAMPLES, type SampleData, tooLong, type Welcome } from './messages.js';

/** Unanswered samples; at this many no more are made (the server answers each within 250 ms, so it is not listening). */
export const MAX_PENDING_SAMPLES = 128;
/** Unanswered commands, and their bytes; the next one is refused. */
export const MAX_PENDING_COMMANDS = 1024;
const MAX_PENDING_BYTES = 64 << 10;

/** Where a sample belongs in time. */
export interface Moment {
  tick: number;
  shown: number;
  frac: number;
}

/** What the server has not answered yet, numbered from 1 without gaps. */
class Unanswered<T> {
  protected pending: T[] = [];
  protected next = 1;
  protected sent = 0;
  /** The last one that was answered. */
  done: T | undefined;

  /** How many there are. */
  get unanswered(): number {
    return this.pending.length;
  }

  /** The server has answered all up to this one. */
  answered(number: number): void {
    while (this.pending.length > 0 && this.next - this.pending.length <= number) this.done = this.pending.shift();
    this.next = Math.max(this.next, number + 1);
    this.sent = Math.max(this.sent, number);
  }

  /**
   * A new connection begins: everything goes out again. Numbered anew it goes on from what the server has: the seat is another one, or kept for
   * a client that has lost its memory.
   */
  restart(answered: number, anew = this.pending.length === 0): void {
    if (anew) this.next = answered + 1 + this.pending.length;
    this.answered(answered);
    this.sent = answered;
  }

  /** Takes the next n to send, or as many as there are. */
  protected batch(n: number): T[] {
    const first = this.next - this.pending.length;
    const from = Math.max(first, this.sent + 1) - first;
    const batch = this.pending.slice(from, from + n);
    this.sent = first + from + batch.length - 1;
    return batch;
  }
}

export class Samples extends Unanswered<SampleData> {
  /** Adds the controls of a moment; undefined when too many samples are unanswered. */
  add(c: Controls, at: Moment): SampleData | undefined {
    if (this.pending.length >= MAX_PENDING_SAMPLES) return undefined;
    const s = { seq: this.next++, ...at, axes: c.axes?.slice(0, 12) ?? [], buttons: c.buttons ?? 0 };
    this.pending.push(s);
    return s;
  }

  /** The server repeats the newest sample at a tick, which prediction must do too. Returns its number. */
  repeatAt(tick: number): number {
    if (this.done) this.done = { ...this.done, tick };
    return this.next - 1;
  }

  /** Unanswered samples after a number, ascending. */
  after(seq: number): SampleData[] {
    return this.pending.filter((s) => s.seq > seq);
  }

  /** Takes the next batch to send, ascending; empty when all are out. */
  take(): SampleData[] {
    return this.batch(MAX_SAMPLES);
  }
}

export class Commands extends Unanswered<Uint8Array> {
  /** Adds a command and returns its number, or 0 when too many are unanswered. Throws when it is too long. */
  add(data: Uint8Array, welcome?: Welcome): number {
    const mistake = tooLong(data, welcome);
    if (mistake) throw new RangeError(mistake);
    if (this.pending.length >= MAX_PENDING_COMMANDS) return 0;
    if (this.pending.reduce((sum, c) => sum + c.length, data.length) > MAX_PENDING_BYTES) return 0;
    this.pending.push(data.slice());
    return this.next++;
  }

  /** How many were sent on this connection and are not answered. */
  get inFlight(): number {
    return Math.max(0, this.sent - (this.next - 1 - this.pending.length));
  }

  /** The next command to send. */
  get upcoming(): Uint8Array | undefined {
    return this.pending[this.inFlight];
  }

  /** Takes the next command to send. */
  take(): { number: number; data: Uint8Array } | undefined {
    const [data] = this.batch(1);
    return data && { number: this.sent, data };
  }
}

/** Most messages, and most of their bytes, that wait for somebody to listen; the oldest give way. */
const MAX_KEPT = 1024;
const MAX_KEPT_BYTES = 1 << 20;

/** Reliable messages: each is handed on once, in order. */
export class Inbox {
  /** Number of the last message that came. */
  last = 0;
  private kept: GameMessage[] = [];
  private bytes = 0;

  /** Takes a message in unless it came before. It says how many before it never came: the server's store for an absent player is bounded. */
  accept(m: GameMessage): void {
    if (m.number <= this.last) return;
    const missed = m.number - this.last - 1;
    this.last = m.number;
    this.kept.push(missed > 0 ? { ...m, missed } : m);
    this.bytes += m.data.length;
    while (this.kept.length > MAX_KEPT || (this.kept.length > 1 && this.bytes > MAX_KEPT_BYTES)) {
      const old = this.kept.shift()!;
      const first = this.kept[0]!;
      this.bytes -= old.data.length;
      this.kept[0] = { ...first, missed: (first.missed ?? 0) + (old.missed ?? 0) + 1 };
    }
  }

  /** Hands on what has come. */
  release(): GameMessage[] {
    this.bytes = 0;
    return this.kept.splice(0);
  }

  /** Starts with a seat whose messages follow the one with this number. */
  restart(last: number): void {
    this.last = last;
  }
}
