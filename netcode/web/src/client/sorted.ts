// Searching and editing immutable sorted lists.

/** The index of the first item for which isBefore is false. It tries from first, where edits in a row find it. */
export function lowerBound<T>(list: readonly T[], isBefore: (item: T) => boolean, from = 0): number {
  if (from === list.length || !isBefore(list[from]!)) return from;
  let high = list.length;
  for (from++; from < high; ) {
    const middle = (from + high) >> 1;
    if (isBefore(list[middle]!)) from = middle + 1;
    else high = middle;
  }
  return from;
}

/** Where a list changes. Both are indexes in the old list, in ascending order. */
export interface Splice {
  readonly removed: readonly number[];
  /** Each new item goes before the old one at its index. */
  readonly inserted: readonly number[];
}

/** Whether each new item takes the place of a removed one, so that no other item moves. */
export function isInPlace({ removed, inserted }: Splice): boolean {
  if (removed === inserted) return true;
  return removed.length === inserted.length && removed.every((at, i) => at === inserted[i]);
}

/** The indexes of the new items in the new list. */
export function newIndexes({ removed, inserted }: Splice): number[] {
  let r = 0;
  return inserted.map((at, i) => {
    while (r < removed.length && removed[r]! < at) r++;
    return at - r + i;
  });
}

/** A copy of a list with a splice applied. It has one new item for each insertion. */
export function spliced<T>(list: readonly T[], splice: Splice, items: readonly T[]): T[] {
  const { removed, inserted } = splice;
  const out = list.slice();
  if (isInPlace(splice)) {
    inserted.forEach((at, i) => (out[at] = items[i]!));
    return out;
  }
  let from = Math.min(removed[0] ?? list.length, inserted[0] ?? list.length);
  let to = from;
  for (let r = 0, i = 0; from < list.length || i < inserted.length; ) {
    const removal = r < removed.length ? removed[r]! : list.length;
    const insertion = i < inserted.length ? inserted[i]! : list.length;
    for (const end = Math.min(removal, insertion); from < end; ) out[to++] = list[from++]!;
    if (i < inserted.length && insertion <= from) out[to++] = items[i++]!;
    else if (r < removed.length) from = removed[r++]! + 1;
  }
  out.length = to;
  return out;
}
