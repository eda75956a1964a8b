// Decides when prediction runs, from which state, and up to which tick.

import type { Clock } from './clock.js';
import { guarded } from './emitter.js';
import type { Foresight } from './foresight.js';
import type { Picture } from './picture.js';
import type { GameRows } from './rows.js';
import type { Entity } from './view.js';

export class Forecast {
  /** Makes what Client.predict has asked for. */
  predictor: (() => Foresight) | undefined;
  private runs = false; // the game logic does: no pause, no waiting for players
  private foreseen = 0; // tick of the state that prediction starts from

  constructor(
    private readonly clock: () => Clock,
    private readonly picture: Picture,
    private readonly all: GameRows,
  ) {}

  /** Predicts with a step function, unless the game's module does. */
  use(predictor: () => Foresight): void {
    this.predictor = predictor;
    if (!this.all.foresight?.whole) this.all.foresight = predictor();
  }

  /** The player is transferred. */
  moved(isOtherGame: boolean): void {
    if (isOtherGame) this.predictor = undefined;
    this.runs = false;
    this.foreseen = 0;
  }

  /** The tick at which predicted rows are drawn; undefined while there are none. */
  tick(now: number): number | undefined {
    const { foresight } = this.all;
    return this.runs && foresight && !foresight.off ? this.ahead(now) : undefined;
  }

  /** The rows of a kind at a moment, the predicted ones among them. */
  rows(kind: string, at: number, now: number, resting: boolean): readonly Entity[] {
    const ahead = this.runs ? this.ahead(now) : undefined;
    const isStale = resting && this.picture.view.tick > this.foreseen;
    if (ahead !== undefined && isStale) this.foresee(ahead, now, this.was(ahead));
    return this.all.each(kind, at, ahead, now);
  }

  /** Starts from a new state. It notes what is on screen before settle drops the samples that the state answers. */
  frame(now: number, runs: boolean, settle: () => void): void {
    const ahead = this.ahead(now);
    const was = ahead !== undefined && this.runs ? this.was(ahead) : undefined; // else it was not on screen
    settle();
    this.runs = runs && !this.all.following;
    if (ahead !== undefined) this.foresee(ahead, now, was);
  }

  private ahead(now: number): number | undefined {
    return this.all.following ? undefined : this.clock().drawnTick(now, this.all.foresight?.inputDelay);
  }

  private was(ahead: number): unknown {
    return guarded(() => this.all.foresight?.was(ahead));
  }

  private foresee(ahead: number, now: number, was: unknown): void {
    const { view } = this.picture;
    this.foreseen = view.tick;
    guarded(() => this.all.foresight?.update(view, ahead, now, was));
  }
}
