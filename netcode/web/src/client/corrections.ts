// Corrections of client-side prediction: how they fade on screen, and how large they are.

import { type Entity, idOf } from './entity.js';
import { type Field, type Kind, toDiff } from './kinds.js';
import type { CorrectionSizes } from './predict.js';

/** Time in which a correction fades to a third, ms, unless the game says otherwise. */
const FADE_MS = 60;
/** What is left of a correction when it is dropped, in units of its field. */
const FADED = 0.001;
/** Corrections that are kept for the overlay of overtime dev; the oldest give way. */
const RECENT = 64;

/** How a kind is drawn and measured; game/structs/prediction_server.go defines it. */
export interface Style {
  readonly list: string;
  /** In ms. */
  readonly fade?: number;
  /** In the game's units. */
  readonly snap?: number;
  /** The fields that count for distances, with their steps per unit of the game. */
  readonly axes?: readonly { readonly field: number; readonly scale: number }[];
}

/** A predicted row, as far as its corrections depend on it. */
export interface Subject {
  readonly kind: Kind;
  readonly other: boolean;
  /** From 0 if it is drawn where it is predicted, to 1 if it is drawn where it is interpolated. */
  readonly lag: readonly number[];
}

/** A correction, in the game's units. */
export interface Move {
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** In ms of the client's clock. */
  readonly at: number;
}

type Tally = { -readonly [K in keyof CorrectionSizes]: CorrectionSizes[K] };

export class Corrections {
  readonly recent: Move[] = [];
  /** How far rows are drawn from where they are predicted, by field, as of movedAt. */
  private offsets = new Map<number, number[]>();
  private movedAt = 0;
  private readonly tallies = new Map<string, Tally>();
  /** By the number of the kind. */
  private readonly styles: readonly Style[];

  /** described is undefined for a game on rows. */
  constructor(kinds: readonly Kind[], described?: Readonly<Record<string, Style>>) {
    const plain = (k: Kind): Style => ({
      list: k.name,
      axes: described ? [] : k.linear.filter((i) => !k.fields[i]!.wraps).map((field) => ({ field, scale: 1 })),
    });
    this.styles = kinds.map((k) => described?.[k.name] ?? plain(k));
  }

  sizes(): CorrectionSizes[] {
    return Array.from(this.tallies.values(), (t) => ({ ...t }));
  }

  /** Where a row is, in the game's units; empty if its kind has no position. */
  position(kind: Kind, e: Entity): number[] {
    return this.styles[kind.number]!.axes?.map((a) => e[kind.fields[a.field]!.name]! / a.scale) ?? [];
  }

  has(id: number): boolean {
    return this.offsets.has(id);
  }

  /** Adds what is left of its corrections to a row. */
  apply(id: number, kind: Kind, e: Record<string, number>, now: number): void {
    const offset = this.offsets.get(id);
    const left = this.left(kind, now);
    if (offset) for (const i of kind.linear) e[kind.fields[i]!.name]! += offset[i]! * left;
  }

  /**
   * Lets rows be drawn on from where they were, although they are elsewhere now. Returns whether any has moved. Only
   * the moves that a state frame causes are counted.
   */
  shift(
    was: ReadonlyMap<number, Entity> | undefined,
    is: ReadonlyMap<number, Entity>,
    subjects: ReadonlyMap<number, Subject>,
    now: number,
    counted: boolean,
  ): boolean {
    const offsets = new Map<number, number[]>();
    let shifted = false;
    for (const [id, e] of is) {
      const old = was?.get(id);
      if (!old || (old === e && !this.offsets.has(id))) continue;
      const subject = subjects.get(id)!;
      const { kind } = subject;
      const off = kind.fields.map((f) => (f.linear ? toDiff(f, Math.round(old[f.name]! - e[f.name]!)) : 0));
      const teleport = kind.fields.some((f, i) => isTeleport(f, off[i]!));
      shifted ||= off.some((d) => d !== 0);
      if (counted) this.count(subject, old, e, teleport ? Infinity : this.length(kind, off), now);
      const before = this.offsets.get(id) ?? this.offsets.get(idOf(old));
      const left = this.left(kind, now);
      const sum = off.map((d, i) => d + (before?.[i] ?? 0) * left);
      const snaps = teleport || this.length(kind, sum) > (this.styles[kind.number]!.snap ?? Infinity);
      if (!snaps && sum.some((d) => Math.abs(d) > FADED)) offsets.set(id, sum);
    }
    this.offsets = offsets;
    this.movedAt = now;
    return shifted;
  }

  /** The share of the offsets that has not faded yet. */
  private left(kind: Kind, now: number): number {
    return Math.exp((this.movedAt - now) / (this.styles[kind.number]!.fade ?? FADE_MS));
  }

  private length(kind: Kind, offset: readonly number[]): number {
    return Math.hypot(...(this.styles[kind.number]!.axes ?? []).map((a) => offset[a.field]! / a.scale));
  }

  private count({ kind, other, lag }: Subject, from: Entity, to: Entity, distance: number, now: number): void {
    const { list, axes } = this.styles[kind.number]!;
    if (!axes?.length) return;
    const key = `${other} ${list}`;
    let t = this.tallies.get(key);
    if (!t) this.tallies.set(key, (t = { list, others: other, count: 0, total: 0, largest: 0, teleports: 0 }));
    const onScreen = distance * (1 - lag[0]!);
    if (distance === Infinity) t.teleports++;
    else if (onScreen > 0) {
      t.count++;
      t.total += onScreen;
      t.largest = Math.max(t.largest, onScreen);
      this.recent.push({ from: this.position(kind, from), to: this.position(kind, to), at: now });
      if (this.recent.length > RECENT) this.recent.shift();
    }
  }
}

/** Whether a difference in a field is more than its jump, and than what movement explains. */
export function isTeleport(f: Field, difference: number, explained = 0): boolean {
  return f.jump !== 0 && Math.abs(difference) > f.jump + explained;
}
