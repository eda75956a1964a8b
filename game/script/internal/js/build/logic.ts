// Compiles a game's logic to the body of a function; see Wrapped in runtime/globals.ts.

import { Script } from 'node:vm';
import { type BuildOptions, type Plugin, transform } from 'esbuild';
import { keepClosuresYoung } from './closures.ts';
import { configure, type Output, splice } from './output.ts';
import { checkRefusals, variablesOf } from './probes.ts';

/** What game logic lacks, and the empty objects that packages find in its place. */
const absent = { 'process.env': 'overtimeEnvironment', 'import.meta': 'overtimeMeta' };

/** Stands for `Date` where the code reads `Date.now`, so that those places can be found. */
const date = 'overtimeDate';

export const logicOptions = (entry: string, ...plugins: Plugin[]): BuildOptions =>
  configure(
    `import { refuse } from 'overtime/game'; import * as game from ${JSON.stringify(entry)};
    overtimeHost.take(game.default, refuse);`,
    {
      platform: 'browser', target: 'es2022', keepNames: true, plugins,
      define: { ...absent, 'process.env.NODE_ENV': '"production"', 'Date.now': `${date}.now` },
    },
  );

function parses(lines: string[]): boolean {
  try {
    return Boolean(new Script(`async () => {${lines.join('\n')}\n}`));
  } catch {
    return false;
  }
}

export async function wrap(out: Output): Promise<{ code: string; map: string }> {
  for (const [name, marker] of Object.entries(absent)) {
    const at = out.find(marker).at(-1)?.at;
    if (at) throw new Error(`${at}: ${name} is not for game logic: use settings, or call a service in server.ts`);
  }
  const [variables] = await Promise.all([variablesOf(out), checkRefusals(out)]);
  const own = variables.filter(({ line }) => out.site(line));
  const theirs = variables.filter(({ line }) => !out.site(line));

  // A variable that may change is declared under another name, and is reached through accessors that ask the host.
  const [lines, define, accessors] = [[...out.lines], {} as Record<string, string>, new Set<string>()];
  for (const { name, line, column } of own.filter((v) => v.assigned)) {
    const as = (text: string): string => splice(lines[line]!, column, name.length, text);
    const keyed = as(`${name}: ${name}$own`); // if it is the shorthand of a pattern
    lines[line] = !keyed.endsWith('var ', column) && parses(lines.with(line, keyed)) ? keyed : as(`${name}$own`);
    define[name] = `overtimeOwn.${name}`;
    accessors.add(`get ${name}() { return ${name}$own }`);
    accessors.add(`set ${name}($) { overtimeHost.assign?.('${name}'); ${name}$own = $ }`);
  }
  const values = theirs.map(({ name, line }) => (lines[line]!.includes(' = __commonJS(') ? `${name}()` : name));
  const readsDate = out.find(date).at(-1)?.at;
  const prologue = [
    `const ${Object.values(absent).map((name) => `${name} = {}`)}, overtimeOwn = { ${[...accessors]} };`,
    `const ${date} = globalThis.Date;`,
    readsDate ? `overtimeHost.readsDate?.(${JSON.stringify(readsDate)});` : '',
  ].join(' ');
  // Once the modules have loaded, keepNames would only slow down each closure that a handler makes.
  const body = `'use strict'; return (async () => { ${prologue} ${lines.join('\n')}
    var __name = (f) => f;
    return { own: () => [${own.map(({ name }) => name)}], theirs: () => [${values}] }; })();
    //# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(out.map)).toString('base64')}`;
  // An async function becomes a call of Promise, which in a handler throws at the author's line.
  const { code, map } = await transform(body, {
    define, supported: { 'async-await': false }, charset: 'utf8', sourcemap: 'external', sourcesContent: false,
  });
  const positions = { ...JSON.parse(map), sources: out.map.sources };
  const young = keepClosuresYoung(code, positions.mappings);
  return { code: young.code, map: JSON.stringify({ ...positions, mappings: young.mappings }) };
}
