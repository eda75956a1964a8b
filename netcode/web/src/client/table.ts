// The rows of one channel as an immutable map. It is stored in chunks, which consecutive states share: a state frame
// copies only the chunks that it changes, and a comparison skips the others.

import type { Row, Rows } from './channel.js';

/** Rows in a chunk, at most. */
const CHUNK_ROWS = 32;
/** A changed chunk with fewer rows is joined with the next. */
const FEW_ROWS = 8;

/** Some rows, at least one, in ascending order of id. */
export interface Chunk {
  readonly rows: readonly Row[];
  readonly firstId: number;
  /** Its share of the view hash. */
  readonly hash: number;
  /** Whether a row has a displacement. */
  readonly moving: boolean;
  /** Has the bit 1 << number for the kind of each row. Kinds whose numbers differ by 32 share a bit. */
  readonly kindBits: number;
}

/** A row that a frame mentions; undefined if it is gone. */
export type Mention = readonly [id: number, row: Row | undefined];

export class RowTable implements Rows {
  readonly size: number = 0;
  /** The view hash. */
  readonly hash: number = 0;

  constructor(readonly chunks: readonly Chunk[] = []) {
    for (const c of chunks) {
      this.size += c.rows.length;
      this.hash = (this.hash + c.hash) >>> 0;
    }
  }

  get(id: number): Row | undefined {
    const { chunks } = this;
    if (chunks.length === 0) return undefined;
    let low = 0;
    for (let high = chunks.length - 1; low < high; ) {
      const middle = (low + high + 1) >> 1;
      if (chunks[middle]!.firstId <= id) low = middle;
      else high = middle - 1;
    }
    const { rows } = chunks[low]!;
    low = 0;
    for (let high = rows.length - 1; low < high; ) {
      const middle = (low + high) >> 1;
      if (rows[middle]!.id < id) low = middle + 1;
      else high = middle;
    }
    return rows[low]!.id === id ? rows[low] : undefined;
  }

  has(id: number): boolean {
    return this.get(id) !== undefined;
  }

  values(): MapIterator<Row> {
    return this.chunks.flatMap((c) => c.rows).values();
  }

  keys(): MapIterator<number> {
    return Array.from(this.values(), (row) => row.id).values();
  }

  entries(): MapIterator<[number, Row]> {
    return Array.from(this.values(), (row): [number, Row] => [row.id, row]).values();
  }

  [Symbol.iterator](): MapIterator<[number, Row]> {
    return this.entries();
  }

  forEach(f: (row: Row, id: number, rows: Rows) => void, self?: unknown): void {
    for (const row of this.values()) f.call(self, row, row.id, this);
  }

  /** The rows of the kind with a number, in ascending order of id. */
  ofKind(number: number): Row[] {
    const found: Row[] = [];
    for (const { kindBits, rows } of this.chunks) {
      if (!(kindBits & (1 << number))) continue;
      for (let i = 0; i < rows.length; i++) if (rows[i]!.kind.number === number) found.push(rows[i]!);
    }
    return found;
  }

  /** The table after a frame, whose mentions ascend by id. Other rows that have a displacement go through move. */
  after(mentions: readonly Mention[], move: (row: Row) => Row): RowTable {
    const chunks: Chunk[] = [];
    let rows: Row[] = []; // of the changed chunks at hand
    let n = 0;
    let changed = mentions.length > 0;
    const takeBelow = (id: number) => {
      for (; n < mentions.length && mentions[n]![0] < id; n++) if (mentions[n]![1]) rows.push(mentions[n]![1]!);
    };
    this.chunks.forEach((c, i) => {
      const mentioned = n < mentions.length && mentions[n]![0] < (this.chunks[i + 1]?.firstId ?? Infinity);
      if (!mentioned && !c.moving && (rows.length === 0 || rows.length >= FEW_ROWS)) {
        if (rows.length > 0) rows = cut(rows, chunks);
        chunks.push(c);
        return;
      }
      changed = true;
      for (const row of c.rows) {
        takeBelow(row.id);
        if (n < mentions.length && mentions[n]![0] === row.id) continue;
        rows.push(c.moving && isMoving(row) ? move(row) : row);
      }
      takeBelow(this.chunks[i + 1]?.firstId ?? Infinity);
    });
    takeBelow(Infinity);
    cut(rows, chunks);
    return changed ? new RowTable(chunks) : this;
  }

  /** Calls f for each id whose row is another object in a later table, in ascending order. */
  compare(later: RowTable, f: (was: Row | undefined, is: Row | undefined) => void): void {
    if (later === this) return;
    const [a, b] = [this.chunks, later.chunks];
    const before: Row[] = [];
    const after: Row[] = [];
    for (let i = 0, j = 0; i < a.length || j < b.length; ) {
      if (a[i] === b[j]) {
        i++;
        j++;
      } else if (j === b.length || (i < a.length && a[i]!.firstId <= b[j]!.firstId)) before.push(...a[i++]!.rows);
      else after.push(...b[j++]!.rows);
    }
    for (let i = 0, j = 0; i < before.length || j < after.length; ) {
      const order = i === before.length ? 1 : j === after.length ? -1 : before[i]!.id - after[j]!.id;
      const was = order <= 0 ? before[i++] : undefined;
      const is = order >= 0 ? after[j++] : undefined;
      if (was !== is) f(was, is);
    }
  }
}

/** Rows as a table. Those that a client has decoded are one already. */
export function tableOf(rows: Rows): RowTable {
  if ((rows as RowTable).chunks) return rows as RowTable; // no instanceof: the prediction module loads apart
  return sortedTable(Array.from(rows.values()).sort((a, b) => a.id - b.id));
}

/** The table of some rows that ascend by id. */
export function sortedTable(rows: readonly Row[]): RowTable {
  const chunks: Chunk[] = [];
  cut(rows, chunks);
  return new RowTable(chunks);
}

/** Whether a row has a displacement. */
export function isMoving({ moved }: Row): boolean {
  for (let i = 0; i < moved.length; i++) if (moved[i] !== 0) return true;
  return false;
}

/** Appends rows to a list of chunks, in equal parts. Returns an empty list. */
function cut(all: readonly Row[], chunks: Chunk[]): Row[] {
  const size = Math.ceil(all.length / Math.ceil(all.length / CHUNK_ROWS));
  for (let at = 0; at < all.length; at += size) {
    const rows = all.slice(at, at + size);
    const chunk = { rows, firstId: rows[0]!.id, hash: 0, moving: false, kindBits: 0 };
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      chunk.hash = (chunk.hash + row.hash) | 0;
      chunk.moving ||= isMoving(row);
      chunk.kindBits |= 1 << row.kind.number;
    }
    chunks.push(chunk);
  }
  return [];
}
