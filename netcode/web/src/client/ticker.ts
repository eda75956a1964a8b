// Reports a match's ticks in ascending order: those of the server's frames, and those that a quiet match leaves out.

import type { Picture } from './picture.js';
import { QuietClock } from './quiet.js';
import type { GameRows } from './rows.js';

export interface TickerEvents {
  /** Whether anybody listens for ticks. */
  wanted(): boolean;
  tick(): void;
}

export class Ticker {
  /** Of the present connection. */
  quiet = new QuietClock();
  private emitted = 0; // the last tick that was reported
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly now: () => number,
    private readonly picture: Picture,
    private readonly all: GameRows,
    private readonly events: TickerEvents,
  ) {}

  /** A connection begins. */
  restart(hz: number, every: number): void {
    this.quiet = new QuietClock(hz, every);
    this.emitted = 0;
    this.picture.view.localTick = undefined;
  }

  /** The connection is over: the tick stands still. */
  stop(): void {
    clearTimeout(this.timer);
    const { view } = this.picture;
    const { tick } = view;
    if (view.localTick) view.localTick = () => tick;
    this.quiet = new QuietClock();
  }

  /** Notes a frame from the server. The view has that frame's own tick until the returned function is called. */
  frame(now: number): () => void {
    const { quiet, picture: { view, smoother, timeline } } = this;
    view.localTick = undefined;
    quiet.frame(view.tick, now);
    if (quiet.resumed) smoother.holdUntil(view.tick);
    timeline.quiet = quiet.heartbeat > 0;
    return () => {
      const reached = quiet.tick(now);
      if (quiet.heartbeat > 0 || reached > view.tick) view.localTick = () => quiet.tick(this.now());
    };
  }

  /** A frame that local ones have overtaken is told of with the next of those, so that ticks only go up. */
  report(): void {
    const { tick, localTick } = this.picture.view;
    const overtaken = tick === this.emitted && localTick !== undefined;
    this.emitted = tick;
    if (!overtaken) this.events.tick();
    this.schedule(overtaken && this.quiet.heartbeat > 0);
  }

  /** Sets the timer for the next frame that the server leaves out, if anybody waits for it. */
  schedule(early = false): void {
    clearTimeout(this.timer);
    const ms = early ? this.quiet.margin / 2 : this.quiet.untilAfter(this.emitted, this.now());
    if (ms === undefined || !this.picture.view.localTick || !(this.events.wanted() || this.all.leaving)) return;
    this.timer = setTimeout(() => {
      if (this.picture.view.tick === this.emitted) this.quiet.advance();
      this.all.update(this.now());
      this.report();
    }, ms);
  }
}
