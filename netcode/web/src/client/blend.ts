// Rows between prediction and interpolation. One that changes from one to the other moves there gradually, and so does
// one that the game predicts only near the player.

import { isTeleport } from './corrections.js';
import { ascending, byId, copyOf, type Entity, replaced, withId } from './entity.js';
import type { Ids } from './ids.js';
import { type Kind, toDiff } from './kinds.js';

/**
 * A change takes at least this many times as long as prediction is ahead of interpolation. A row then keeps between a
 * third and five thirds of its speed.
 */
const DURATION = 1.5;

/** What is drawn of one kind at one time. All lists ascend by id. */
export interface Drawn {
  /** The server's ids of the predicted rows, including those that prediction has removed. */
  readonly ids: readonly number[];
  /** Those rows, with the page's ids. */
  readonly own: readonly Entity[];
  /** All rows as they are interpolated, with the server's ids. */
  readonly rows: readonly Entity[];
  /** The interpolated rows, with the predicted ones in their place. */
  readonly result: readonly Entity[];
}

/** What prediction says about a row, by the server's id. */
export interface Forecast {
  /** From 1 if it is to be drawn where it is predicted, to 0 if where it is interpolated. */
  weight(id: number): number;
  /** How far a field moves in a tick. */
  speed(id: number, field: number): number;
  isOthers(id: number): boolean;
}

/** A difference between two rows, by field. */
type Way = readonly number[];

/** A row that is not simply predicted or interpolated. */
interface Mix {
  weight: number;
  /** From the interpolated row to the predicted one, when it last had both. */
  ahead: Way | undefined;
}

/** Blends the rows of one kind. */
export class Blender {
  private readonly mixes = new Map<number, Mix>();
  private last: Drawn | undefined;
  private lastTick = 0;

  constructor(
    private readonly kind: Kind,
    private readonly ids: Ids,
  ) {}

  /** Returns the list to draw at a tick with fraction. Prediction is gap ticks ahead of interpolation. */
  apply(drawn: Drawn, forecast: Forecast, tick: number, gap: number): readonly Entity[] {
    const step = Math.max(0, tick - this.lastTick) / (DURATION * gap);
    this.start(drawn, forecast, gap);
    const first = !this.last;
    this.last = drawn;
    this.lastTick = tick;
    if (this.mixes.size === 0) return drawn.result;
    const predictedIds = new Set(drawn.ids);
    const removed = new Set<number>();
    const added: Entity[] = [];
    for (const [id, mix] of this.mixes) {
      const isPredicted = predictedIds.has(id);
      const goal = isPredicted ? forecast.weight(id) : 0;
      const pageId = this.ids.toPage(this.kind.name, id);
      const [predicted] = isPredicted ? withId(drawn.own, pageId) : [];
      const [interpolated] = withId(isPredicted ? drawn.rows : drawn.result, id);
      if (!interpolated) mix.weight = isPredicted && Math.max(goal, mix.weight) >= 0.5 ? 1 : 0;
      else if (!first) mix.weight += Math.max(-step, Math.min(step, goal - mix.weight));
      if (isPredicted ? mix.weight === 1 && goal === 1 : mix.weight <= 0) {
        this.mixes.delete(id);
        continue;
      }
      if (predicted && interpolated) mix.ahead = this.between(interpolated, predicted, id, forecast, gap, mix.ahead);
      const base = isPredicted && mix.weight >= 0.5 ? predicted : interpolated;
      removed.add(id).add(pageId);
      if (base) added.push(interpolated && mix.ahead ? this.mixed(base, interpolated, mix) : base);
    }
    return replaced(drawn.result, Array.from(removed).sort(ascending), added.sort(byId));
  }

  /** Finds the rows that begin to be blended. */
  private start(drawn: Drawn, forecast: Forecast, gap: number): void {
    const { last, mixes } = this;
    const same = last?.ids.length === drawn.ids.length && last.ids.every((id, i) => id === drawn.ids[i]);
    const before = same ? undefined : new Set(last?.ids);
    for (const id of drawn.ids) {
      const isNew = before !== undefined && !before.delete(id);
      const pageId = isNew ? this.ids.toPage(this.kind.name, id) : id;
      if (pageId !== id && mixes.has(pageId)) { // the server has confirmed it
        mixes.set(id, mixes.get(pageId)!);
        mixes.delete(pageId);
      }
      if (mixes.has(id)) continue;
      // When prediction starts, what the player controls is ahead at once.
      const wasInterpolated = isNew && (last ? withId(last.result, id).length > 0 : forecast.isOthers(id));
      const weight = wasInterpolated ? 0 : isNew ? forecast.weight(id) : 1;
      if (weight < 1 || forecast.weight(id) < 1) mixes.set(id, { weight, ahead: undefined });
    }
    for (const id of before ?? []) { // no longer predicted
      const [predicted] = withId(last!.own, this.ids.toPage(this.kind.name, id));
      const [interpolated] = withId(last!.rows, id);
      if (mixes.has(id) || !predicted || !interpolated) continue;
      mixes.set(id, { weight: 1, ahead: this.between(interpolated, predicted, id, forecast, gap) });
    }
  }

  /**
   * The way from one version of a row to another; undefined if there is a teleport between them. An angle takes the way
   * that is most like the last one.
   */
  private between(from: Entity, to: Entity, id: number, forecast: Forecast, gap: number, last?: Way): Way | undefined {
    const { fields } = this.kind;
    const way = fields.map((f, i) => {
      const d = f.linear ? to[f.name]! - from[f.name]! : 0;
      const change = Math.round(d - (last?.[i] ?? 0));
      return d + toDiff(f, change) - change;
    });
    return fields.some((f, i) => isTeleport(f, way[i]!, forecast.speed(id, i) * gap)) ? undefined : way;
  }

  /** A copy of base whose linear fields are on the way from the interpolated row to the predicted one. */
  private mixed(base: Entity, interpolated: Entity, { weight, ahead }: Mix): Entity {
    if (ahead!.every((d) => d === 0)) return base;
    const e: Record<string, number> = copyOf(base);
    for (const i of this.kind.linear) {
      const { name } = this.kind.fields[i]!;
      e[name] = interpolated[name]! + weight * ahead![i]!;
    }
    return e as Entity;
  }
}
