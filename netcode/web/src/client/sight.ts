// The rows of a state as the words that the prediction module reads. Chunks that a state shares with an earlier one
// are not encoded again, and a module that takes patches is not sent them again.

import type { Row } from './channel.js';
import { type Chunk, type RowTable, tableOf } from './table.js';
import type { Texts, TextTable } from './texts.js';
import type { View } from './view.js';

const UTF8 = new TextEncoder();
/** The module keeps every text until it gets a whole state. It gets one when it has twice as many, plus these. */
const SPARE_TEXTS = 1024;

/** Some rows in ascending order of id. */
export interface Encoded {
  readonly count: number;
  /** For each row: channel, id, kind, values and displacements. */
  readonly words: Int32Array;
  /** The values other than 0 of their text fields. */
  readonly texts: readonly number[];
}

/** The rows of one channel. */
interface Part {
  readonly channel: number;
  readonly table: RowTable;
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

  /** The rows that some ids have in the channels: for each id, the id, the number of its rows, and those. */
  encodeIds(ids: readonly number[], channels: readonly Part[]): Encoded {
    const words: number[] = [];
    const texts: number[] = [];
    for (const id of ids) {
      const countAt = words.push(id, 0) - 1;
      for (const { channel, table } of channels) {
        const row = table.get(id);
        if (!row || row.kind.number >= this.kinds) continue;
        words[countAt]!++;
        writeRow(words, texts, channel, row);
      }
    }
    return { count: ids.length, words: Int32Array.from(words), texts };
  }

  private piece(all: readonly Placed[]): Encoded {
    const rows = all.filter(({ row }) => row.kind.number < this.kinds);
    const words: number[] = [];
    const texts: number[] = [];
    for (const { channel, row } of rows) writeRow(words, texts, channel, row);
    return { count: rows.length, words: Int32Array.from(words), texts };
  }
}

function writeRow(words: number[], texts: number[], channel: number, { id, kind, values, moved }: Row): void {
  words.push(channel, id, kind.number);
  for (let i = 0; i < values.length; i++) {
    words.push(values[i]!);
    if (kind.fields[i]!.text && values[i] !== 0) texts.push(values[i]!);
  }
  for (let i = 0; i < moved.length; i++) words.push(moved[i]!);
}

/** The rows and texts for one call of the module. */
export interface Update {
  /** Whether it is for see; otherwise it is for patch. */
  readonly whole: boolean;
  /** Of the rows in a whole state, and of the ids in a patch. */
  readonly count: number;
  readonly pieces: readonly Int32Array[];
  /** In UTF-8, by their numbers. */
  readonly texts: ReadonlyMap<number, Uint8Array>;
}

/** Turns consecutive states into updates for one module, which must get them all. */
export class SightFeed {
  private readonly encoder: SightEncoder;
  /** What the module has; undefined if the next update must be whole. */
  private sent: { readonly channels: readonly Part[]; readonly table: TextTable | undefined } | undefined;
  private readonly sentTexts = new Set<number>();
  private maxTexts = 0;
  /** The texts of the last whole state in UTF-8, by their content. */
  private encodedTexts = new Map<string, Uint8Array>();

  constructor(
    kinds: number,
    private readonly patches: boolean,
  ) {
    this.encoder = new SightEncoder(kinds);
  }

  next(v: View, source: Texts | undefined): Update {
    const channels = Array.from(v.parts, (c): Part => ({ channel: c.number, table: tableOf(c.rows) }));
    const table = source?.table;
    const ids = this.changedIds(channels, table);
    const pieces = ids ? [this.encoder.encodeIds(ids, channels)] : this.encoder.encode(v);
    this.sent = this.patches ? { channels, table } : undefined;
    const known = this.encodedTexts;
    if (!ids) {
      this.sentTexts.clear();
      this.encodedTexts = new Map();
    }
    const texts = new Map<number, Uint8Array>();
    for (const piece of pieces) {
      for (const value of piece.texts) {
        if (texts.has(value) || this.sentTexts.has(value)) continue;
        const text = source?.lookUp(value) ?? '';
        if (text === '') this.sent = undefined; // it may still arrive
        const bytes = known.get(text) ?? UTF8.encode(text);
        if (!ids) this.encodedTexts.set(text, bytes);
        if (this.patches) this.sentTexts.add(value);
        texts.set(value, bytes);
      }
    }
    if (!ids) this.maxTexts = 2 * texts.size + SPARE_TEXTS;
    const count = pieces.reduce((sum, piece) => sum + piece.count, 0);
    return { whole: !ids, count, pieces: pieces.map((piece) => piece.words), texts };
  }

  /** The ids whose rows differ from the module's, in ascending order; undefined if it needs a whole state. */
  private changedIds(channels: readonly Part[], table: TextTable | undefined): number[] | undefined {
    const { sent } = this;
    if (!sent || sent.table !== table || this.sentTexts.size > this.maxTexts) return undefined;
    const before = sent.channels;
    if (before.length !== channels.length || before.some((c, i) => c.channel !== channels[i]!.channel)) {
      return undefined;
    }
    const ids = new Set<number>();
    before.forEach((c, i) => c.table.compare(channels[i]!.table, (was, is) => ids.add((is ?? was)!.id)));
    return Array.from(ids).sort((a, b) => a - b);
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
