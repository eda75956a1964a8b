// What a client knows of the match: the newest state, the states before it, and the moment that is on screen.

import { Ids } from './ids.js';
import type { Frame, Welcome } from './messages.js';
import { Smoother } from './smooth.js';
import { Texts } from './texts.js';
import { Timeline } from './timeline.js';
import { type Applied, View } from './view.js';

/** Channels that a player receives besides All, at most. */
const MAX_PARTS = 16;
/** A program that has not drawn for so long, ms, has no picture that its input could answer. */
const STALE_MS = 250;

export class Picture {
  readonly ids = new Ids();
  readonly texts = new Texts();
  /** No more states will come: the newest one is on screen, exactly. */
  frozen = false;
  /** The moment of a replay, in place of the timeline's. */
  replayed: (() => number) | undefined;
  view = new View([], 1);
  timeline = new Timeline(30, 1);
  smoother = new Smoother(1);
  /** The frames of the tick that is arriving. */
  private parts: Frame[] = [];
  /** The view is of an earlier epoch. It stays until the first tick of the new one. */
  private outdated = false;
  /** The moment that the page has drawn last, and when. */
  private drawn = { tick: 0, at: -Infinity };

  /** Begins anew for a match of other kinds. */
  build(w: Pick<Welcome, 'kinds' | 'every' | 'hz'>): void {
    const { checks, mismatches } = this.view; // go on
    this.view = Object.assign(new View(w.kinds, w.every, this.ids, this.texts), { checks, mismatches });
    this.smoother = new Smoother(w.every, this.smoother.extra, w.hz);
    this.timeline = new Timeline(w.hz, w.every);
  }

  /** A new connection begins, in an epoch. */
  resumed(epoch: number): void {
    this.parts = [];
    this.texts.reconnect(this.view.textTable);
    this.outdated = this.view.epoch !== epoch;
    this.view.resumed();
    this.timeline.restart();
  }

  /**
   * Takes a state frame. Those of a tick are applied together when the last one, that of All, has come, so that the
   * view never shows a part of a tick. Returns what came of each. Throws as View.apply does.
   */
  apply(m: Frame): Applied[] {
    if (this.parts.push(m) <= MAX_PARTS && m.channel() !== 0) return [];
    if (this.outdated) this.view.reset(); // only a keyframe leads into another epoch
    this.outdated = false;
    return this.parts.splice(0).map((part) => this.view.apply(part));
  }

  /** A state frame has completed the view. It may have waited for the program for so many ms. */
  push(now: number, waited = 0): void {
    if (!this.replayed) this.timeline.arrived(this.view.tick, now, waited);
    this.smoother.push(this.view, this.texts.table);
    this.ids.prune((kind, id) => [...this.view.parts].some((c) => c.rows.get(id)?.kind.name === kind));
  }

  /** The moment on screen now, in ticks with fraction. */
  moment(now: number): number {
    const newest = this.smoother.newest?.tick ?? 0;
    if (this.frozen) return newest;
    return this.replayed ? Math.max(0, Math.min(newest, this.replayed())) : this.timeline.at(now);
  }

  /** Like moment, for a frame that the page draws. */
  draw(now: number): number {
    return (this.drawn = { tick: this.moment(now), at: now }).tick;
  }

  /** The moment that the player sees. */
  onScreen(now: number): number {
    return now - this.drawn.at < STALE_MS ? this.drawn.tick : this.moment(now);
  }

  /** What is on screen now, as a sample reports it. */
  shown(now: number): { shown: number; frac: number } {
    return this.smoother.shown(this.onScreen(now));
  }
}
