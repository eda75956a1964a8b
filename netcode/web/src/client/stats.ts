// Numbers of one connection for the corner of the screen.

/** Counts are kept for so long, ms. */
const KEEP_MS = 2000;

class Rate {
  private counts: { at: number; n: number }[] = [];

  add(n: number, now: number): void {
    this.counts = [...this.recent(now), { at: now, n }];
  }

  /** Over the last two seconds. */
  perSecond(now: number): number {
    return (this.recent(now).reduce((sum, c) => sum + c.n, 0) * 1000) / KEEP_MS;
  }

  private recent(now: number): { at: number; n: number }[] {
    return this.counts.filter((c) => c.at > now - KEEP_MS);
  }
}

/** A reading of the counters. */
export interface Stats {
  /** Round trip, ms. */
  pingMs: number;
  /** Last tick applied. */
  tick: number;
  /** Sizes of messages received; a browser does not say how small compression made them on the wire. */
  bytesPerSecond: number;
  framesPerSecond: number;
  /** Distance of the screen to the newest frame, state frames. */
  delay: number;
  hashChecks: number;
  hashMismatches: number;
  decodeErrors: number;
  reconnects: number;
  underruns: number;
  samplesUnanswered: number;
  /** Connections beside the main one that hide packet loss now. */
  redundantConnections?: number;
}

/** What the connection counts as it goes. */
export class Counters {
  readonly bytes = new Rate();
  readonly frames = new Rate();
  decodeErrors = 0;
  reconnects = 0;
}
