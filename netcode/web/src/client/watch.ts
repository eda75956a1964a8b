// Row callbacks: tells a page which rows of a kind were added, changed and removed.
//
// A row is identified by its kind and id alone, whichever node, connection or channel delivers it. For every id the
// calls are add, any number of changes, remove. A row is added when the newest state or prediction first has it, and
// removed when it has left both the newest state and the screen. So rows() lists only rows between these two calls.

import type { Row } from './channel.js';
import { guarded } from './emitter.js';
import type { Ids } from './ids.js';
import type { Snapshot } from './smooth.js';
import { type Entity, entity, idOf } from './view.js';

/** Called with a row as it is, or was at last, and its number. */
export type OnRow<T> = (row: T, id: number) => void;
/** Called with a row as it is and as it was, and its number. */
export type OnRowChange<T> = (row: T, before: T, id: number) => void;

export interface Listener {
  readonly event: 'add' | 'change' | 'remove';
  readonly callback: (...args: never[]) => void;
}

/** State frames after which a predicted row is removed if the page has stopped drawing, as in a hidden tab. */
const MAX_UNDRAWN = 30;

/** A row between its add and its remove. */
interface Tracked {
  /** What the listeners were told last. */
  value: Entity;
  /** The server's row behind it; undefined while the row is only predicted. */
  source?: Row;
  /** Tick of the first state without the row. */
  goneAt?: number;
  /** Whether rows() has listed it. */
  listed?: boolean;
}

/** Tracks the rows of one kind for all of its listeners. */
export class Watch {
  private readonly listeners = new Set<Listener>();
  private readonly tracked = new Map<number, Tracked>();
  /** Calls that are due. They are made after the bookkeeping, so a callback may use the client freely. */
  private readonly calls: [Listener, unknown[]][] = [];
  private calling = false;
  /** State frames since the page last drew this kind. */
  private undrawn = Infinity;

  constructor(
    private readonly kind: string,
    private readonly ids: Ids,
  ) {}

  /** Adds a listener. A listener for add also hears of the rows that exist already. */
  listen(l: Listener): void {
    this.listeners.add(l);
    if (l.event !== 'add') return;
    for (const [id, t] of this.tracked) this.calls.push([l, [t.value, id]]);
    queueMicrotask(() => this.dispatch());
  }

  /** Removes a listener and returns how many are left. */
  unlisten(l: Listener): number {
    this.listeners.delete(l);
    return this.listeners.size;
  }

  /** Whether a row was added and not yet removed. */
  tracks(id: number): boolean {
    return this.tracked.has(id);
  }

  /** Whether a row has left the state and is still to be removed. */
  get leaving(): boolean {
    return [...this.tracked.values()].some((t) => t.goneAt !== undefined);
  }

  /** Takes the newest state. moment is the tick on screen. */
  advance(state: Snapshot, moment: number): void {
    const rows = this.rowsOf(state);
    const drawing = ++this.undrawn <= MAX_UNDRAWN;
    for (const [id, t] of this.tracked) {
      if (t.source && !rows.has(id)) t.goneAt ??= state.tick;
      if (t.goneAt === undefined) {
        if (!drawing && !rows.has(id)) this.untrack(id, t);
      } else if (!drawing || t.goneAt <= moment || t.goneAt > state.tick || rows.has(id)) {
        this.untrack(id, t); // the last two: the match went back in time, or a new row has the id
      }
    }
    for (const [id, source] of rows) {
      if (!this.tracked.has(id)) this.track(id, { value: entity(source, undefined, state.texts, id), source });
    }
    for (const [id, source] of rows) {
      const t = this.tracked.get(id)!;
      if (t.source === source) continue;
      const before = t.value;
      t.source = source;
      t.value = entity(source, undefined, state.texts, id);
      if (differs(before, t.value)) this.notify('change', t.value, before, id);
    }
  }

  /** Takes the rows that the page is about to draw at a moment. Those that are new here are predicted. */
  draw(rows: readonly Entity[], moment: number): void {
    this.undrawn = 0;
    const listed = new Map(rows.map((r) => [idOf(r), r]));
    for (const [id, t] of this.tracked) {
      if (listed.has(id)) t.listed = true;
      else if (!t.source || (t.goneAt !== undefined && (t.listed || t.goneAt <= moment))) this.untrack(id, t);
    }
    for (const [id, value] of listed) if (!this.tracked.has(id)) this.track(id, { value, listed: true });
  }

  /** Removes the rows that the newest state does not have, or all rows. */
  removeRows(all: boolean): void {
    for (const [id, t] of this.tracked) if (all || !t.source || t.goneAt !== undefined) this.untrack(id, t);
  }

  /** Makes the calls that are due. */
  dispatch(): void {
    if (this.calling) return;
    this.calling = true;
    for (const [l, args] of this.calls) { // which grows if a callback draws
      if (this.listeners.has(l)) guarded(() => l.callback(...(args as never[])));
    }
    this.calls.length = 0;
    this.calling = false;
  }

  /** The rows of this kind by id. If several channels have an id, the most private one counts. */
  private rowsOf(state: Snapshot): Map<number, Row> {
    const found = new Map<number, Row>();
    for (const [, rows] of [...state.channels].sort((a, b) => a[0] - b[0])) {
      for (const r of rows.values()) if (r.kind.name === this.kind) found.set(this.ids.toPage(this.kind, r.id), r);
    }
    return found;
  }

  private track(id: number, t: Tracked): void {
    this.tracked.set(id, t);
    this.notify('add', t.value, id);
  }

  private untrack(id: number, t: Tracked): void {
    this.tracked.delete(id);
    this.notify('remove', t.value, id);
  }

  private notify(event: Listener['event'], ...args: unknown[]): void {
    for (const l of this.listeners) if (l.event === event) this.calls.push([l, args]);
  }
}

/** Compares by field name, because a reload may change the field table. */
function differs(before: Entity, after: Entity): boolean {
  for (const field in after) if (before[field] !== after[field]) return true;
  return false;
}
