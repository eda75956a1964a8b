// Rows between two state frames: linear fields (and others the game names) move smoothly from one to the next, the rest step.

import type { Row } from './channel.js';
import { ascending, type Entity, entity, indexOfId } from './entity.js';
import { type Field, toDiff, toGame } from './kinds.js';
import { ensure, Listing, RowSet } from './listing.js';
import { isMoving } from './table.js';
import type { TextTable } from './texts.js';
import type { View } from './view.js';

/** Snapshots kept; at 30 frames a second about a second, more than the longest delay. */
const KEEP = 32;
export const MIN_EXTRAPOLATION = 3;

/** State frames for which a row goes on along its last displacement when no newer frame came: 100 ms, at least 3. */
export function extrapolation(hz: number, every: number): number {
  return Math.max(MIN_EXTRAPOLATION, Math.floor(hz / every / 10));
}

/** One complete state. */
export interface Snapshot {
  tick: number;
  rows: RowSet;
}

/** A row that is not drawn as the state on screen has it. */
interface Mover {
  /** In the list of its kind. */
  readonly index: number;
  readonly from: Row;
  /** In the next state, if there is one. */
  readonly to: Row | undefined;
}

/** What is on screen of one kind. */
interface Track {
  readonly listing: Listing;
  /** The states that the movers were found for. */
  from?: RowSet;
  to?: RowSet | undefined;
  movers: Mover[];
}

/** Keeps the last states and gives the one in between. */
export class Smoother {
  private snaps: Snapshot[] = [];
  private readonly tracks = new Map<string, Track>();

  constructor(
    /** Ticks per state frame. */
    private readonly every: number,
    /** Fields by kind that are smoothed though they are not linear. */
    readonly extra = new Map<string, string[]>(),
    private readonly hz = 30,
  ) {}

  /** Also smooths a field that is not linear, an angle for instance. Fields that wrap take the short way round. */
  also(kind: string, ...fields: string[]): void {
    this.extra.set(kind, [...(this.extra.get(kind) ?? []), ...fields]);
    this.tracks.delete(kind);
  }

  /** The state that was pushed last. */
  get newest(): Snapshot | undefined {
    return this.snaps.at(-1);
  }

  /** Takes the state that a frame just completed. */
  push(v: View, texts?: TextTable): void {
    if ((this.snaps.at(-1)?.tick ?? 0) >= v.tick) this.snaps = []; // the match began anew
    this.snaps.push({ tick: v.tick, rows: new RowSet(v.kinds, v.parts, texts) });
    if (this.snaps.length > KEEP) this.snaps.shift();
  }

  /** Repeats the newest state at the frame before a tick, so that a change after a quiet time takes one frame. */
  holdUntil(tick: number): void {
    const { newest } = this;
    if (newest && newest.tick < tick - this.every) this.snaps.push({ ...newest, tick: tick - this.every });
    if (this.snaps.length > KEEP) this.snaps.shift();
  }

  /** Rows of a kind at a moment (ticks with fraction), ascending by id. Those that rest are shared entities. */
  each(kind: string, at: number): readonly Entity[] {
    const [a, b, t] = this.around(at);
    if (!a) return [];
    const track = ensure(this.tracks, kind, (): Track => ({ listing: new Listing(kind), movers: [] }));
    const resting = track.listing.of(a.rows);
    if (track.from !== a.rows || track.to !== b?.rows) {
      track.movers = this.moversOf(kind, resting, (track.from = a.rows), (track.to = b?.rows));
    }
    if (track.movers.length === 0) return resting;
    const frames = b ? (b.tick - a.tick) / this.every : 0;
    const rows = resting.slice();
    for (const m of track.movers) rows[m.index] = this.blend(m.from, m.to, t, frames, a.rows.texts);
    return rows;
  }

  /** The rows of a list that move on the way to the next state or, without one, along their displacement. */
  private moversOf(kind: string, list: readonly Entity[], state: RowSet, next: RowSet | undefined): Mover[] {
    const movers: Mover[] = [];
    const extra = this.extra.get(kind);
    const moves = (from: Row, to: Row | undefined) =>
      to?.kind === from.kind &&
      to.born === from.born &&
      from.kind.fields.some((f, i) => from.values[i] !== to.values[i] && (f.linear || extra?.includes(f.name)));
    let index = 0;
    const consider = (from: Row, channel: number) => {
      const to = next?.rowsOf(channel).get(from.id);
      if (next ? moves(from, to) : isMoving(from)) movers.push({ index, from, to });
      index++;
    };
    for (const id of next ? next.changedSince(state, kind) : movingIds(state, kind)) {
      index = indexOfId(list, id, index);
      state.find(kind, id, consider);
    }
    return movers;
  }

  /** State tick on screen at a moment, and how far towards the next frame in 1/256: what a sample reports. */
  shown(at: number): { shown: number; frac: number } {
    const [a, b, t] = this.around(at);
    const frames = b ? (t * (b.tick - a!.tick)) / this.every : t; // the server may have left some out
    return { shown: (a?.tick ?? 0) + Math.floor(frames) * this.every, frac: Math.floor((frames % 1) * 256) };
  }

  /** The snapshots around a moment and the way between them; past the newest: frames since it instead, without a second. */
  private around(at: number): [Snapshot | undefined, Snapshot | undefined, number] {
    const i = Math.max(0, this.snaps.findLastIndex((s) => s.tick <= at));
    const [a, b] = this.snaps.slice(i, i + 2);
    const past = Math.max(0, at - (a?.tick ?? at));
    return [a, b, b ? past / (b.tick - a!.tick) : Math.min(extrapolation(this.hz, this.every), past / this.every)];
  }

  /** The row a on its way to b, which is so many frames later; without any frames: on along its last displacement. */
  private blend(a: Row, b: Row | undefined, t: number, frames: number, texts?: TextTable): Entity {
    const extra = this.extra.get(a.kind.name);
    let l = 0;
    return entity(a, (v, f, i) => {
      const moved = f.linear ? a.moved[l++]! : 0;
      if (frames === 0) return v + moved * t;
      return f.linear || extra?.includes(f.name) ? between(f, v, b!.values[i]!, t, frames) : v;
    }, texts);
  }
}

/** The ids of the rows of a kind that have a displacement, in ascending order. */
function movingIds(state: RowSet, kind: string): number[] {
  const ids = new Set<number>();
  for (const { chunks } of state.tables) {
    for (const c of chunks) {
      if (c.moving) for (const row of c.rows) if (row.kind.name === kind && isMoving(row)) ids.add(row.id);
    }
  }
  return Array.from(ids).sort(ascending);
}

function between(f: Field, from: number, to: number, t: number, frames: number): number {
  const d = toDiff(f, to - from);
  if (f.jump !== 0 && Math.abs(d) > f.jump * Math.max(1, frames)) return t < 1 ? from : toGame(f, to); // a teleport
  return from + d * t;
}
