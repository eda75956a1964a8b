// While a match is quiet, the server leaves out the state frames in which nothing changes. This is the clock that
// counts them instead. The same as netcode/client/quiet.go. Times are in ms.

/** By how much a local frame is later than the server's would be, at least. */
const MARGIN_MS = 25;
/** By how much a frame may be behind the local ones. Beyond that, the match has gone back. */
const QUIET_OVERLAP_MS = 1000;
/** The same in an active match, where listeners wait for it to catch up. */
const ACTIVE_OVERLAP_MS = 250;

export class QuietClock {
  /** The longest time between two frames; 0 while the match is active. */
  heartbeat = 0;
  /** The last frame from the server followed frames that were left out. */
  resumed = false;
  private wasQuiet = false;
  private received = 0;
  private arrived = 0;
  private reached = 0;
  private readonly interval: number;

  constructor(
    hz = 30,
    private readonly every = 1,
  ) {
    this.interval = (1000 * every) / hz;
  }

  /** Notes a frame from the server. */
  frame(tick: number, now: number): void {
    this.resumed = this.wasQuiet && tick > this.received + this.every;
    const overlap = this.heartbeat > 0 ? QUIET_OVERLAP_MS : ACTIVE_OVERLAP_MS;
    if (((this.reached - tick) / this.every) * this.interval >= overlap || tick < this.received) this.reached = 0;
    this.wasQuiet = this.heartbeat > 0;
    this.received = tick;
    this.arrived = now;
  }

  /** The tick of the newest frame, local ones included. It stops before the heartbeat, and does not go back. */
  tick(now: number): number {
    const frames = Math.min(Math.floor((now - this.arrived - this.margin) / this.interval), this.maxFrames);
    return (this.reached = Math.max(this.reached, this.received + Math.max(0, frames) * this.every));
  }

  /** The time until the frame after a tick is due; undefined if that must come from the server. */
  untilAfter(tick: number, now: number): number | undefined {
    const frames = (tick - this.received) / this.every + 1;
    if (frames > this.maxFrames) return undefined;
    return Math.max(1, Math.ceil(this.arrived + this.margin + frames * this.interval - now));
  }

  /** Goes on by one frame ahead of time. */
  advance(): void {
    this.reached += this.every;
  }

  get margin(): number {
    return Math.max(MARGIN_MS, this.interval / 2);
  }

  private get maxFrames(): number {
    return this.wasQuiet ? Math.round(this.heartbeat / this.interval) - 1 : 0;
  }
}
