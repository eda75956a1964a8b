// A server's side of state frames, written plainly: rows that a test edits, and the frames that lead to them.
import { rowHash } from '../src/client/channel.js';
import type { Kind } from '../src/client/kinds.js';
import type { Client, connect } from '../src/index.js';
import { frame, type KindSpec, tables, texts, welcome } from './frames.js';
import { FakeSocket } from './rig.js';

export type Value = number | string;

/** A row that a test has put. Replace it to change it. */
export interface WorldRow {
  readonly kind: number;
  readonly values: readonly Value[];
}

interface SentRow extends WorldRow {
  readonly moved: readonly number[];
  readonly born: number;
  /** Kept unless it has texts, whose numbers can change. */
  hash?: number;
}

type Snapshot = Map<number, Map<number, SentRow>>;

/** Returns a seeded source of whole numbers below n. */
export function random(seed: number): (n: number) => number {
  return (n) => Math.floor(((seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32) * n);
}

/** A kind of signed 32-bit fields. A name that starts with ~ is linear, and one that ends with :s is a text. */
export function kindSpec(name: string, ...fields: string[]): KindSpec {
  const field = (f: string) => ({ name: f.replace('~', ''), linear: f.startsWith('~'), text: f.endsWith(':s') });
  return { name, fields: fields.map((f) => ({ ...field(f), bits: 32, signed: true })) };
}

export class World {
  tick = 100;
  epoch = 1;
  /** What the welcome says of the types. */
  description: object | undefined;
  /** By channel, with All last, and by id. */
  readonly channels: Map<number, Map<number, WorldRow>>;
  private readonly kinds: Kind[];
  private now: Snapshot = new Map();
  private sent: Snapshot = new Map();
  private sentTick = 0;
  private numbers = new Map<string, number>();
  private sentTexts = new Set<string>();

  constructor(readonly specs: KindSpec[], otherChannels: number[] = []) {
    this.kinds = tables(specs);
    this.channels = new Map([...otherChannels, 0].map((c) => [c, new Map()]));
  }

  /** Ends a tick. */
  step(): void {
    this.tick++;
    const before = this.now;
    this.now = new Map([...this.channels].map(([c, rows]) => [c, this.snapshot(rows, before.get(c))]));
  }

  /** The welcome of a new connection. A new node numbers texts in its own way, and must send a keyframe. */
  welcome(newNode = false): ArrayBuffer {
    if (newNode) this.numbers = new Map();
    if (newNode) this.epoch++;
    this.sentTexts.clear();
    const description = JSON.stringify(this.description);
    return welcome({ kinds: this.specs, epoch: this.epoch, tick: this.tick, description });
  }

  /** The messages that lead from the last ones to the present tick. Channels other than All may start anew. */
  messages(keyframe = false, restartOthers = keyframe): ArrayBuffer[] {
    const frames = [...this.now].map(([c, rows]) => this.encode(c, rows, c === 0 ? keyframe : restartOthers));
    const unsent = [...this.numbers].filter(([text]) => !this.sentTexts.has(text));
    for (const [text] of unsent) this.sentTexts.add(text);
    [this.sent, this.sentTick] = [this.now, this.tick];
    return unsent.length > 0 ? [texts(Object.fromEntries(unsent.map(([text, n]) => [n, text]))), ...frames] : frames;
  }

  private snapshot(rows: Map<number, WorldRow>, before?: Map<number, SentRow>): Map<number, SentRow> {
    const after = new Map<number, SentRow>();
    for (const [id, { kind, values }] of rows) {
      const old = before?.get(id)?.kind === kind ? before.get(id) : undefined;
      if (old?.values === values && old.moved.every((d) => d === 0)) {
        after.set(id, old);
        continue;
      }
      const moved = this.kinds[kind]!.linear.map((i) => (old ? (values[i] as number) - (old.values[i] as number) : 0));
      after.set(id, { kind, values, moved, born: old?.born ?? this.tick });
    }
    return after;
  }

  private number(v: Value): number {
    if (typeof v === 'number') return v;
    if (!this.numbers.has(v)) this.numbers.set(v, this.numbers.size + 1);
    return this.numbers.get(v)!;
  }

  private hashOf(id: number, row: SentRow): number {
    const values = Int32Array.from(row.values.map((v) => this.number(v)));
    const hash = rowHash(id, this.kinds[row.kind]!, values, Int32Array.from(row.moved));
    if (row.values.every((v) => typeof v === 'number')) row.hash = hash;
    return hash;
  }

  private encode(channel: number, rows: Map<number, SentRow>, keyframe: boolean): ArrayBuffer {
    const base = keyframe ? new Map<number, SentRow>() : this.sent.get(channel)!;
    const k = keyframe ? 0 : this.tick - this.sentTick;
    const out = { rows: [] as number[], small: [] as number[], wide: [] as number[] };
    const changed = [...base.keys()].filter((id) => !rows.has(id));
    let hash = 0;
    for (const [id, row] of rows) {
      hash = (hash + (row.hash ?? this.hashOf(id, row))) >>> 0;
      if (row !== base.get(id) || row.moved.some((d) => d !== 0)) changed.push(id);
    }
    let last = 0;
    for (const id of changed.sort((a, b) => a - b)) {
      const [was, row] = [base.get(id), rows.get(id)];
      const isNew = !!row && (!was || row.born > this.sentTick);
      const residuals = this.residuals(isNew ? undefined : was, row ?? was!, k).map((r) => (row ? r : 0));
      if (row && !isNew && residuals.every((r) => r === 0)) continue;
      let gap = id - last;
      for (last = id; gap > 127; gap >>>= 7) out.rows.push((gap & 127) | 128);
      const mask = new Uint8Array((residuals.length + 8) >> 3);
      [isNew, ...residuals].forEach((set, bit) => (mask[bit >> 3]! |= set ? 1 << (bit & 7) : 0));
      out.rows.push(gap, ...mask);
      if (isNew) out.small.push(row.kind);
      for (const r of residuals.filter((r) => r !== 0)) {
        out.small.push(Math.abs(r) < 127 ? r : -127);
        if (Math.abs(r) >= 127) out.wide.push((r << 16) >> 16, r >> 16);
      }
    }
    return frame({ ...out, tick: this.tick, channel, keyframe, base: k > 1 ? k : 0, epoch: this.epoch, hash });
  }

  private residuals(was: SentRow | undefined, row: SentRow, k: number): number[] {
    const predicted = row.values.map((_, i) => (was ? this.number(was.values[i]!) : 0));
    if (was) this.kinds[row.kind]!.linear.forEach((i, l) => (predicted[i]! += k * was.moved[l]!));
    const values = row.values.map((v, i) => this.number(v) - predicted[i]!);
    return k === 1 ? values : [...values, ...row.moved.map((d, l) => d - (was?.moved[l] ?? 0))];
  }
}

/** A client of any version, whose socket and clock are moved by hand. */
export class Viewer {
  now = 1000;
  socket!: FakeSocket;
  readonly client: Client;

  constructor(open: typeof connect) {
    this.client = open({
      url: 'ws://one/v1/play',
      token: 'token',
      log: false,
      now: () => this.now,
      backoff: { random: () => 0.5 },
      socket: (url) => (this.socket = new FakeSocket(url)),
    });
  }
}
