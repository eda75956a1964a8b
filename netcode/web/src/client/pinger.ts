// When a client pings, and for how long the pongs wait for the program. Times are in ms.

import type { Clock } from './clock.js';
import type { Pong } from './messages.js';
import { StallTimer } from './stalls.js';

/** Time between pings. */
export const PING_MS = 1000;
/** The same in a quiet match, where they leave with the acknowledgement of a frame. */
const QUIET_PING_MS = 15_000;
/** Pings of a connection that leave in any case: the clock needs a few. */
const FIRST_PINGS = 3;

export class Pinger {
  private pingedAt = -Infinity;
  private pings = 0;
  private readonly stalls: StallTimer;

  constructor(
    private readonly now: () => number,
    private readonly clock: () => Clock,
    private readonly send: (value: number) => void,
  ) {
    this.stalls = new StallTimer(now);
  }

  /** Sends the first ping of a connection. */
  restart(): void {
    this.pings = 0;
    this.ping();
  }

  /** To be called every PING_MS. */
  beat(resting: boolean): void {
    if (!resting || this.pings < FIRST_PINGS) this.ping();
  }

  /** A frame of a quiet match has arrived. */
  quietFrame(): void {
    if (this.now() - this.pingedAt >= QUIET_PING_MS) this.ping();
  }

  ping(): void {
    this.pingedAt = this.now();
    this.pings++;
    this.stalls.start(() => this.now() - this.pingedAt < PING_MS);
    this.send(this.clock().ping(this.pingedAt));
  }

  pong(p: Pong): void {
    const now = this.now();
    this.clock().pong(p.client, p, now, this.stalls.waited(now));
    if (!this.clock().awaitsPong) this.stop();
  }

  stop(): void {
    this.stalls.stop();
  }
}
