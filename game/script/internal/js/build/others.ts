// Finds what a list of games has only for those that a browser does not predict.

import { runInThisContext } from 'node:vm';
import { choose, exportOf, scope } from '../browser/load.ts';
import { isPrivate } from '../browser/private.ts';
import type { Game } from '../game/rules.ts';
import { Source } from '../node/source.ts';
import { closureOf, type Import, importsOf } from './browser.ts';
import { wrap } from './logic.ts';
import type { Output } from './output.ts';

/**
 * Returns the imports of the modules that declare other games than the one with a name. It spares those that the module
 * of that game imports, and those that import it. If the games do not load, it leaves the report to `forBrowsers`.
 */
export async function importsOfOthers(out: Output, name: string): Promise<Import[]> {
  if (out.files.length < 2) return [];
  const { code, map } = await wrap(out);
  const filename = 'logic.js';
  const text = `(function (overtimeHost, ${Object.keys(scope())}) {\n${code}\n})`;
  const games = await exportOf(runInThisContext(text, { filename, lineOffset: -1 })).catch(() => undefined);
  if (!Array.isArray(games)) return [];
  const source = new Source(filename, () => map);
  const moduleOf = (game: Game<unknown>) => (isPrivate(game) ? undefined : source.positions(game.site).at(-1)?.file);
  const own = moduleOf(choose(games, name));
  if (own === undefined) return [];
  const imports = importsOf(out);
  const needed = closureOf(own, imports);
  const others = games.map(moduleOf).filter((file) => file && !needed.has(file) && !closureOf(file, imports).has(own));
  return imports.filter(({ to }) => others.includes(to));
}
