// Takes away from game logic what a standby node could not repeat. These guards find mistakes; they are no sandbox.

import { writeSync } from 'node:fs';
import { format } from 'node:util';
import { forbidden, replacements } from '../runtime/globals.ts';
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
}

/**
 * Returns the author's code in a bundle, and the variables of its packages. esbuild starts each file with an empty line
 * and its path. The annotations that it keeps follow no empty line.
 */
function divide(bundle: string): [own: string, theirs: Set<string>] {
  const own: string[] = [];
  const theirs = new Set<string>();
  for (const [i, file] of bundle.split('\n\n// ').entries()) {
    if (i > 0 && !file.slice(0, file.indexOf('\n')).includes('node_modules/')) own.push(file);
    else for (const [, name] of file.matchAll(/^(?:var|function\*?) ([\w$]+)/gm)) theirs.add(name!);
  }
  return [own.join('\n\n// '), theirs];
}

const noChange = forbidden("a change to a module's Map or Set", 'keep it in the state');

/**
 * Freezes plain data, and the author's functions, classes and instances. A package may need to write to an instance of
 * its class, or of a class that extends it. Prototypes stay as they are, or no instance could override a method.
 */
function freeze(root: unknown, seen: Set<unknown>, isOwn: (value: unknown) => boolean): void {
  for (const open = [root]; open.length > 0; ) {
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
      if (!Object.isExtensible(value)) continue;
      for (const name of ['set', 'add', 'delete', 'clear']) replace(value, name, noChange);
    } else if (isFunction ? !isOwn(value) : base !== Object.prototype && base !== Array.prototype && base !== null) {
      continue;
    }
    for (const key of Reflect.ownKeys(value)) {
      if (!isFunction || key !== 'prototype') open.push(Object.getOwnPropertyDescriptor(value, key)!.value);
    }
    Object.freeze(value);
  }
}

/**
 * Runs a bundle, whose variables become properties of the global object, and makes the author's read-only. Those of
 * packages stay writable, because many are scratch space.
 */
export function loadGuarded(bundle: string, run: () => void): void {
  const before = new Set(Object.getOwnPropertyNames(world));
  run();
  const [own, theirs] = divide(bundle);
  const known = new Map<unknown, boolean>();
  const isOwn = (value: unknown): boolean => {
    if (typeof value !== 'function') return false;
    if (!known.has(value)) known.set(value, own.includes(Function.prototype.toString.call(value)));
    return known.get(value)!;
  };
  const seen = new Set<unknown>([world, Math, JSON, Reflect, Intl, world.console, world.performance, world.crypto]);
  for (const name of Object.getOwnPropertyNames(world)) {
    // A variable that a script declares cannot be deleted, unlike a property that it assigns.
    if (before.has(name) || theirs.has(name) || Object.getOwnPropertyDescriptor(world, name)?.configurable) continue;
    freeze(world[name], seen, isOwn);
    Object.defineProperty(world, name, { writable: false });
  }
}
