// The rows of a state as the words that the prediction module reads. Chunks that a state shares with an earlier one
// are not encoded again.

import type { Row } from './channel.js';
import { type Chunk, type RowTable, tableOf } from './table.js';
import type { View } from './view.js';

/** Some rows in ascending order of id. */
export interface Encoded {
  readonly count: number;
  /** For each row: channel, id, kind, values and displacements. */
  readonly words: Int32Array;
  /** The values other than 0 of their text fields. */
  readonly texts: readonly number[];
}

interface Placed {
  readonly channel: number;
  /** Of the channel among those of the view. It orders rows with one id. */
  readonly rank: number;
  readonly row: Row;
}

export class SightEncoder {
  private readonly chunks = new WeakMap<Chunk, Encoded>();

  /** Only rows of the first kinds are encoded: those of the game. */
  constructor(private readonly kinds: number) {}

  /** The rows of all channels in ascending order of id. Those of the other channels are sorted into the largest. */
  encode(v: View): Encoded[] {
    const channels = Array.from(v.parts, (c, rank) => ({ channel: c.number, rank, table: tableOf(c.rows) }));
    const [largest, ...rest] = channels.sort((a, b) => b.table.size - a.table.size);
    if (!largest) return [];
    const others = rest.flatMap((c) => place(Array.from(c.table.values()), c)).sort(inOrder);
    const pieces: Encoded[] = [];
    let next = 0;
    for (const chunk of largest.table.chunks) {
      const from = next;
      while (next < others.length && others[next]!.row.id <= chunk.rows.at(-1)!.id) next++;
      let piece = from === next ? this.chunks.get(chunk) : undefined;
      piece ??= this.piece(place(chunk.rows, largest).concat(others.slice(from, next)).sort(inOrder));
      if (from === next) this.chunks.set(chunk, piece);
      pieces.push(piece);
    }
    pieces.push(this.piece(others.slice(next)));
    return pieces;
  }

  private piece(all: readonly Placed[]): Encoded {
    const rows = all.filter(({ row }) => row.kind.number < this.kinds);
    const words = new Int32Array(rows.reduce((size, { row }) => size + 3 + row.values.length + row.moved.length, 0));
    const texts: number[] = [];
    let n = 0;
    for (const { channel, row: { id, kind, values, moved } } of rows) {
      words[n++] = channel;
      words[n++] = id;
      words[n++] = kind.number;
      for (let i = 0; i < values.length; i++) {
        words[n++] = values[i]!;
        if (kind.fields[i]!.text && values[i] !== 0) texts.push(values[i]!);
      }
      for (let i = 0; i < moved.length; i++) words[n++] = moved[i]!;
    }
    return { count: rows.length, words, texts };
  }
}

function place(rows: readonly Row[], { channel, rank }: Omit<Placed, 'row'>): Placed[] {
  return rows.map((row) => ({ channel, rank, row }));
}

function inOrder(a: Placed, b: Placed): number {
  return a.row.id - b.row.id || a.rank - b.rank;
}

/** The row with an id among those of the first kinds. If several channels have one, the last counts. */
export function findRow(tables: readonly RowTable[], id: number, kinds: number): Row | undefined {
  let found: Row | undefined;
  for (const table of tables) {
    const row = table.get(id);
    if (row && row.kind.number < kinds) found = row;
  }
  return found;
}
