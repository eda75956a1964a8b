// Which moment of the match is on screen: a clock in ticks that runs a little behind the newest state frame, so that there is
// always a frame ahead to interpolate towards. It keeps about two state frames of distance, more when frames come irregularly,
// and corrects itself by running a few percent faster or slower, or a quarter if it is far off. It jumps only forwards, after
// a long stall.

import { clamp } from './lead.js';
import { MIN_EXTRAPOLATION } from './smooth.js';

/** Frames whose arrival is remembered. */
const WINDOW_MS = 2000;
/** Distance to the newest frame in state frames: at least and at most. */
const MIN_DELAY = 1.8;
const MAX_DELAY = 8;
/** At a high rate of frames, the distance may be as much as this instead, ms. */
const MAX_DELAY_MS = 200;
/** Most that the clock runs off its nominal speed. */
const FASTER = 0.03;
const SLOWER = 0.04;
/** Error in state frames beyond which the clock runs off its speed by SLEW. */
const SLEW_FROM = 5;
const SLEW = 0.25;

export class Timeline {
  private readonly interval: number; // ms per state frame
  private readonly maxDelay: number; // state frames
  private arrivals: { at: number; late: number; tick: number }[] = [];
  private position = 0; // ticks
  private movedAt = -1;
  /** Distance that the screen should keep, in state frames, for the arrivals of the last two seconds. */
  delay = MIN_DELAY;
  private fastest = 0;
  /** Times that the screen reached the newest frame and had to wait for another. */
  underruns = 0;
  private starving = false;
  /** The match is quiet: frames are not missed, and are too few to measure the jitter. */
  quiet = false;

  constructor(
    private readonly hz: number,
    private readonly every: number,
  ) {
    this.interval = (1000 * every) / hz;
    this.maxDelay = Math.max(MAX_DELAY, MAX_DELAY_MS / this.interval);
  }

  /** Notes that the state of a tick is read, which may have waited for the program for so many ms. */
  arrived(tick: number, now: number, waited = 0): void {
    if (tick < (this.arrivals.at(-1)?.tick ?? 0)) this.restart(); // the match went back
    const took = now - (tick * 1000) / this.hz;
    const least = this.arrivals.length > 0 ? took - waited : took;
    this.arrivals.push({ at: now, late: clamp(this.fastest, least, took), tick });
    while (this.arrivals[0]!.at < now - WINDOW_MS) this.arrivals.shift();
    const late = this.arrivals.map((a) => a.late).sort((a, b) => a - b);
    this.fastest = late[0]!;
    const p98 = late[Math.floor(late.length * 0.98)]!;
    const frames = 1 + (p98 - this.fastest + 8) / this.interval; // 8 ms: half a screen refresh at 60 Hz
    if (!this.quiet) this.delay = clamp(frames, MIN_DELAY, this.maxDelay);
  }

  /** The moment to show now, in ticks with fraction; moves on at every call. */
  at(now: number): number {
    if (this.arrivals.length === 0) return this.position;
    const target = ((now - this.fastest - this.delay * this.interval) * this.hz) / 1000;
    const step = (Math.max(0, now - this.movedAt) * this.hz) / 1000;
    const error = (target - this.position - step) / this.every; // state frames
    // If the server has lost ticks, the clock goes back to here. That changes the picture little, if at all, and
    // further ahead it would be past the server, where shots miss.
    const visible = this.arrivals.at(-1)!.tick + MIN_EXTRAPOLATION * this.every;
    if (this.movedAt < 0 || error > this.maxDelay) this.position = target;
    else if (error < -this.maxDelay && this.position > visible) this.position = Math.max(target, visible);
    else if (Math.abs(error) > SLEW_FROM) this.position += step * (1 + Math.sign(error) * SLEW);
    else this.position += step * (1 + clamp(error * 0.05, -SLOWER, FASTER));
    this.movedAt = now;
    const starving = !this.quiet && this.position > this.arrivals.at(-1)!.tick;
    if (starving && !this.starving) this.underruns++;
    this.starving = starving;
    return this.position;
  }

  /** By how many ticks the screen was last behind a frame that came without delay. */
  get behind(): number {
    return this.movedAt < 0 ? 0 : Math.max(0, ((this.movedAt - this.fastest) * this.hz) / 1000 - this.position);
  }

  /** A new connection or match: the next arrival sets the clock. */
  restart(): void {
    this.arrivals = [];
    this.quiet = false;
    this.movedAt = -1;
    this.starving = false;
  }
}
