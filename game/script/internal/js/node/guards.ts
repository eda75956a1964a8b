// Takes away from game logic what a standby node could not repeat. These guards find mistakes; they are no sandbox.

import { writeSync } from 'node:fs';
import process from 'node:process';
import { setImmediate } from 'node:timers';
import { format } from 'node:util';
import { extension } from '../game/values.ts';
import { allowed, forbidden, type GameHost, replace, replacements, type Wrapped } from '../runtime/globals.ts';
import type { Runtime } from '../runtime/runtime.ts';

const world = globalThis as unknown as Record<string, unknown>;

/** Replaces the globals. `running` returns nothing while the game is being loaded. */
export function guardGlobals(running: () => Runtime | undefined): void {
  const log = (...parts: unknown[]): void => {
    const tick = running()?.tick;
    if (tick) tick.log(format(...parts));
    else if (running()) writeSync(2, `${format(...parts)}\n`);
  };
  const { random, now, globals } = replacements(running, log, false);
  Math.random = random;
  Date.now = now;
  for (const name of Object.getOwnPropertyNames(world)) {
    if (!allowed.has(name)) {
      delete world[name]; // unread, because Node.js would load it
    } else if (Object.getOwnPropertyDescriptor(world, name)!.get) {
      replace(world, name, world[name]); // freezing does not stop an accessor
    }
  }
  // Node.js cuts small buffers from a pool, and does not clear others. Both would have the bytes of other matches.
  Object.defineProperty(Buffer, 'poolSize', { value: 0, writable: false });
  for (const name of ['allocUnsafe', 'allocUnsafeSlow']) replace(Buffer, name, (size: number) => Buffer.alloc(size));
  Object.defineProperty(Event.prototype, 'timeStamp', { value: 0 });
  replace(AbortSignal, 'timeout', forbidden('AbortSignal.timeout', 'use t.after'));
  for (const [name, value] of Object.entries(globals)) replace(world, name, value);
  // Without another thread, loading takes the same turns in every engine.
  const wasm = world['WebAssembly'] as Record<'Module' | 'Instance', new (...parts: unknown[]) => object>;
  replace(wasm, 'compile', async (bytes: unknown) => new wasm.Module(bytes));
  replace(wasm, 'instantiate', async (source: unknown, imports: unknown) => {
    if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
    const module = new wasm.Module(source);
    return { module, instance: new wasm.Instance(module, imports) };
  });
}

const noChange = forbidden("a change to a module's Map, Set or Date", 'keep it in the state');

const readsMembers = /^(get|has|keys|values|entries|forEach|union|intersection|(symmetricD|d)ifference|is[A-Z].*)$/;

/** Freezing does not protect what these classes keep. These are their methods not known to only read. */
const writers = new Map<unknown, string[]>([
  writersOf(Map.prototype, readsMembers),
  writersOf(Set.prototype, readsMembers),
  writersOf(Date.prototype, /^(get|to|valueOf)/),
]);

function writersOf(prototype: object, reads: RegExp): [object, string[]] {
  const methods = Object.entries(Object.getOwnPropertyDescriptors(prototype)).filter(([, { value }]) => value);
  return [prototype, methods.map(([name]) => name).filter((name) => name !== 'constructor' && !reads.test(name))];
}

function freeze(value: object): void {
  if (Object.isExtensible(value)) {
    for (const [prototype, names] of writers) {
      if (!Object.prototype.isPrototypeOf.call(prototype, value)) continue;
      for (const name of names) replace(value, name, noChange);
    }
  }
  Object.freeze(value);
}

/** The other prototypes whose instances count as plain data. */
const plain = new Set<unknown>([null, Object.prototype, Array.prototype, Date.prototype, RegExp.prototype]);

/**
 * Yields plain data, and the author's functions, classes and instances. A package may need to write to an instance of
 * its class, or of a class that extends it. Prototypes are left out, or no instance could override a method.
 */
function* reach(open: unknown[], seen: Set<unknown>, isOwn: (value: unknown) => boolean): Generator<object> {
  while (open.length > 0) {
    const value = open.pop() as object;
    if (Object(value) !== value || seen.has(value)) continue;
    seen.add(value);
    const isFunction = typeof value === 'function';
    let base = Object.getPrototypeOf(value) as object | null;
    for (; base && Object.hasOwn(base, 'constructor') && isOwn(base.constructor); base = Object.getPrototypeOf(base)) {
      open.push(base.constructor);
    }
    if (base === Map.prototype || base === Set.prototype) {
      for (const entry of (base as Set<unknown>).entries.call(value)) open.push(...entry);
    } else if (isFunction ? !isOwn(value) : !plain.has(base)) {
      continue;
    }
    for (const key of Reflect.ownKeys(value)) {
      if (!isFunction || key !== 'prototype') open.push(Object.getOwnPropertyDescriptor(value, key)!.value);
    }
    yield value;
  }
}

/** What a game's code has left behind. */
export interface Loaded {
  /** The default export. */
  exported: unknown;
  /** See GameHost.readsDate. */
  readsDate?: string;
  /** The regular expressions of the author's modules that continue at their `lastIndex`, and so cannot be frozen. */
  readonly searches: RegExp[];
}

/**
 * Runs a game's code. The globals and the author's variables are then read-only. What packages export stays writable,
 * also under a name of the author's, because much of it is scratch space. `own` is the author's code.
 */
export async function loadGuarded(run: Wrapped, own: string, predicting: () => boolean): Promise<Loaded> {
  const game: Loaded = { exported: undefined, searches: [] };
  const host: GameHost = {
    take: (value) => void (game.exported = value),
    readsDate: (at) => void (game.readsDate = at),
    usesPrivate(problem) {
      if (predicting()) throw new TypeError(problem);
    },
  };
  const variables = await new Promise<Awaited<ReturnType<Wrapped>>>((done, fail) => {
    process.on('unhandledRejection', fail).on('beforeExit', () => fail(new Error('a module awaits what never comes')));
    run(host).then((loaded) => setImmediate(done, loaded), fail); // what the modules have not awaited ends first
  });
  host.assign = (name) => {
    throw new TypeError(`Cannot assign to the read-only variable '${name}'`);
  };
  const known = new Map<unknown, boolean>();
  const isOwn = (value: unknown): boolean => {
    if (typeof value !== 'function') return false;
    if (Object.hasOwn(value, extension)) return true;
    if (!known.has(value)) known.set(value, own.includes(Function.prototype.toString.call(value)));
    return known.get(value)!;
  };
  const namespaces = [world, Math, JSON, Reflect, Intl, world.console, world.performance, world.crypto];
  const seen = new Set<unknown>(namespaces);
  const members = (v: unknown): unknown[] => (Object(v) !== v || ArrayBuffer.isView(v) ? [] : Object.values(v!));
  Array.from(reach(variables.theirs().flatMap((value) => [value, ...members(value)]), seen, isOwn));
  for (const value of reach(variables.own(), seen, isOwn)) {
    if (!(value instanceof RegExp)) freeze(value);
    else if ((value.global || value.sticky) && !Object.isFrozen(value)) game.searches.push(value);
  }
  for (const namespace of namespaces) Object.freeze(namespace);
  return game;
}
