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

/** Returns the variables that the packages of a bundle declare. esbuild starts each file with its path. */
function packageVariables(bundle: string): Set<string> {
  const names = new Set<string>();
  for (const [i, file] of bundle.split('\n// ').entries()) {
    if (i > 0 && !file.slice(0, file.indexOf('\n')).includes('node_modules/')) continue;
    for (const [, name] of file.matchAll(/^(?:var|function\*?) ([\w$]+)/gm)) names.add(name!);
  }
  return names;
}

const noChange = forbidden("a change to a module's Map or Set", 'keep it in the state');

/** Freezes plain data. An instance of a class may be a package's, which needs to write to it. */
function freeze(root: unknown, seen: Set<unknown>): void {
  for (const open = [root]; open.length > 0; ) {
    const value = open.pop();
    if (typeof value !== 'object' || value === null || seen.has(value)) continue;
    seen.add(value);
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Map.prototype || prototype === Set.prototype) {
      for (const entry of (value as Map<unknown, unknown>).entries()) open.push(...entry);
      if (!Object.isExtensible(value)) continue;
      for (const name of ['set', 'add', 'delete', 'clear']) replace(value, name, noChange);
    } else if (prototype === Object.prototype || prototype === Array.prototype || prototype === null) {
      for (const property of Object.values(Object.getOwnPropertyDescriptors(value))) open.push(property.value);
      Object.freeze(value);
    }
  }
}

/**
 * Runs a bundle, whose variables become properties of the global object, and makes the author's read-only. Those of
 * packages stay writable, because many are scratch space.
 */
export function loadGuarded(bundle: string, run: () => void): void {
  const before = new Set(Object.getOwnPropertyNames(world));
  run();
  const theirs = packageVariables(bundle);
  const seen = new Set<unknown>([world, Math, JSON, Reflect, Intl, world.console, world.performance, world.crypto]);
  for (const name of Object.getOwnPropertyNames(world)) {
    // A variable that a script declares cannot be deleted, unlike a property that it assigns.
    if (before.has(name) || theirs.has(name) || Object.getOwnPropertyDescriptor(world, name)?.configurable) continue;
    freeze(world[name], seen);
    Object.defineProperty(world, name, { writable: false });
  }
}
