// The order of a slice of which only some elements are predicted.

import { type Entity, idOf } from '../client/entity.js';

/** Matches the kinds of a slice's parts. */
const SLICE = /^state\/.*\[\](~\d+)?$/;

/**
 * Returns the ranks that predicted rows must take from the server's rows on screen, by the id of the row. Ranks are
 * comparable only within one version of a slice, so one that also has unpredicted elements keeps the server's order.
 */
export function serverRanks(
  kind: string,
  onScreen: readonly Entity[],
  unpredicted: readonly Entity[],
): Map<number, number> {
  if (onScreen.length === 0 || unpredicted[0]?.['$at'] === undefined || !SLICE.test(kind)) return new Map();
  const nested = unpredicted[0]['$in'] !== undefined;
  const shared = new Set(nested ? unpredicted.map((row) => row['$in']) : [undefined]);
  return new Map(onScreen.filter((row) => shared.has(row['$in'])).map((row) => [idOf(row), row['$at']!]));
}
