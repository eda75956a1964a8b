// Rows as a game asks for them: by the names of kinds that the match has, and the player's own where it is by now.

import { guarded } from './emitter.js';
import type { Entity } from './entity.js';
import type { Foresight } from './foresight.js';
import type { Picture } from './picture.js';
import { type Listener, Watch } from './watch.js';

export class GameRows {
  /** Shows the player's rows ahead of the server: by the game's own rules, or by what the page knows of them. */
  foresight: Foresight | undefined;
  /** The match and module that are being loaded for that. */
  loading = '';
  /** The state shows somebody else's view, which is not predicted. */
  following = false;
  private kinds: readonly string[] | undefined;
  /** The player was transferred, so the page may name the kinds of several games. */
  private moved = false;
  /** By kind. */
  private readonly watches = new Map<string, Watch>();
  /** Kinds that were asked for in vain. */
  private readonly warned = new Set<string>();

  constructor(
    private readonly picture: Picture,
    /** Is told of a kind that the page needs and the match does not have. */
    private readonly lacks?: (kind: string) => void,
  ) {}

  /** The match has these kinds. What is watched already was named before anybody could know. */
  know(kinds: readonly string[]): void {
    this.kinds = kinds;
    for (const kind of this.watches.keys()) guarded(() => this.check(kind));
  }

  /** Throws for a kind that the match does not have. */
  check(kind: string, needed = true): void {
    if (!this.moved && this.kinds?.includes(kind) === false) {
      if (needed) this.lacks?.(kind);
      throw new Error(`the match has no rows of kind ${kind}; its kinds are ${this.kinds.join(', ')}`);
    }
  }

  /** Says so in the console instead, once. */
  warn(kind: string): void {
    try {
      if (!this.warned.has(kind)) this.check(kind, false);
    } catch (err) {
      this.warned.add(kind);
      console.warn(`overtime: ${(err as Error).message}`);
    }
  }

  /** Shared rows of a kind at a moment. ahead is the tick that input made now is for, if the rules run. */
  each(kind: string, at: number, ahead: number | undefined, now: number): readonly Entity[] {
    const { smoother, ids, frozen } = this.picture;
    const watch = this.watches.get(kind);
    if (frozen) at = Math.min(at, this.picture.moment(now));
    let rows = smoother.each(kind, at);
    if (watch) rows = watch.filter(rows);
    const { foresight } = this;
    if (foresight && !frozen && !this.following) {
      const all = rows as Entity[];
      rows = guarded(() => (ahead === undefined
        ? foresight.showPaused?.(kind, all, now, at)
        : foresight.show(kind, all, ahead, now, at))) ?? rows;
    }
    rows = ids.rename(kind, rows);
    watch?.draw(rows, at);
    watch?.dispatch();
    return rows;
  }

  /** Tells a listener about the rows of a kind from now on; returns how to stop that. */
  listen(kind: string, l: Listener): () => void {
    this.check(kind);
    const watch = this.watches.get(kind) ?? this.startWatch(kind);
    watch.listen(l);
    return () => {
      if (watch.unlisten(l) === 0 && this.watches.get(kind) === watch) this.watches.delete(kind);
    };
  }

  private startWatch(kind: string): Watch {
    const watch = new Watch(kind, this.picture.ids);
    const { newest } = this.picture.smoother;
    if (newest) watch.advance(newest, newest.tick);
    this.watches.set(kind, watch);
    return watch;
  }

  /** Whether a row has left the state, and its listeners wait until it has left the screen too. */
  get leaving(): boolean {
    return [...this.watches.values()].some((w) => w.leaving);
  }

  /** A state is complete. */
  update(now: number): void {
    if (this.watches.size === 0) return;
    const moment = this.picture.moment(now);
    this.forAll((w) => w.advance(this.picture.smoother.newest!, moment));
  }

  /** No more states will come: what is only predicted or only on screen is removed. */
  freeze(): void {
    this.picture.frozen = true;
    this.forAll((w) => w.removeRows(false));
  }

  /** The player is transferred, and the picture is empty. */
  move(foresight: Foresight | undefined): void {
    this.moved = true;
    this.loading = '';
    this.foresight = foresight;
    this.forgetRows();
  }

  /** Another match follows, whose ids mean other rows. */
  forgetRows(): void {
    this.picture.ids.prune(() => false);
    this.forAll((w) => w.removeRows(true));
  }

  /** Updates every kind before the first callback runs, which may look at any of them. */
  private forAll(step: (w: Watch) => void): void {
    const watches = [...this.watches.values()];
    watches.forEach(step);
    for (const w of watches) w.dispatch();
  }
}
