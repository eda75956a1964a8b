// Tells the program's own delays from the network's, by a timer that fires late. Times are in ms.

/** A timer that is later than this has waited for the program. */
const LATE_MS = 30;
/** For how long after a stall messages are read that have waited. */
const BURST_MS = 100;
/** The interval of a StallTimer. */
const STEP_MS = 20;
/** The shortest frame that a StallTimer is sure to notice. */
export const LONG_FRAME_MS = STEP_MS + LATE_MS;

export class Stalls {
  private ranAt = 0;
  private dueAt = Infinity;
  /** The last stall. */
  private began = 0;
  private endedAt = -Infinity;

  /** Notes that the program runs, and when its timer is due next, if at all. */
  running(now: number, due = Infinity): void {
    this.notice(now);
    this.ranAt = now;
    this.dueAt = due;
  }

  /** For how long a message that is read now may have waited for the program; 0 if that runs on time. */
  waited(now: number): number {
    return this.stalledSince(now - BURST_MS, now) ? now - this.began : 0;
  }

  stalledSince(time: number, now: number): boolean {
    this.notice(now);
    return this.endedAt > time;
  }

  private notice(now: number): void {
    if (now - this.dueAt > LATE_MS) [this.began, this.endedAt] = [this.ranAt, now];
  }
}

/** Finds stalls with a timer of its own, while a response is awaited. */
export class StallTimer extends Stalls {
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly now: () => number) {
    super();
  }

  /** Runs until stop, or until goOn returns false. That gets the time since its last call. */
  start(goOn: (passed: number) => boolean): void {
    const from = this.now();
    clearTimeout(this.timer);
    this.running(from, from + STEP_MS);
    this.timer = setTimeout(() => (goOn(this.now() - from) ? this.start(goOn) : this.stop()), STEP_MS);
  }

  stop(): void {
    clearTimeout(this.timer);
    this.running(this.now());
  }
}
