// What game logic gets in place of the globals that no other machine could repeat. These replacements find mistakes;
// they are no sandbox.

import type { Runtime } from './runtime.ts';

/** What the compiled code of a game calls. */
export interface GameHost {
  /** Gets the default export. */
  take(exported: unknown): void;
  /** Precedes each assignment to a variable of the author's modules. */
  assign?(name: string): void;
  /** Returns the exports of a private file, or of one of other games, in a browser. */
  hidden?(file: string, ofGames: boolean): object;
}

/** Runs that code. It returns the values of the author's modules' variables, and of those that they import. */
export type Wrapped = (host: GameHost, ...globals: unknown[]) => Promise<Record<'own' | 'theirs', () => unknown[]>>;

/** Returns a function that throws. */
export function forbidden(name: string, advice: string): () => never {
  return function () {
    throw new TypeError(`${name} is not for game logic: ${advice}`);
  };
}

type Zoned = Record<'toPlainDateTime' | 'toPlainDate' | 'toPlainTime', () => object>;
type Instants = { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Zoned } };

/** Returns `Temporal` with the clock `present`, in milliseconds, and in UTC. Some browsers have no `Temporal`. */
function temporal(present: () => number): object | undefined {
  const real = (globalThis as { Temporal?: { Instant: Instants } }).Temporal;
  if (!real) return undefined;
  const instant = (): ReturnType<Instants['fromEpochMilliseconds']> => real.Instant.fromEpochMilliseconds(present());
  const zoned = (zone: unknown = 'UTC'): Zoned => instant().toZonedDateTimeISO(zone);
  const Now = {
    instant,
    timeZoneId: () => 'UTC',
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone?: unknown) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => zoned(zone).toPlainTime(),
  };
  return Object.create(real, { Now: { value: Now } }) as object;
}

export interface Replacements {
  /** For `Math.random`. */
  readonly random: () => number;
  /** For `Date.now`. */
  readonly now: () => number;
  /** By name. */
  readonly globals: Record<string, unknown>;
}

/** Returns the replacements, and changes nothing. `running` returns nothing while the game is being loaded. */
export function replacements(running: () => Runtime | undefined, log: (...parts: unknown[]) => void): Replacements {
  let seed = 1; // some packages draw numbers while they load
  const random = (): number => running()?.rand.float() ?? (seed = (seed * 48271) % 0x7fffffff) / 0x7fffffff;
  const now = (): number => running()?.tick?.milliseconds() ?? 0;
  const noDate = forbidden('the present date', 'use t.n, or t.now with def.clock');
  const present = (): number => (running() ? noDate() : 0);
  const noRegistry = forbidden('FinalizationRegistry', 'keep it in the state');
  const noPromise = forbidden('async code', 'start a timer with t.after, or call a service');
  const noRandom = forbidden('crypto', 'use t.rand or t.newID');
  const quiet = Object.fromEntries(Object.keys(console).map((name) => [name, () => {}]));
  const globals: Record<string, unknown> = {
    Date: new Proxy(Date, {
      apply: (target) => new target(present()).toUTCString(),
      construct: (target, parts, made) => Reflect.construct(target, parts.length > 0 ? parts : [present()], made),
      get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
    }),
    Temporal: temporal(present),
    performance: { now },
    // An async function has been compiled to a call of this.
    Promise: new Proxy(Promise, {
      construct: (target, parts, made) => (running() ? noPromise() : Reflect.construct(target, parts, made)),
    }),
    // The glue of WebAssembly makes these while it loads. They never call back.
    FinalizationRegistry: function () {
      return running() ? noRegistry() : { register() {}, unregister: () => false };
    },
    crypto: { getRandomValues: noRandom, randomUUID: noRandom },
    process: undefined,
    console: { ...quiet, log, info: log, debug: log, warn: log, error: log, trace: log, dir: log },
  };
  const advice = {
    'use t.after': ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'],
    'call a service': ['fetch', 'WebSocket', 'Request', 'Response', 'Headers', 'FormData', 'MessageEvent'],
    'keep it in the state': ['WeakRef', 'SharedArrayBuffer'],
  };
  for (const [instead, names] of Object.entries(advice)) {
    for (const name of names) globals[name] = forbidden(name, instead);
  }
  return { random, now, globals };
}
