// Takes away from game logic what a standby node could not repeat. These guards find mistakes; they are no sandbox.

import { writeSync } from 'node:fs';
import process from 'node:process';
import { setImmediate } from 'node:timers';
import { format } from 'node:util';
import { forbidden, type GameHost, replacements, type Wrapped } from '../runtime/globals.ts';
import type { Runtime } from '../runtime/runtime.ts';

const world = globalThis as unknown as Record<string, unknown>;

function replace(owner: object, name: string, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

/** Replaces the globals. `running` returns nothing while the game is being loaded. */
export function guardGlobals(running: () => Runtime | undefined): void {
  const { random, now, globals } = replacements(running, (...parts) => {
    const tick = running()?.tick;
    if (tick) tick.log(format(...parts));
    else if (running()) writeSync(2, `${format(...parts)}\n`);
  });
  Math.random = random;
  Date.now = now;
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

const noChange = forbidden("a change to a module's Map or Set", 'keep it in the state');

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
    } else if (isFunction ? !isOwn(value) : base !== Object.prototype && base !== Array.prototype && base !== null) {
      continue;
    }
    for (const key of Reflect.ownKeys(value)) {
      if (!isFunction || key !== 'prototype') open.push(Object.getOwnPropertyDescriptor(value, key)!.value);
    }
    yield value;
  }
}

/**
 * Runs a game's code, and returns its default export. The author's variables are then read-only. What packages export
 * stays writable, also under a name of the author's, because much of it is scratch space. `own` is the author's code.
 */
export async function loadGuarded(run: Wrapped, own: string): Promise<unknown> {
  let exported: unknown;
  const host: GameHost = { take: (value) => void (exported = value) };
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
    if (!known.has(value)) known.set(value, own.includes(Function.prototype.toString.call(value)));
    return known.get(value)!;
  };
  const seen = new Set<unknown>([world, Math, JSON, Reflect, Intl, world.console, world.performance, world.crypto]);
  const members = (v: unknown): unknown[] => (Object(v) !== v || ArrayBuffer.isView(v) ? [] : Object.values(v!));
  Array.from(reach(variables.theirs().flatMap((value) => [value, ...members(value)]), seen, isOwn));
  for (const value of reach(variables.own(), seen, isOwn)) {
    if ((value instanceof Map || value instanceof Set) && Object.isExtensible(value)) {
      for (const name of ['set', 'add', 'delete', 'clear']) replace(value, name, noChange);
    }
    Object.freeze(value);
  }
  return exported;
}
