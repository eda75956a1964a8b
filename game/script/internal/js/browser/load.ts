// Loads the part of a game that prediction runs. The game shares its realm with the page, whose globals stay as they
// are: its code is in a function, whose parameters hide them.

import type { Game, Rules } from '../game/rules.ts';
import { allowed, replacements, type Wrapped } from '../runtime/globals.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { type Hidden, isPrivate, need, PrivateError, privateModule } from './private.ts';

/** All matches of a page share the game's modules, as on a server. This has the runtime of the one that runs. */
export const current: { runtime?: Runtime } = {};

/** Returns the names that the game's code finds in place of the page's. */
export function scope(): Record<string, unknown> {
  const running = (): Runtime | undefined => current.runtime;
  // Each tick is predicted many times, so it logs nothing.
  const { random, globals } = replacements(running, () => {}, true);
  const math: unknown = Object.create(Object.prototype, {
    ...Object.getOwnPropertyDescriptors(Math),
    random: { value: random, writable: true },
  });
  // A package that looks for a page finds none on the server either.
  const ofPages = 'window self document navigator location localStorage sessionStorage indexedDB'.split(' ');
  const noPage = Object.fromEntries(ofPages.map((name) => [name, undefined]));
  const own: Record<string, unknown> = { ...globals, ...noPage, Math: math };
  own.global = own.globalThis = new Proxy(own, {
    get: (_, name) => Reflect.get(!Object.hasOwn(own, name) && allowed.has(name as string) ? globalThis : own, name),
  });
  return { ...own };
}

/** Returns a handler that ends where it first needs the server. What it would do there is secret. */
function publicPart<A extends unknown[]>(run: (...all: A) => unknown): (...all: A) => never {
  return (...all) => {
    try {
      return run(...all) as never;
    } catch (thrown) {
      if (!(thrown instanceof PrivateError)) throw thrown;
      return undefined as never;
    }
  };
}

/** Returns the game with a name. Others in its list may be private. */
export function choose(exported: Game<unknown> | Game<unknown>[], name: string): Game<unknown> {
  if (!Array.isArray(exported)) return exported;
  const hidden = (game: Game<unknown>): boolean => isPrivate(game) || isPrivate(game.rules.def);
  const game = exported.find((g) => !hidden(g) && g.rules.def.name === name) ?? exported.find(hidden);
  if (!game) throw new TypeError(`game.ts has no game ${name}`);
  return game;
}

/** Runs the code of the games, and returns the default export of game.ts. */
export async function exportOf(wrapped: Wrapped): Promise<Game<unknown> | Game<unknown>[]> {
  let loaded = false;
  let exported: unknown;
  const hidden = (file: Hidden): object => privateModule(file, () => loaded);
  await wrapped({ take: (value) => void (exported = value), hidden }, ...Object.values(scope()));
  loaded = true;
  need(exported);
  return exported as Game<unknown>;
}

/** The only rules that the script for prediction has. */
export const predictedRules = [
  'def', 'settings', 'start', 'input', 'step', 'messages', 'result', 'inputDelay',
] as const;

/** Runs that code, and returns one of the games with only the rules that prediction needs. */
export async function load(wrapped: Wrapped, name: string): Promise<Game<unknown>> {
  const game = choose(await exportOf(wrapped), name);
  need(game);
  const kept: Pick<Rules<unknown>, (typeof predictedRules)[number]> = game.rules;
  const { def, settings, start, input, step, messages, result, inputDelay } = kept;
  for (const needed of [def, step, input]) need(needed);
  need(input?.run);
  const rules: Rules<unknown> = {
    def: { ...def, worlds: undefined, worldLine: undefined, quickplaySettings: undefined }, // they need other rules
    settings: settings && { ...settings, run: publicPart(settings.run!) },
    start: start && publicPart(start),
    input,
    step,
    messages: isPrivate(messages) ? [] : messages?.filter((type) => !isPrivate(type)),
    result: isPrivate(result) ? undefined : result,
    inputDelay,
  };
  return { ...game, rules };
}
