// The rows of one kind over all channels, kept up to date from state to state at the cost of what differs.

import type { Channel, Row } from './channel.js';
import { ascending, type Entity, replaced, sharedEntity } from './entity.js';
import type { Kind } from './kinds.js';
import { RowTable, tableOf } from './table.js';
import type { TextTable } from './texts.js';

const NO_ROWS = new RowTable();
const NO_IDS: readonly number[] = [];
let lastSerial = 0;

/** The rows of all channels in one state. */
export class RowSet {
  /** The numbers of the channels, the most private first, and their rows. */
  readonly channels: readonly number[];
  readonly tables: readonly RowTable[];
  private readonly serial = ++lastSerial;
  /** The last comparison, which serves all kinds. It names the other set by its serial, so as not to keep it alive. */
  private comparedWith = 0;
  private differing: Map<string, number[]> | undefined;

  constructor(
    readonly kinds: readonly Kind[],
    channels: Iterable<Readonly<Channel>>,
    /** The numbering of texts on the node that sent the state. */
    readonly texts?: TextTable,
  ) {
    const sorted = Array.from(channels).sort((a, b) => b.number - a.number);
    this.channels = sorted.map((c) => c.number);
    this.tables = sorted.map((c) => tableOf(c.rows));
  }

  /** Calls f for each channel's row of a kind with an id. */
  find(kind: string, id: number, f: (row: Row, channel: number) => void): void {
    for (let i = 0; i < this.tables.length; i++) {
      const row = this.tables[i]!.get(id);
      if (row?.kind.name === kind) f(row, this.channels[i]!);
    }
  }

  /** The rows of a channel; none if the state lacks it. */
  rowsOf(channel: number): RowTable {
    return this.tables[this.channels.indexOf(channel)] ?? NO_ROWS;
  }

  /** The ids of a kind whose rows are not the same in an earlier set, in ascending order. */
  changedSince(earlier: RowSet, kind: string): readonly number[] {
    if (earlier === this) return NO_IDS;
    if (this.comparedWith !== earlier.serial) {
      this.comparedWith = earlier.serial;
      this.differing = compare(earlier, this);
    }
    return this.differing!.get(kind) ?? NO_IDS;
  }
}

function compare(before: RowSet, after: RowSet): Map<string, number[]> {
  const byKind = new Map<string, number[]>();
  const unsorted: string[] = [];
  const note = ({ id, kind: { name } }: Row) => {
    const ids = byKind.get(name);
    if (!ids) byKind.set(name, [id]);
    else if (ids[ids.push(id) - 2]! >= id && !unsorted.includes(name)) unsorted.push(name);
  };
  const noteBoth = (was: Row | undefined, is: Row | undefined) => {
    if (is) note(is);
    if (was && was.kind.name !== is?.kind.name) note(was);
  };
  for (const channel of after.channels) before.rowsOf(channel).compare(after.rowsOf(channel), noteBoth);
  for (const channel of before.channels) {
    if (!after.channels.includes(channel)) before.rowsOf(channel).compare(NO_ROWS, noteBoth);
  }
  for (const name of unsorted) byKind.set(name, Array.from(new Set(byKind.get(name))).sort(ascending));
  return byKind;
}

const EMPTY = new RowSet([], []);

/** Lists the rows of one kind. */
export class Listing {
  private state = EMPTY;
  private entities: readonly Entity[] = [];
  /** A row has had a text field. */
  private hasTexts = false;
  /** The size of the text table when it lacked the text of a row; else -1. */
  private lackingAt = -1;

  constructor(private readonly kind: string) {}

  /**
   * The shared entities in a state, in ascending order of id and then with the most private channel first. It is the
   * same list as at the last call if no row has changed.
   */
  of(state: RowSet): readonly Entity[] {
    const { state: earlier, kind } = this;
    const { texts } = (this.state = state);
    if (earlier === EMPTY) return (this.entities = this.all(state));
    const renumbered = texts !== earlier.texts || (this.lackingAt >= 0 && this.lackingAt !== texts?.size);
    let ids = state.changedSince(earlier, kind);
    if (renumbered && this.hasTexts) {
      ids = Array.from(new Set([...ids, ...state.changedSince(EMPTY, kind)])).sort(ascending);
      this.lackingAt = -1;
    }
    if (ids.length === 0) return this.entities;
    const added: Entity[] = [];
    const add = (row: Row) => added.push(this.entityOf(row, texts));
    for (const id of ids) state.find(kind, id, add);
    return (this.entities = replaced(this.entities, ids, added));
  }

  /** The first list, which needs no comparison. */
  private all({ kinds, tables, texts }: RowSet): Entity[] {
    const number = kinds.findIndex((k) => k.name === this.kind);
    const lists = tables.map((table) => table.ofKind(number)).filter((rows) => rows.length > 0);
    const rows = lists.length === 1 ? lists[0]! : lists.flat().sort((a, b) => a.id - b.id); // the sort is stable
    return rows.map((row) => this.entityOf(row, texts));
  }

  private entityOf(row: Row, texts: TextTable | undefined): Entity {
    const columns = row.kind.texts;
    for (let i = 0; i < columns.length; i++) {
      const value = row.values[columns[i]!]!;
      this.hasTexts = true;
      if (texts && value !== 0 && !texts.has(value)) this.lackingAt = texts.size;
    }
    return sharedEntity(row, texts);
  }
}

/** The value for a key, which make creates if the map has none. */
export function ensure<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}
