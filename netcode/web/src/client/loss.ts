// The pure parts of hiding packet loss: when redundant connections are wanted, and the order of the messages that they
// bring. The same as netcode/client/redundant.go. Times are in ms.

/** By how much a retransmission delays a message at least. */
const STALL_MS = 60;
/** Two stalls within so long open redundant connections, and so long without one closes them. */
const STALLS_WITHIN_MS = 30_000;
const CALM_MS = 60_000;
/** The pause after they failed; four times as long after each further failure. */
const FIRST_REST_MS = 20_000;
const LONGEST_REST_MS = 1_800_000;
/** For how long stalls do not count after something else has held frames up. */
const EXCUSED_MS = 200;
/** Bytes that take a narrow link long enough to look like a stall, if four times the usual. Frames queue behind them. */
const LARGE_MESSAGE = 400;
const LARGE_MS = 2000;
/** By how many messages a copy may be ahead of the next one that is due. The main connection brings the rest. */
const MAX_EARLY = 256;

/** A stall is a state frame that comes late together with the next ones: a late server leaves frames out instead. */
export class LossPolicy {
  /** Bytes of a message, smoothed. */
  private usualSize = 0;
  private lastFrame = { tick: 0, at: 0, endedPause: false };
  private aheadSince: number | undefined;
  private excusedUntil = 0;
  private lastStall = -Infinity;
  private wantedUntil = 0;
  private restMs = 0;
  private restUntil = 0;
  /** What the last failure has ended, until the main connection has outlived that failure. */
  private ended = { at: 0, wantedUntil: 0 };

  /** Goes on from the policy of the previous connection, which a long drop may have ended. */
  inherit(before: LossPolicy, now: number): void {
    this.wantedUntil = before.wanted(now) ? before.wantedUntil : before.ended.wantedUntil;
  }

  /** Notes the size of a message of the main connection. */
  noteMessage(now: number, size: number): void {
    if (size >= Math.max(LARGE_MESSAGE, 4 * this.usualSize)) this.excuse(now, LARGE_MS);
    this.usualSize += (size - this.usualSize) / 16;
  }

  /** Notes a state frame. There is one every so many ticks, which take intervalMs. */
  noteFrame(now: number, tick: number, every: number, intervalMs: number): void {
    if (now - this.ended.at > EXCUSED_MS) this.ended.wantedUntil = 0;
    const follows = tick === this.lastFrame.tick + every;
    const since = now - this.lastFrame.at;
    if (this.lastFrame.endedPause && follows && since < intervalMs / 4) this.noteStall(now);
    this.lastFrame = { tick, at: now, endedPause: follows && since >= intervalMs + STALL_MS };
  }

  /** Notes whether copies are ahead of the main connection. That shows the stalls that they hide. */
  compared(now: number, ahead: boolean): void {
    if (!ahead && now - (this.aheadSince ?? now) >= STALL_MS) this.noteStall(now);
    this.aheadSince = ahead ? (this.aheadSince ?? now) : undefined;
  }

  /** Notes that something other than packet loss holds frames up now. */
  excuse(now: number, forMs = EXCUSED_MS): void {
    this.excusedUntil = Math.max(this.excusedUntil, now + forMs);
  }

  /** Notes that a redundant connection was refused or has ended. */
  backOff(now: number): void {
    if (now - this.restUntil > 4 * CALM_MS) this.restMs = 0; // they had worked for long
    this.restMs = Math.min(Math.max(FIRST_REST_MS, 4 * this.restMs), LONGEST_REST_MS);
    this.restUntil = now + this.restMs;
    this.ended = { at: now, wantedUntil: this.wantedUntil };
    this.wantedUntil = 0;
    this.lastStall = -Infinity;
    this.excuse(now, 2 * LARGE_MS); // the queue that they have left drains
  }

  wanted(now: number): boolean {
    return now < this.wantedUntil && now >= this.restUntil;
  }

  private noteStall(now: number): void {
    if (now < this.excusedUntil) return;
    if (now < this.wantedUntil || now - this.lastStall <= STALLS_WITHIN_MS) this.wantedUntil = now + CALM_MS;
    this.lastStall = now;
  }
}

/** Hands each message on once and in order. Messages are numbered from 0 as the main connection carries them. */
export class Reorder {
  private onMain = 0;
  private taken = 0;
  private readonly early = new Map<number, ArrayBuffer>();

  /** Whether messages were taken that the main connection has not brought yet. */
  get copiesAhead(): boolean {
    return this.taken > this.onMain;
  }

  /** Takes the next message of the main connection. */
  direct(data: ArrayBuffer): void {
    if (this.onMain >= this.taken) this.early.set(this.onMain, data);
    this.onMain++;
  }

  /** Takes a list of copies, each with 16 bits of length, as far as it is well formed. */
  copied(first: number, list: Uint8Array): void {
    for (let at = 0, n = first; at + 2 <= list.length; n++) {
      const end = at + 2 + list[at]! + 256 * list[at + 1]!;
      if (end > list.length) return;
      const needed = n >= this.taken && n < this.taken + MAX_EARLY && !this.early.has(n);
      if (needed) this.early.set(n, list.slice(at + 2, end).buffer);
      at = end;
    }
  }

  /** Takes the next message out, if it is there. */
  nextInOrder(): ArrayBuffer | undefined {
    const data = this.early.get(this.taken);
    if (data) this.early.delete(this.taken++);
    return data;
  }
}
