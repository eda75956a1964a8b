// What the running handler has been given. Games do not import this module.

import type { Tick } from './tick.ts';
import type { Shape } from './types.ts';

/** @internal */
export interface Scope {
  /** Of the state. */
  readonly root: Shape;
  readonly state: unknown;
  readonly tick: Tick | undefined;
  /** Is told of each value that a new struct gets for a field that it was not given. */
  readonly saves?: { defaulted(shape: Shape, value: unknown): void } | undefined;
}

/** There is none outside a handler. @internal */
export let scope: Scope | undefined;

/** Runs a function in a scope. An engine has another copy of this module, and so gets it from the game. @internal */
export function within<T>(inner: Scope, run: () => T): T {
  const outer = scope;
  scope = inner;
  try {
    return run();
  } finally {
    scope = outer;
  }
}
