// The callbacks of live objects, and the order in which an update calls them.

import { guarded } from '../client/emitter.js';

// The sorts of events, besides the names of fields.
export const ADDED = 0;
export const REMOVED = 1;
export const REPLACED = 2;
export const CHANGED = 3;
export const GONE = 4;

export type Sort = number | string;
export type Callback = (a: never, b: never, c: never) => void;

/** One registration. It has no callback once it has ended. */
export interface Listener {
  callback: Callback | undefined;
}

/** The listeners of one object. */
export type Listeners = Map<Sort, Set<Listener>>;

type Call = readonly [listener: Listener, a?: unknown, b?: unknown, c?: unknown];

/** Collects the calls of an update, which are made once all objects have changed. */
export class Events {
  /** Whether the calls are being made. */
  raising = false;
  stopped = false;
  /** Removals, additions, other values, and changes. */
  private phases: Call[][] | undefined;
  private readonly due: Call[] = [];

  /** Only those who listen now are called. Whoever comes later starts from the new state. */
  add(listeners: Listeners | undefined, sort: Sort, a?: unknown, b?: unknown, c?: unknown): void {
    const all = listeners?.get(sort);
    if (!all) return;
    const phase = sort === REMOVED || sort === GONE ? 0 : sort === ADDED ? 1 : sort === CHANGED ? 3 : 2;
    const calls = (this.phases ??= [[], [], [], []])[phase]!;
    for (const listener of all) calls.push([listener, a, b, c]);
  }

  /** Makes the calls. Those of an update that a callback has caused follow the others. */
  raise(): void {
    if (!this.phases) return;
    for (const calls of this.phases) for (const each of calls) this.due.push(each);
    this.phases = undefined;
    if (this.raising) return;
    this.raising = true;
    for (const each of this.due) this.call(each);
    this.due.length = 0;
    this.raising = false;
  }

  call([{ callback }, a, b, c]: Call): void {
    if (callback && !this.stopped) guarded(() => callback(a as never, b as never, c as never));
  }
}
