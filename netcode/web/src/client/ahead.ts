// The game's own rules in the page: they play the match ahead of the server with the controls that it has not answered
// yet, so that the player's own rows move when the key goes down. rules.ts loads them.

import { serverRanks } from '../structs/order.js';
import { Blender, type Drawn, type Forecast } from './blend.js';
import { equal, type Row } from './channel.js';
import { Corrections, type Move, type Style, type Subject } from './corrections.js';
import { ascending, byId, copyOf, type Entity, entity, idOf, replaced, withId } from './entity.js';
import { Ids } from './ids.js';
import { displacement, type Field, toDiff, toGame } from './kinds.js';
import type { Controls, Member, SampleData, Welcome } from './messages.js';
import { type Exports, Words } from './module.js';
import type { Samples } from './outbox.js';
import type { CorrectionSizes, Foresight, SentAhead } from './predict.js';
import { findRow, SightFeed } from './sight.js';
import { type RowTable, tableOf } from './table.js';
import type { Texts, TextTable } from './texts.js';
import type { View } from './view.js';

/** What the rules need to know of the client. */
export interface Player {
  /** Whether the match is still that of the rules. */
  here(): boolean;
  roster(): readonly Member[];
  samples(): Pick<Samples, 'done' | 'after'>;
  controls(): Controls;
  /** Where confirmed rows and texts are noted; they outlive the rules. */
  readonly picture?: { readonly ids: Ids; readonly texts: Texts };
}

/** Ticks that are played ahead at most: while a match changes its node, the player moves on. Then all stands still. */
const MAX_AHEAD = 75;
/** For how long the past of a row that was the player's stays hidden after its end, ms: others are shown that much later. */
const PAST_MS = 2000;
/** Ids from here on are of rows that prediction made: predict.Made. */
const MADE = 2 ** 31;
/** A lag of 1 in the flags of a row. */
const FULL_LAG = 2047;
const NONE: readonly never[] = [];

/** What a game of package structs says about its prediction; game/structs/prediction_server.go defines it. */
interface Description {
  readonly kinds: Readonly<Record<string, Style>>;
  /** In ms. */
  readonly inputDelay?: number;
  readonly button?: number;
}

/** What the overlay of overtime dev draws, in the game's units. */
export interface Inspection {
  /** The elements of the predicted lists on screen, and where the newest state has them. */
  readonly elements: readonly { drawn: number[]; server: number[] | undefined; predicted: boolean }[];
  readonly recent: readonly Move[];
  /** When the page last drew, in ms of the client's clock, and how many ms it was ahead of the newest state. */
  readonly now: number;
  readonly aheadMs: number;
}

/** A row of the player's as the rules foresee it. */
interface Foreseen extends Subject {
  /** For is and next. */
  lag: readonly [number, number];
  /** After the last tick whose controls are made; undefined if the row comes with the next one. */
  is: Int32Array | undefined;
  /** A tick later, with the controls of this moment; undefined if it is gone then. */
  next: Int32Array | undefined;
  /** The server's row, if the kind has texts, and their numbering. */
  server: Row | undefined;
  texts: TextTable | undefined;
  /** Whether a linear field differs between is and next. */
  moving: boolean;
  /** The row while it is not moving. */
  resting?: Entity;
  /** What show last made of resting, to give it the page's id or the server's rank. */
  adjusted?: Entity;
}

/** What show last returned for a kind, and what that was made of. */
interface Shown extends Drawn {
  readonly hidden: readonly number[];
  readonly others: readonly Entity[];
  readonly blended: readonly Entity[];
}

export class Ahead implements Foresight {
  corrections = 0;
  whole = true;
  off = false;
  readonly inputDelay: number;
  private readonly button: number;
  private broken = false;
  private tick = 0;
  /** The newest state's rows. */
  private there: RowTable[] = [];
  private readonly feed: SightFeed;
  private rows = new Map<number, Foreseen>();
  /** The ids in rows by the number of their kind, in ascending order. */
  private idsByKind = new Map<number, number[]>();
  private readonly lastShown = new Map<number, Shown>();
  /** What rows was made for. */
  private made = '';
  /** The controls that rows were shown with last: a new state is compared with the old one by the same, mostly without playing that once more. */
  private held = whole({});
  private readonly fading: Corrections;
  /** By the number of the kind. */
  private readonly blenders = new Map<number, Blender>();
  /** By how many ticks prediction was last ahead of interpolation. */
  private gap = 1;
  /** The page has last drawn while the rules did not run. */
  private paused = false;
  /** What the last play has sent, and the same if the page has drawn it and not asked for it yet. */
  private messages: readonly SentAhead[] = [];
  private shownMessages: readonly SentAhead[] = [];
  /** The tick, with fraction, that was drawn last, and when. */
  private drawn = { ahead: 0, now: 0 };
  /** Rows that prediction made keep their ids when the server's come. */
  private readonly ids: Ids;
  /** When rows were the player's last. */
  private readonly mine = new Map<number, number>();
  /** Those of them that the newest state does not have. */
  private readonly past = new Set<number>();

  constructor(
    private readonly x: Exports,
    private readonly w: Pick<Welcome, 'hz' | 'kinds' | 'player'> & Partial<Pick<Welcome, 'every' | 'description'>>,
    private readonly player: Player,
    /** Number of the game's kinds; those of the server follow. */
    private readonly kinds: number,
  ) {
    this.ids = player.picture?.ids ?? new Ids();
    this.feed = new SightFeed(kinds, x.patch !== undefined);
    const { prediction } = JSON.parse(w.description || '{}') as { prediction?: Description };
    this.fading = new Corrections(w.kinds, prediction?.kinds);
    this.inputDelay = prediction?.inputDelay ? Math.max(1, Math.round((prediction.inputDelay * w.hz) / 1000)) : 0;
    this.button = prediction?.button ?? 0;
  }

  get buttons(): number {
    return this.off || this.broken ? 0 : this.button;
  }

  sizes(): CorrectionSizes[] {
    return this.fading.sizes();
  }

  sent(): readonly SentAhead[] {
    const sent = this.shownMessages;
    this.shownMessages = [];
    return sent;
  }

  inspect(): Inspection {
    const elements = Array.from(this.lastShown, ([number, { blended, ids }]) => {
      const kind = this.w.kinds[number]!;
      if (!blended[0] || this.fading.position(kind, blended[0]).length === 0) return [];
      return blended.map((e) => {
        const id = this.ids.toServer(idOf(e));
        const row = findRow(this.there, id, this.kinds);
        const server = row && this.fading.position(kind, entity(row));
        return { drawn: this.fading.position(kind, e), server, predicted: ids.includes(id) };
      });
    }).flat();
    const { ahead, now } = this.drawn;
    return { elements, recent: this.fading.recent, now, aheadMs: ((ahead - this.tick) * 1000) / this.w.hz };
  }

  /** Rules that fail are asked no more. */
  private ask(f: () => unknown): void {
    try {
      f();
    } catch (err) {
      this.broken = true;
      this.rows.clear();
      this.idsByKind.clear();
      throw err;
    }
  }

  was(ahead: number): Map<number, Entity> {
    return this.place(ahead);
  }

  update(v: View, ahead: number, now: number, before: unknown): void {
    if (this.broken || !this.player.here()) return;
    const { there: earlier, rows } = this;
    this.see(v);
    this.notePast(now);
    const was = before as Map<number, Entity> | undefined;
    const is = this.place(ahead);
    const has = (tables: RowTable[], id: number) => findRow(tables, id, this.kinds) !== undefined;
    const fresh = new Map<number, Entity>();
    for (const [id, e] of is) if (!has(earlier, id) && has(this.there, id)) fresh.set(id, e);
    if (was && fresh.size > 0) this.confirm(fresh, was, rows);
    if (this.fading.shift(was, is, this.rows, now, true)) this.corrections++;
  }

  private notePast(now: number): void {
    this.past.clear();
    for (const [id, at] of this.mine) {
      if (now - at > PAST_MS) this.mine.delete(id);
      else if (!findRow(this.there, id, this.kinds)) this.past.add(id);
    }
  }

  /** Another node's clock may be another one: that moves nothing at once either. */
  private clocked(ahead: number, now: number): void {
    const { drawn } = this;
    const due = drawn.ahead + ((now - drawn.now) * this.w.hz) / 1000;
    this.drawn = { ahead, now };
    if (drawn.now === 0 || Math.abs(due - ahead) < 1) return;
    const was = this.place(due);
    const is = this.place(ahead); // which replaces the rows
    this.fading.shift(was, is, this.rows, now, false);
  }

  /**
   * Matches the server's new rows with the predicted rows that have just disappeared, the nearest first, and moves
   * those to the server's ids in was. A row keeps the predicted id if the page has drawn it.
   */
  private confirm(fresh: Map<number, Entity>, was: Map<number, Entity>, before: Map<number, Foreseen>): void {
    const pairs: { id: number; predicted: number; distance: number }[] = [];
    for (const [predicted, o] of was) {
      if (predicted < MADE || this.rows.has(predicted) || this.ids.toServer(predicted) !== predicted) continue;
      const old = before.get(predicted);
      for (const [id, e] of fresh) {
        const { kind, other } = this.rows.get(id)!;
        if (old?.kind !== kind || old.other !== other) continue;
        const apart = (f: Field) => Math.abs(toDiff(f, Math.round(o[f.name]! - e[f.name]!)));
        pairs.push({ id, predicted, distance: kind.linear.reduce((sum, i) => sum + apart(kind.fields[i]!), 0) });
      }
    }
    for (const { id, predicted } of pairs.sort((a, b) => a.distance - b.distance)) {
      if (!was.has(predicted) || !fresh.delete(id)) continue;
      was.set(id, was.get(predicted)!);
      was.delete(predicted);
      if (this.mine.has(predicted)) this.ids.confirm(this.rows.get(id)!.kind.name, id, predicted);
    }
  }

  /** Hands the newest state to the rules: only what changed, if the module takes that. */
  private see(v: View): void {
    this.there = Array.from(v.parts, (c) => tableOf(c.rows));
    const { whole, count, pieces, texts } = this.feed.next(v, this.player.picture?.texts);
    const people = this.player.roster();
    let size = 5 + 3 * people.length;
    for (const piece of pieces) size += piece.length;
    for (const text of texts.values()) size += 2 + Math.ceil(text.length / 4);
    const w = new Words(this.x, size);
    w.put(v.tick, this.w.player, people.length);
    for (const m of people) w.put(m.number, m.team, (m.online ? 1 : 0) | (m.bot ? 2 : 0) | (m.spectator ? 4 : 0));
    w.put(count);
    for (const piece of pieces) w.all(piece);
    w.put(texts.size);
    for (const [value, text] of texts) {
      w.put(value);
      w.bytes(text);
    }
    const match = v.one('overtime.match');
    if (match && 'clockTick' in match) this.x.clock?.(match['clockTick']!, match['clockHigh']!, match['clockLow']!);
    this.ask(() => (whole ? this.x.see() : this.x.patch!()));
    this.tick = v.tick;
    this.made = '';
    this.shownMessages = NONE;
  }

  /** Has the rules play up to a tick, and the next one with the controls that are held. */
  private play(to: number): void {
    const samples = this.player.samples();
    const waiting = samples.after(0);
    // With an input delay, the input of the next tick has been sent already.
    const isSent = this.inputDelay > 0 && (waiting.at(-1)?.tick ?? 0) > to;
    const next = isSent ? whole(waiting.findLast((s) => s.tick <= to + 1) ?? samples.done ?? {}) : this.held;
    const key = `${to} ${isSent || waiting.at(-1)?.seq} ${next.join()}`;
    if (key === this.made) return;
    this.made = key;
    const w = new Words(this.x, 7 * (waiting.length + 1) + 1 + 5);
    const sample = (s: SampleData | undefined) => w.put(s?.tick ?? 0, s?.seq ?? 0, ...whole(s ?? {}));
    sample(samples.done);
    w.put(waiting.length);
    waiting.forEach(sample);
    w.put(...next);
    let words = 0;
    this.ask(() => (words = this.x.play(to)));
    this.read(new Int32Array(this.x.memory.buffer, this.x.result(), words));
  }

  /** Takes the module's answer. A row that is foreseen as before stays the same object. */
  private read(out: Int32Array): void {
    const before = this.rows;
    this.rows = new Map();
    this.idsByKind = new Map();
    let at = 1;
    for (let i = 0; i < out[0]!; i++) {
      const [id, flags] = [out[at]! >>> 0, out[at + 2]!];
      // The module does not say the kind of a row that it has removed.
      const number = (flags & 3) !== 0 ? out[at + 1]! : (findRow(this.there, id, this.kinds)?.kind.number ?? 0);
      const kind = this.w.kinds[number]!;
      at += 3;
      const take = (bit: number) => ((flags & bit) !== 0 ? out.subarray(at, (at += kind.fields.length)) : undefined);
      const [is, next] = [take(1), take(2)];
      const hasTexts = kind.texts.length > 0;
      const server = hasTexts ? findRow(this.there, id, this.kinds) : undefined;
      const texts = hasTexts ? this.player.picture?.texts.table : undefined;
      let row = before.get(id);
      const sameTexts = row?.server === server && row?.texts === texts;
      const other = (flags & 4) !== 0;
      if (row?.kind !== kind || row.other !== other || !sameTexts || !same(row.is, is) || !same(row.next, next)) {
        const moving = !!is && !!next && kind.linear.some((f) => is[f] !== next[f]);
        row = { kind, is: is?.slice(), next: next?.slice(), server, texts, moving, other, lag: [0, 0] };
      }
      row.lag = [((flags >> 8) & FULL_LAG) / FULL_LAG, (flags >> 20) / FULL_LAG];
      this.rows.set(id, row);
      if (!this.idsByKind.get(number)?.push(id)) this.idsByKind.set(number, [id]);
    }
    for (const ids of this.idsByKind.values()) ids.sort(ascending);
    this.messages = readMessages(out.subarray(at));
  }

  /** Plays up to a tick with fraction. Returns the fraction, or undefined if nothing can be foreseen. */
  private reach(ahead: number): number | undefined {
    if (this.broken || !this.player.here() || this.tick === 0) return undefined;
    const to = Math.min(Math.max(Math.floor(ahead), this.tick), this.tick + MAX_AHEAD);
    this.play(to);
    return Math.min(Math.max(0, ahead - to), 1);
  }

  /** The player's rows at a tick with fraction. */
  private place(ahead: number): Map<number, Entity> {
    const all = new Map<number, Entity>();
    const part = this.reach(ahead);
    if (part === undefined) return all;
    for (const [id, row] of this.rows) {
      const e = placeRow(id, row, part);
      if (e) all.set(id, e);
    }
    return all;
  }

  show(kind: string, rows: Entity[], ahead: number, now: number): Entity[] {
    const number = this.w.kinds.find((k) => k.name === kind)?.number;
    if (this.off || this.broken || !this.player.here() || number === undefined || number >= this.kinds) return rows;
    this.held = whole(this.player.controls());
    this.clocked(ahead, now);
    const part = this.reach(ahead);
    this.shownMessages = this.messages;
    if (this.paused) this.blenders.clear(); // a new round does not continue the last one
    this.paused = false;
    // A row can be predicted again after the server has confirmed it.
    const ids = this.idsByKind.get(number)?.filter((id) => this.ids.toServer(id) === id) ?? NONE;
    for (const id of ids) {
      if (!this.mine.has(id) && !findRow(this.there, id, this.kinds)) this.past.add(id);
      this.mine.set(id, now);
    }
    const isPast = (id: number) => now - this.mine.get(id)! <= PAST_MS && withId(rows, id).length > 0;
    const past = this.rows.size === 0 ? NONE : Array.from(this.past).filter(isPast);
    const hidden = past.length === 0 ? ids : Array.from(new Set([...ids, ...past])).sort(ascending);
    const last = this.lastShown.get(number);
    const others = last?.rows === rows && sameItems(last.hidden, hidden) ? last.others : replaced(rows, hidden, []);
    const ranks = serverRanks(kind, others.length > 0 ? ids.flatMap((id) => withId(rows, id)) : [], others);
    const own = part === undefined ? [] : this.own(ids, part, now, ranks);
    const result = last?.others === others && sameItems(last.own, own) ? last.result : replaced(others, [], own);
    const drawn = { ids, own, rows, result };
    if (!this.blenders.has(number)) this.blenders.set(number, new Blender(this.w.kinds[number]!, this.ids));
    this.gap = Math.max(0, ahead - this.tick) + 2 * (this.w.every ?? 1); // interpolation is about two frames behind
    const blended = this.blend(number, drawn, part ?? 0, now);
    this.lastShown.set(number, { ...drawn, hidden, others, blended });
    return blended as Entity[];
  }

  showPaused(kind: string, rows: Entity[], now: number): Entity[] {
    const number = this.w.kinds.find((k) => k.name === kind)?.number ?? -1;
    if (this.off || this.broken || !this.player.here()) return rows;
    this.paused = true;
    return this.blend(number, { ids: NONE, own: NONE, rows, result: rows }, 0, now) as Entity[];
  }

  private blend(kind: number, drawn: Drawn, part: number, now: number): readonly Entity[] {
    return this.blenders.get(kind)?.apply(drawn, this.forecast(part), (now * this.w.hz) / 1000, this.gap) ?? drawn.rows;
  }

  private forecast(part: number): Forecast {
    return {
      weight: (id) => {
        const [is, next] = this.rows.get(id)!.lag;
        return 1 - is - (next - is) * part;
      },
      speed: (id, field) => {
        const { kind, is, next } = this.rows.get(id) ?? {};
        if (!is || !next) return Math.abs(movedBy(findRow(this.there, id, this.kinds), field)) / (this.w.every ?? 1);
        const f = kind!.fields[field]!;
        return Math.abs(displacement(f, is[field]!, next[field]!));
      },
      isOthers: (id) => this.rows.get(id)!.other,
    };
  }

  /** Some of the player's rows as they are drawn, with the page's ids and in their order. */
  private own(ids: readonly number[], part: number, now: number, ranks: Map<number, number>): Entity[] {
    const own: Entity[] = [];
    let renamed = false;
    for (const id of ids) {
      const row = this.rows.get(id)!;
      let e = placeRow(id, row, part);
      if (!e) continue;
      const pageId = this.ids.toPage(row.kind.name, id);
      const rank = ranks.get(id) ?? e['$at'];
      const off = this.fading.has(id);
      renamed ||= pageId !== id;
      if (off || pageId !== id || rank !== e['$at']) {
        const { adjusted } = row;
        if (!off && adjusted && idOf(adjusted) === pageId && adjusted['$at'] === rank) e = adjusted;
        else {
          const copy: Record<string, number> = (e = copyOf(e, pageId));
          if (rank !== undefined) copy['$at'] = rank;
          if (off) this.fading.apply(id, row.kind, copy, now);
          else if (!row.moving) row.adjusted = e;
        }
      }
      own.push(e);
    }
    return renamed ? own.sort(byId) : own;
  }
}

/** The last displacement of a field of a row, or 0. */
function movedBy(row: Row | undefined, field: number): number {
  return row?.moved[row.kind.linear.indexOf(field)] ?? 0;
}

/** Reads the predicted messages that follow the rows. Modules of older releases write none. */
function readMessages(words: Int32Array): readonly SentAhead[] {
  const messages: SentAhead[] = [];
  for (let left = words[0] ?? 0, at = 1; left > 0; left--) {
    const data = new Uint8Array(words.buffer, words.byteOffset + 4 * (at + 1), words[at]).slice();
    const { type, key, tick } = JSON.parse(new TextDecoder().decode(data)) as SentAhead;
    messages.push({ type, key, tick, data });
    at += 1 + Math.ceil(data.length / 4);
  }
  return messages;
}

/** A row at a fraction of a tick: linear fields on their way to the next tick, the others as they are then. */
function placeRow(id: number, row: Foreseen, part: number): Entity | undefined {
  const { kind, is, next, server } = row;
  const last = next ?? is;
  if (!last || row.resting) return row.resting;
  // The rules number texts in their own way, so a row has the texts that the server gave it.
  const known = server?.kind.number === kind.number ? server.values : [];
  const values = last.map((v, i) => (kind.fields[i]!.text ? (known[i] ?? 0) : v));
  const e: Record<string, number> = entity({ id, kind, values } as Row, undefined, row.texts);
  if (!row.moving) return (row.resting = e as Entity);
  for (const i of kind.linear) e[kind.fields[i]!.name] = between(kind.fields[i]!, is![i]!, next![i]!, part);
  return e as Entity;
}

function same(a: Int32Array | undefined, b: Int32Array | undefined): boolean {
  return a && b ? equal(a, b) : a === b;
}

function sameItems<T>(a: readonly T[], b: readonly T[]): boolean {
  return a === b || (a.length === b.length && a.every((item, i) => item === b[i]));
}

function between(f: Field, from: number, to: number, part: number): number {
  const d = toDiff(f, to - from);
  return toGame(f, f.jump !== 0 && Math.abs(d) > f.jump ? to : from) + (f.jump !== 0 && Math.abs(d) > f.jump ? 0 : d * part);
}

/** Controls as the server gets them: buttons, then axes. */
function whole(c: Controls): number[] {
  const axis = (i: number) => Math.max(-32768, Math.min(32767, Math.round(c.axes?.[i] ?? 0)));
  return [(c.buttons ?? 0) & 0xffff, axis(0), axis(1), axis(2), axis(3)];
}
