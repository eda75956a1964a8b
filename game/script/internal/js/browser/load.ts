// Loads the part of a game that prediction runs. The game shares its realm with the page, whose globals stay as they
// are: package bundle puts the game's code into a function, whose parameters hide them.

import type { Game, Rules } from '../game/rules.ts';
import { replacements } from '../runtime/globals.ts';
import type { Runtime } from '../runtime/runtime.ts';
import { isPrivate, PrivateError, privateModule } from './private.ts';

/** That function. It takes the values of `scope`, and sets `module.exports`. */
export type Wrapped = (scope: Record<string, unknown>) => void;

/** Returns the names that the game's code finds in place of the page's. */
export function scope(running: () => Runtime | undefined, loaded: () => boolean): Record<string, unknown> {
  const { random, globals } = replacements(running, () => {}); // each tick is predicted many times, so it logs nothing
  const math: unknown = Object.create(Object.prototype, {
    ...Object.getOwnPropertyDescriptors(Math),
    random: { value: random, writable: true },
  });
  // A package that looks for a page finds none on the server either.
  const noPage = { window: undefined, self: undefined, document: undefined };
  const own: Record<string, unknown> = { ...globals, ...noPage, Math: math };
  own.global = own.globalThis = new Proxy(own, {
    get: (_, name) => Reflect.get(Object.hasOwn(own, name) ? own : globalThis, name),
  });
  return { ...own, module: {}, require: (file: string) => privateModule(file, loaded) };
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

/** Runs the game's code, and returns it with only the rules that prediction needs. */
export function load(wrapped: Wrapped, running: () => Runtime | undefined): Game<unknown> {
  let loaded = false;
  const names = scope(running, () => loaded);
  wrapped(names);
  loaded = true;
  const game = (names.module as { exports: { default: Game<unknown> } }).exports.default;
  const { def, settings, start, input, step, messages, result, inputDelay } = game.rules;
  for (const needed of [def, step, input?.run]) if (isPrivate(needed)) (needed as () => void)(); // it throws
  const rules: Rules<unknown> = {
    def,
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
