// When to probe a silent connection, and when to dial beside it. netcode/conformance/README.md has the rule and its
// reasons. Times are in ms.

/** Silence before a probe, on top of one and a half gaps between frames, and the least time between two probes. */
const PROBE_MS = 100;
const PROBE_EVERY_MS = 600;
/** The most that counts of a gap between two state frames, and of one between two looks. */
const MAX_GAP_MS = 500;
const MAX_STEP_MS = 50;
/** The wait for a probe's answer before the early dial. */
const EARLY_MS = 100;
const EARLY_JITTER_MS = 50;
/** So many early dials are allowed at once, and one more in each such time. */
const EARLY_BURST = 3;
const EARLY_EVERY_MS = 10_000;
/** The wait before all addresses are dialled, with a standby and without one. */
export const STANDBY_MS = 550;
const ALONE_MS = 850;
const ALONE_JITTER_MS = 300;
/** The first is shorter by as much as rare frames delay the probe, up to this: a failover must not wait for them. */
const MAX_CREDIT_MS = 300;
/** The first wait before they are dialled again. */
const REDIAL_MS = 2000;
const MAX_GRACE_MS = 200;

export class Silence {
  /** Between two state frames, as the welcome says. */
  interval = 33;
  trip = 0;
  /** There is another node to go to. */
  standby = false;
  heardAt = 0;
  /** A probe is unanswered. */
  probing = false;
  private frameAt = 0;
  private usualGap = 0;
  private probedAt = -Infinity;
  private lookedAt = 0;
  /** When the whole burst of early dials is allowed again. */
  private refilledAt = 0;
  private redials = 0;
  /** For how long the program has run since the probe. The next three are values of it. */
  private waited = 0;
  private earlyAt = 0;
  private allAt = 0;
  private dialledAt = 0;

  constructor(private readonly random: () => number) {}

  /** Anything has come on the main connection. */
  heard(now: number): void {
    this.heardAt = now;
    this.probing = false;
  }

  /**
   * A state frame has come, on any connection. Nothing was due before excusedUntil. Returns whether the clock needs a
   * ping, because the server may have lost ticks.
   */
  frame(now: number, excusedUntil: number): boolean {
    const gap = Math.max(0, now - Math.max(this.frameAt, excusedUntil));
    this.usualGap += (Math.min(gap, MAX_GAP_MS) - this.usualGap) / 4;
    this.frameAt = now;
    this.earlyAt = Infinity;
    return gap > MAX_GAP_MS + this.interval;
  }

  /** Says what to do now. A dial takes the place of those before it. */
  look(now: number, excusedUntil: number): 'probe' | 'dial' | 'dial all' | undefined {
    if (now >= excusedUntil) this.waited += Math.min(now - this.lookedAt, MAX_STEP_MS);
    this.lookedAt = now;
    if (!this.probing) {
      if (now < this.probeDue(excusedUntil)) return undefined;
      this.probe(now);
      return 'probe';
    }
    if (this.waited >= this.allAt) {
      [this.dialledAt, this.earlyAt] = [this.waited, Infinity];
      this.allAt += Math.max(REDIAL_MS, 8 * this.trip) * 2 ** this.redials++ * (0.75 + this.random() / 2);
      return 'dial all';
    }
    if (this.waited < this.earlyAt) return undefined;
    this.earlyAt = Infinity;
    if (this.refilledAt - now > (EARLY_BURST - 1) * EARLY_EVERY_MS) return undefined;
    this.refilledAt = Math.max(this.refilledAt, now) + EARLY_EVERY_MS;
    this.dialledAt = this.waited;
    return 'dial';
  }

  /** Notes that a probe leaves. */
  probe(now: number): void {
    this.probing = true;
    this.probedAt = this.lookedAt = now;
    this.waited = this.redials = 0;
    this.earlyAt = Math.max(EARLY_MS, 2 * this.trip) + EARLY_JITTER_MS * this.random();
    const credit = Math.min(Math.max(0, 1.5 * this.interval - MAX_STEP_MS), MAX_CREDIT_MS);
    this.allAt = STANDBY_MS - credit + 3 * this.trip;
    if (!this.standby) this.allAt = Math.max(this.allAt, ALONE_MS) + ALONE_JITTER_MS * this.random();
  }

  /** The time until the next look. */
  nextLook(now: number, excusedUntil: number): number {
    return this.probing
      ? Math.min(MAX_STEP_MS / 2, this.earlyAt - this.waited, this.allAt - this.waited)
      : Math.min(this.probeDue(excusedUntil) - now, PROBE_MS + 1.5 * this.interval);
  }

  /** For how long the old connection may still speak, if a new one opens now. */
  get grace(): number {
    return Math.min(Math.max(0, this.waited - this.dialledAt - 4 * this.trip - MAX_STEP_MS) / 2, MAX_GRACE_MS);
  }

  private probeDue(excusedUntil: number): number {
    const limit = PROBE_MS + 1.5 * Math.max(this.interval, this.usualGap);
    return Math.max(Math.max(this.heardAt, excusedUntil) + limit, this.probedAt + PROBE_EVERY_MS);
  }
}
