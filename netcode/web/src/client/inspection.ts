// What the overlay of overtime dev draws, in the game's units.

import { type Entity, idOf } from './entity.js';
import type { ModuleAnswer } from './exchange.js';
import type { Overrides } from './overrides.js';
import type { View } from './view.js';

export interface Inspection {
  /** The elements of the predicted lists on screen, and where the newest state has them. */
  readonly elements: readonly { drawn: number[]; server: number[] | undefined; predicted: boolean }[];
  /** The last corrections. */
  readonly recent: readonly { from: number[]; to: number[]; at: number }[];
  /** When the page last drew, in ms of the client's clock, and how many ms it was ahead of the newest state. */
  readonly now: number;
  readonly aheadMs: number;
}

/** Reads the answer to OP.inspect. */
export function inspected(a: ModuleAnswer, kinds: readonly Overrides[], newest: View): Partial<Inspection> {
  const elements = a.list(() => a.list(() => ({ field: a.next(), scale: a.float() }))).flatMap((axes, number) => {
    const rows = kinds[number]!;
    const position = (e: Entity) => axes.map(({ field, scale }) => e[rows.kind.fields[field]!.name]! / scale);
    return (axes.length > 0 ? rows.shown : []).map((e) => {
      const server = newest.one(rows.kind.name, idOf(e));
      return { drawn: position(e), server: server && position(server), predicted: rows.has(idOf(e)) };
    });
  });
  const point = () => a.list(() => a.float());
  return { elements, recent: a.list(() => ({ from: point(), to: point(), at: a.float() })) };
}
