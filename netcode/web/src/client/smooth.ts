// Rows between two state frames: linear fields (and others the game names) move smoothly from one to the next, the rest step.

import type { Row, Rows } from './channel.js';
import { type Field, toDiff, toGame } from './kinds.js';
import type { TextTable } from './texts.js';
import { type Entity, entity, type View } from './view.js';

/** Snapshots kept; at 30 frames a second about a second, more than the longest delay. */
const KEEP = 32;
/** State frames for which a row goes on along its last displacement when no newer frame came. */
export const EXTRAPOLATE = 3;

/** One complete state. */
export interface Snapshot {
  tick: number;
  /** By channel. */
  channels: Map<number, Rows>;
  /** The numbering of texts on the node that sent it. */
  texts: TextTable | undefined;
}

/** Keeps the last states and gives the one in between. */
export class Smoother {
  private snaps: Snapshot[] = [];

  constructor(
    /** Ticks per state frame. */
    private readonly every: number,
    /** Fields by kind that are smoothed though they are not linear. */
    readonly extra = new Map<string, string[]>(),
  ) {}

  /** Also smooths a field that is not linear, an angle for instance. Fields that wrap take the short way round. */
  also(kind: string, ...fields: string[]): void {
    this.extra.set(kind, [...(this.extra.get(kind) ?? []), ...fields]);
  }

  /** The state that was pushed last. */
  get newest(): Snapshot | undefined {
    return this.snaps.at(-1);
  }

  /** Takes the state that a frame just completed. */
  push(v: View, texts?: TextTable): void {
    if ((this.snaps.at(-1)?.tick ?? 0) >= v.tick) this.snaps = []; // the match began anew
    this.snaps.push({ tick: v.tick, channels: new Map([...v.parts].map((c) => [c.number, c.rows])), texts });
    if (this.snaps.length > KEEP) this.snaps.shift();
  }

  /** Repeats the newest state at the frame before a tick, so that a change after a quiet time takes one frame. */
  holdUntil(tick: number): void {
    const { newest } = this;
    if (newest && newest.tick < tick - this.every) this.snaps.push({ ...newest, tick: tick - this.every });
    if (this.snaps.length > KEEP) this.snaps.shift();
  }

  /** Rows of a kind at a moment (ticks with fraction), ascending by id. */
  each(kind: string, at: number): Entity[] {
    const found: [number, Entity][] = [];
    const [a, b, t] = this.around(at);
    const frames = b ? (b.tick - a!.tick) / this.every : 0;
    for (const [channel, rows] of a?.channels ?? []) {
      const next = b?.channels.get(channel);
      for (const r of rows.values()) {
        if (r.kind.name === kind) found.push([r.id, this.blend(r, next?.get(r.id), t, frames, a!.texts)]);
      }
    }
    return found.sort((x, y) => x[0] - y[0]).map((x) => x[1]);
  }

  /** State tick on screen at a moment, and how far towards the next frame in 1/256: what a sample reports. */
  shown(at: number): { shown: number; frac: number } {
    const [a, b, t] = this.around(at);
    return { shown: a?.tick ?? 0, frac: b ? Math.min(255, Math.floor(t * 256)) : 0 };
  }

  /** The snapshots around a moment and the way between them; past the newest: frames since it instead, without a second. */
  private around(at: number): [Snapshot | undefined, Snapshot | undefined, number] {
    const i = Math.max(0, this.snaps.findLastIndex((s) => s.tick <= at));
    const [a, b] = this.snaps.slice(i, i + 2);
    const past = Math.max(0, at - (a?.tick ?? at));
    return [a, b, b ? past / (b.tick - a!.tick) : Math.min(EXTRAPOLATE, past / this.every)];
  }

  /** The row a on its way to b, which is so many frames later; without any frames: on along its last displacement. */
  private blend(a: Row, b: Row | undefined, t: number, frames: number, texts?: TextTable): Entity {
    const extra = this.extra.get(a.kind.name);
    const same = b?.kind === a.kind && b.born === a.born;
    let l = 0;
    return entity(a, (v, f, i) => {
      const moved = f.linear ? a.moved[l++]! : 0;
      if (frames === 0) return v + moved * t;
      return same && (f.linear || extra?.includes(f.name)) ? between(f, v, b!.values[i]!, t, frames) : v;
    }, texts);
  }
}

function between(f: Field, from: number, to: number, t: number, frames: number): number {
  const d = toDiff(f, to - from);
  if (f.jump !== 0 && Math.abs(d) > f.jump * Math.max(1, frames)) return t < 1 ? from : toGame(f, to); // a teleport
  return from + d * t;
}
