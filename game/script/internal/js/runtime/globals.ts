// What game logic gets in place of the globals that no other machine could repeat. These replacements find mistakes;
// they are no sandbox.

import type { Runtime } from './runtime.ts';

/** What the compiled code of a game calls. */
export interface GameHost {
  /** Gets the default export. */
  take(exported: unknown): void;
  /** Precedes each assignment to a variable of the author's modules. */
  assign?(name: string): void;
  /** Is told of a position at which the author's code reads `Date.now`. */
  readsDate?(at: string): void;
  /** Returns the exports of a private file, or of one of other games, in a browser. */
  hidden?(file: { file: string; cause?: string }): object;
  /** Precedes each use of what a private file declares, in a build for tests. `problem` is for one in a prediction. */
  usesPrivate?(problem: string): void;
}

/** Runs that code. It returns the values of the author's modules' variables, and of those that they import. */
export type Wrapped = (host: GameHost, ...globals: unknown[]) => Promise<Record<'own' | 'theirs', () => unknown[]>>;

/**
 * The globals that game logic has as they are: those of the language and of the web whose results follow from their
 * arguments. It gets `replacements` for some others, and lacks the rest, also those that a later Node.js adds.
 */
export const allowed: ReadonlySet<string> = new Set(
  `globalThis global undefined NaN Infinity eval isFinite isNaN parseFloat parseInt decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape unescape Object Function Array Number Boolean String Symbol BigInt RegExp JSON
  Math Proxy Reflect Iterator Map Set WeakMap WeakSet DisposableStack AsyncDisposableStack Error AggregateError
  EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError ArrayBuffer DataView Atomics
  Int8Array Int16Array Int32Array BigInt64Array Uint8Array Uint8ClampedArray Uint16Array Uint32Array BigUint64Array
  Float16Array Float32Array Float64Array WebAssembly Buffer atob btoa structuredClone TextEncoder TextDecoder URL
  URLSearchParams URLPattern DOMException Event CustomEvent EventTarget AbortController AbortSignal Blob
  clearTimeout clearInterval clearImmediate`.split(/\s+/),
);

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

type Class = new (...parts: unknown[]) => object;

/**
 * Returns what takes the place of a built-in class, also as the `constructor` of its instances. It is a subclass if the
 * realm is `shared` with a page, whose own classes must not change.
 */
function standIn(real: Function, shared: boolean, traps: ProxyHandler<Class>): Class {
  let base = real as Class;
  if (shared) {
    base = class extends (real as Class) {
      static override [Symbol.hasInstance](value: unknown): boolean {
        // The browser makes instances of the real class, as in structuredClone.
        return Function.prototype[Symbol.hasInstance].call(this === proxy ? real : this, value);
      }
    };
    replace(base, 'name', real.name);
  }
  const proxy: Class = new Proxy(base, traps);
  replace(base.prototype, 'constructor', proxy);
  return proxy;
}

/** Sets a property that loops do not see. */
export function replace(owner: object, name: PropertyKey, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

/** Returns `Intl` with the clock `present`. Its formats of dates default to the language and the zone of a server. */
function intl(present: () => number, shared: boolean): object {
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(Intl.DateTimeFormat.prototype);
  const DateTimeFormat = standIn(Intl.DateTimeFormat, shared, {
    apply: (_target, _this, parts): object => new DateTimeFormat(...parts),
    construct(target, [locales = 'en-US', options], made) {
      const inUTC: unknown = Object.create(Object(options), { timeZone: { value: options?.timeZone ?? 'UTC' } });
      return Reflect.construct(target, [locales, inUTC], made);
    },
  });
  Object.defineProperty(DateTimeFormat.prototype, 'format', {
    configurable: true,
    get(this: object) {
      const bound = format.get!.call(this);
      return (date: number = present()) => bound(date);
    },
  });
  replace(DateTimeFormat.prototype, 'formatToParts', function (this: object, date: number = present()) {
    return formatToParts.value!.call(this, date);
  });
  return Object.create(Intl, { DateTimeFormat: { value: DateTimeFormat, writable: true, configurable: true } });
}

export interface Replacements {
  /** For `Math.random`. */
  readonly random: () => number;
  /** For `Date.now`. */
  readonly now: () => number;
  /** By name. */
  readonly globals: Record<string, unknown>;
}

/**
 * Returns the replacements. `running` returns nothing while the game is being loaded. It changes the prototypes of the
 * classes that it replaces, unless the realm is `shared`.
 */
export function replacements(
  running: () => Runtime | undefined,
  log: (...parts: unknown[]) => void,
  shared: boolean,
): Replacements {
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
    Date: standIn(Date, shared, {
      apply: (target) => (new target(present()) as Date).toUTCString(),
      construct: (target, parts, made) => Reflect.construct(target, parts.length > 0 ? parts : [present()], made),
      get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
    }),
    Temporal: temporal(present),
    Intl: intl(present, shared),
    performance: { now },
    // An async function has been compiled to a call of this.
    Promise: standIn(Promise, shared, {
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
