// The rows of one kind that the prediction module draws or hides, laid over the interpolated ones.

import type { Row } from './channel.js';
import { ascending, copyOf, type Entity, entity, replaced, withId } from './entity.js';
import type { ModuleAnswer } from './exchange.js';
import type { Ids } from './ids.js';
import type { Kind } from './kinds.js';
import type { TextTable } from './texts.js';

/** Modes of a row; see package game/page. */
const RELEASE = 0;
const HIDE = 1;
const SHOW = 2;
const BEHIND = 4;

export class Overrides {
  /** What over has returned last. */
  shown: readonly Entity[] = [];
  /** By the server's id. A row that is behind is the interpolated one, except for its linear fields. */
  private readonly rows = new Map<number, { row: Entity | undefined; behind: boolean }>();
  private ids: number[] | undefined;
  /** The list that shown was made of, unless an override has changed since. */
  private source: readonly Entity[] | undefined;

  constructor(readonly kind: Kind) {}

  has(id: number): boolean {
    return this.rows.has(id);
  }

  /** Applies a row of an update, and reads its values if it has any. */
  set(id: number, mode: number, from: ModuleAnswer, texts: TextTable | undefined): void {
    const { kind } = this;
    const old = this.rows.get(id);
    this.source = undefined;
    if (mode === RELEASE || !old) this.ids = undefined;
    if (mode === RELEASE) this.rows.delete(id);
    else if (mode === HIDE) this.rows.set(id, { row: undefined, behind: false });
    else {
      const values = kind.fields.map(() => from.float());
      const row = entity({ id, kind, values } as unknown as Row, (_, __, i) => values[i]!, texts);
      const same = mode === SHOW && kind.fields.every((f) => row[f.name] === old?.row?.[f.name]);
      this.rows.set(id, { row: same ? old!.row : row, behind: mode >= BEHIND });
    }
  }

  /** Both lists ascend by the server's id. While nothing changes, the result is the same list. */
  over(interpolated: readonly Entity[], confirmed: Ids): readonly Entity[] {
    if (this.source === interpolated) return this.shown;
    this.source = interpolated;
    this.ids ??= Array.from(this.rows.keys()).sort(ascending);
    const own: Entity[] = [];
    for (const id of this.ids) {
      const { row, behind } = this.rows.get(id)!;
      const drawn = behind ? this.moved(withId(interpolated, id)[0], row!) : row;
      if (drawn && confirmed.toServer(id) === id) own.push(drawn); // an earlier module may have had it confirmed
    }
    return (this.shown = replaced(interpolated, this.ids, own));
  }

  private moved(row: Entity | undefined, to: Entity): Entity | undefined {
    const copy: Record<string, number> | undefined = row && copyOf(row);
    for (const f of this.kind.fields) if (copy && f.linear) copy[f.name] = to[f.name]!;
    return copy as Entity | undefined;
  }
}
