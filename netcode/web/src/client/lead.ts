// How far ahead of the server's tick controls must be made to arrive in time: half a round trip, jitter, and one tick. The same
// as netcode/client/lead.go. Numbers without a unit are ticks.

/** By which the clock runs faster or slower. */
const MAX_SPEED = 0.05;
/** Errors up to this are corrected so; what is further off is set at once. */
const MAX_ERROR = 10;
/** Bounds of the jitter, ms: a server takes controls in just before a tick begins, and longer stalls are better endured. */
const MIN_JITTER = 3;
const MAX_JITTER = 160;
/** The share of frames that take no longer than the jitter says, and by how many ms one frame may change it. */
const QUANTILE = 0.99;
const GAIN = 4;
/** By which the shortest way is forgotten with every frame, and how fast the way up is learned. */
const FORGET = 0.001;
const BIAS_GAIN = 0.5;
/**
 * Lag compensation looks back over the round trip, the lead and the screen's delay. Packet loss must not stretch their
 * sum beyond game.MaxRewind, so the lead covers less jitter then, but always that of an ordinary network. In ms.
 */
const MAX_LAG = 400;
const PLAIN_JITTER = 20;

/** The clock that the player's controls live by. */
export class Lead {
  /** By how much the screen is behind the newest state. */
  screen = 0;
  /**
   * By how much the upstream latency has risen since the fastest ping. The round trip shows that only once this ping is
   * forgotten, and the jitter only if the downstream latency has risen as much.
   */
  slower = 0;
  /** The shortest way that a frame took of late. */
  low = Infinity;
  private jitter: number;
  private sure: number; // the jitter when the server's clock was last what it was thought to be
  private bias = 0; // by which the way up is longer than half a round trip
  private late = 0; // of the newest controls, as last reported
  private local = 0; // ms
  private tick: number | undefined; // at that time
  private isGuessed = false; // from a welcome

  constructor(private readonly hz: number) {
    this.jitter = this.sure = this.of(MIN_JITTER);
  }

  private of(ms: number): number {
    return (ms * this.hz) / 1000;
  }

  /** Takes in what a frame took to come, and how much of that may be the program's; a constant error does no harm. */
  frame(took: number, waited: number): void {
    this.low = Math.min(this.low + FORGET, took);
    const excess = took - this.low - this.jitter;
    if (excess > 0 && excess <= waited) return; // it may have been in time
    const step = excess > 0 ? QUANTILE : QUANTILE - 1;
    this.jitter = clamp(this.jitter + step * this.of(GAIN), this.of(MIN_JITTER), this.of(MAX_JITTER));
  }

  /** Notes a pong. If the server's clock has jumped, as after a stall, the frames since the last only seemed late. */
  clocked(jumped: boolean): void {
    if (jumped) [this.jitter, this.low] = [this.sure, Infinity];
    else this.sure = this.jitter;
  }

  /** Takes in how late the newest controls were. Twice in a row is no stall: the way up is the longer half. */
  report(late: number, trip: number): void {
    const worst = Math.min(late, this.late);
    if (worst > 0) this.bias += BIAS_GAIN * worst;
    else if (late < -this.covered(trip) - 2) this.bias -= BIAS_GAIN / 4;
    this.bias = clamp(this.bias, 0, trip / 2);
    this.late = late;
  }

  /** The jitter that the lead covers. */
  private covered(trip: number): number {
    const room = this.of(MAX_LAG) - trip - this.screen - this.bias - 1;
    return Math.min(this.jitter, Math.max(this.of(PLAIN_JITTER), room));
  }

  /** Notes the tick of a welcome. If the match has jumped, as by a restore, that counts until the first pong. */
  welcomed(tick: number, now: number, trip: number): void {
    const lived = this.at(now, undefined, trip);
    const goal = this.goal(tick + trip, trip);
    if (lived === undefined || Math.abs(goal - lived) <= MAX_ERROR) return;
    this.tick = goal;
    this.isGuessed = true;
  }

  private goal(arrival: number, trip: number): number {
    const least = Math.min(this.slower, this.of(MAX_JITTER)) + this.of(MIN_JITTER);
    return arrival + Math.max(this.covered(trip) + this.bias, least) + 1;
  }

  /**
   * The tick to live in, given the server's tick when a ping that is sent now arrives, and the round trip. While that
   * is unknown it passes on, and is undefined if it never was known. now in ms.
   */
  at(now: number, arrival: number | undefined, trip: number): number | undefined {
    const passed = Math.max(0, this.of(now - this.local));
    this.local = now;
    if (this.tick !== undefined) this.tick += passed;
    if (arrival === undefined) return this.tick;
    const goal = this.goal(arrival, trip);
    if (this.isGuessed) this.tick = goal;
    this.isGuessed = false;
    const off = goal - (this.tick ??= goal);
    return (this.tick = Math.abs(off) > MAX_ERROR ? goal : this.tick + clamp(off, -MAX_SPEED * passed, MAX_SPEED * passed));
  }
}

export function clamp(x: number, least: number, most: number): number {
  return Math.max(least, Math.min(most, x));
}
