// The state of a match as one client has it: every channel that it receives, kept in step by state frames.

import { advance, Channel, decode, FrameError, type Row, viewHash } from './channel.js';
import { copyOf, type Entity, entity } from './entity.js';
import { Ids } from './ids.js';
import type { Kind } from './kinds.js';
import { ensure, Listing, RowSet } from './listing.js';
import type { Frame } from './messages.js';
import { tableOf } from './table.js';
import { Texts, type TextTable } from './texts.js';

export type { Entity } from './entity.js';

const ALL = 0;
const OWN = 0x80000000;
const TEAM = 0x40000000;

/** What came of a frame. */
export type Applied =
  | 'part' // a channel other than All: the tick is not complete yet
  | 'tick' // All: the state is that of the tick
  | 'mismatch' // its tick or view hash differs, so it was not applied: ask for a keyframe
  | 'ignored'; // waiting for a keyframe, this is none

export class View {
  /** Epoch of the last keyframe. */
  epoch = 0;
  /** Comparisons of the view hash, and those that failed. */
  checks = 0;
  mismatches = 0;
  private channels = new Map<number, Channel>();
  /** No frame of All has come on the new connection. */
  private resuming = false;
  /** Of the connection that brought the state. The next one numbers its texts differently. */
  private table: TextTable;
  /** The rows of all channels, once sharedRows has needed them. */
  private current: RowSet | undefined;
  private readonly listings = new Map<string, Listing>();

  constructor(
    readonly kinds: readonly Kind[],
    /** Ticks per state frame. */
    private readonly every: number,
    private readonly ids = new Ids(),
    private readonly texts = new Texts(),
  ) {
    this.table = texts.table;
  }

  /** The numbering of texts that the rows use. */
  get textTable(): TextTable {
    return this.table;
  }

  /** Counts the frames that a quiet match leaves out. */
  localTick: (() => number) | undefined;

  /** Tick of the last complete state; 0 before the first. It goes on while a quiet match sends nothing. */
  get tick(): number {
    return this.localTick?.() ?? this.received;
  }

  /** Tick of the last complete state that the server has sent. */
  get received(): number {
    return this.channels.get(ALL)?.tick ?? 0;
  }

  /** View hash of channel All: of the rows that are here. A slow client may be sent some rows only, and then shares it with nobody. */
  get hash(): number {
    const c = this.channels.get(ALL);
    return c ? viewHash(c.rows) : 0;
  }

  /** Whether the state can be gone on from: false until the first keyframe, and after a frame that did not fit or match. */
  get whole(): boolean {
    return this.channels.get(ALL)?.broken === false;
  }

  /**
   * Applies a state frame. One that does not fit (FrameError) or does not match changes nothing, but its channel, with All every
   * channel, then takes nothing but a keyframe.
   */
  apply(m: Frame): Applied {
    const number = m.channel();
    const keyframe = m.keyframe();
    const c = this.channels.get(number) ?? new Channel(number);
    if (!keyframe && c.broken) return 'ignored';
    try {
      const base = m.base();
      if (!m.head() || base === 1 || (base !== 0 && keyframe)) throw new FrameError(`base ${base}`);
      const k = base || 1;
      // The tick of a delta follows from what the channel holds, and must be what the frame says if it does.
      const tick = keyframe ? m.tick() : (c.tick + k * this.every) >>> 0;
      if (m.tick() !== 0 && m.tick() !== tick) throw new FrameError(`${k} after tick ${c.tick} is not ${m.tick()}`);
      const rows = decode(c.rows, m, k, tick, this.kinds);
      if (!this.matches(m, tick, viewHash(rows))) {
        this.breakOff(c);
        return 'mismatch';
      }
      this.current = undefined;
      this.channels.set(number, c);
      Object.assign(c, { rows, tick, broken: false, fresh: keyframe });
      if (number !== ALL) return 'part';
      if (keyframe) this.epoch = m.epoch();
      this.table = this.texts.table;
      this.settle(keyframe, k, tick);
      return 'tick';
    } catch (err) {
      this.breakOff(c);
      throw err instanceof FrameError ? err : new FrameError(String(err));
    }
  }

  /** Brings the other channels to the tick of the frame of All that just arrived. */
  private settle(keyframe: boolean, k: number, tick: number): void {
    for (const [number, c] of this.channels) {
      if (number === ALL) continue;
      if (keyframe || this.resuming) {
        if (!c.fresh || c.tick !== tick) this.channels.delete(number);
      } else if (!c.broken && c.tick === tick - k * this.every) {
        c.rows = advance(c.rows, k);
        c.tick = tick;
      } else if (c.tick !== tick) c.broken = true; // it missed something
      c.fresh = false;
    }
    this.resuming = false;
  }

  /**
   * A new connection goes on from here: a channel that does not begin anew before its first frame of All is not the player's any
   * more.
   */
  resumed(): void {
    this.resuming = true;
  }

  /** Forgets everything: the next frames must be keyframes. */
  reset(): void {
    this.current = undefined;
    this.channels.clear();
  }

  private breakOff(c: Channel): void {
    c.broken = true;
    if (c.number !== ALL) return;
    for (const x of this.channels.values()) x.broken = true;
  }

  protected matches(m: Frame, tick: number, hash: number): boolean {
    this.checks++;
    const full = m.keyframe() || m.tick() !== 0;
    if (((tick ^ hash) & 0xffff) === m.head()!.check() && (!full || hash === m.hash())) return true;
    this.mismatches++;
    return false;
  }

  /** The channels and what they hold. */
  get parts(): Iterable<Readonly<Channel>> {
    return this.channels.values();
  }

  /** Every row of every channel. */
  *rows(): Generator<{ channel: number; row: Row }> {
    for (const c of this.channels.values()) {
      for (const row of c.rows.values()) yield { channel: c.number, row };
    }
  }

  /** The rows of a kind in ascending order of id; a row is seen once per channel that has it. */
  each(kind: string): Entity[] {
    return this.sharedRows(kind).map((e) => copyOf(e));
  }

  /** As each, without copying: rows and lists that have not changed are the same objects. Do not modify them. */
  sharedRows(kind: string): readonly Entity[] {
    this.current ??= new RowSet(this.kinds, this.parts, this.table);
    return this.ids.rename(kind, ensure(this.listings, kind, () => new Listing(kind)).of(this.current));
  }

  /**
   * One row by kind, or undefined. Without an id: the one with the lowest, for kinds with a single row. A row that
   * prediction created is found by the server's id too.
   */
  one(kind: string, id?: number): Entity | undefined {
    if (id !== undefined) id = this.ids.toServer(id);
    let best: Row | undefined;
    const number = this.kinds.findIndex((k) => k.name === kind);
    for (const { rows } of this.channels.values()) {
      const row = id === undefined ? tableOf(rows).ofKind(number)[0] : rows.get(id);
      if (row?.kind.name === kind && (id !== undefined || !best || row.id < best.id)) best = row;
    }
    return best && this.toEntity(best);
  }

  private toEntity(row: Row): Entity {
    return entity(row, undefined, this.table, this.ids.toPage(row.kind.name, row.id));
  }
}

/** Which sort a channel is. */
export function channelSort(number: number): 'all' | 'own' | 'team' {
  if ((number & OWN) !== 0) return 'own';
  return (number & TEAM) !== 0 ? 'team' : 'all';
}
