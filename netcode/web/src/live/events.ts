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

/** One registration. It has no callback once it has ended. An object has few, so they are kept in one list. */
export interface Listener {
  readonly sort: Sort;
  callback: Callback | undefined;
}

type Call = readonly [listener: Listener, a?: unknown, b?: unknown, c?: unknown];

/** Collects the calls of an update, which are made once all objects have changed. */
export class Events {
  /** Whether the calls are being made. */
  raising = false;
  stopped = false;
  /** Removals, additions, other values, and changes. */
  private phases: Call[][] | undefined;

  /** Only those who listen now are called. Whoever comes later starts from the new state. */
  add(listener: Listener, a: unknown, b: unknown, c: unknown): void {
    const { sort } = listener;
    const phase = typeof sort === 'string' || sort === REPLACED ? 2 : sort === CHANGED ? 3 : sort === ADDED ? 1 : 0;
    (this.phases ??= [[], [], [], []])[phase]!.push([listener, a, b, c]);
  }

  /** Makes the calls. Those of an update that a callback has caused follow the others. */
  raise(): void {
    if (this.raising) return;
    this.raising = true;
    while (this.phases) {
      const { phases } = this;
      this.phases = undefined;
      for (const calls of phases) for (const each of calls) this.call(each);
    }
    this.raising = false;
  }

  call(call: Call): void {
    const { callback } = call[0];
    if (callback && !this.stopped) guarded(() => callback(call[1] as never, call[2] as never, call[3] as never));
  }
}
