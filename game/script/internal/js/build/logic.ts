// Compiles a game's logic to the body of a function; see Wrapped in runtime/globals.ts.

import { type BuildOptions, type Plugin, transform } from 'esbuild';
import { isVendored } from '../runtime/vendored.ts';
import { keepClosuresYoung } from './closures.ts';
import { Edit } from './edit.ts';
import { keepFieldsApart } from './fields.ts';
import { keepFunctionsFast } from './names.ts';
import { configure, type Output } from './output.ts';
import { checkRefusals } from './refusals.ts';
import { isCallOf, isName, keyOf, targetsOf, variablesOf } from './syntax.ts';

/** What game logic lacks, and the empty objects that packages find in its place. */
const absent = { 'process.env': 'overtimeEnvironment', 'import.meta': 'overtimeMeta' };

export const logicOptions = (entry: string, ...plugins: Plugin[]): BuildOptions =>
  configure(
    `import { refuse } from 'overtime/game'; import * as game from ${JSON.stringify(entry)};
    overtimeHost.take(game.default, refuse);`,
    {
      platform: 'browser', target: 'es2022', keepNames: true, plugins,
      define: { ...absent, 'process.env.NODE_ENV': '"production"' },
    },
  );

/** Has each assignment to one of some variables ask the host first. */
function guardAssignments(out: Output, edit: Edit, names: Set<string>): void {
  for (const node of out.own.keys()) {
    const target = targetsOf(node).filter((to) => to.type === 'Identifier').find(({ name }) => names.has(name));
    if (!target) continue;
    const { start, end } = 'right' in node ? node.right : node; // ??= and the like may assign nothing
    edit.prependRight(start, `(overtimeHost.assign?.('${target.name}'), `).appendLeft(end, ')');
  }
}

export async function wrap(out: Output, more?: (edit: Edit) => void): Promise<{ code: string; map: string }> {
  for (const [name, marker] of Object.entries(absent)) {
    const [use] = out.find((node) => isName(node, marker));
    if (!use) continue;
    throw new Error(`${out.at(use)}: ${name} is not for game logic: use settings, or call a service in server.ts`);
  }
  checkRefusals(out);
  const variables = variablesOf(out.tree);
  const mentioned = new Set(out.find((node) => node.type === 'Identifier').map(({ name }) => name));
  const guarded = variables.filter(({ id }) => out.own.has(id) && !isVendored(out.position(id)!.file));
  const own = new Set(guarded.map(({ id }) => id.name));
  const theirs = variables
    .filter(({ id }) => mentioned.has(id.name) && !own.has(id.name))
    .map(({ id, init }) => (isCallOf(init, '__commonJS') ? `${id.name}()` : id.name));
  const [now] = out.find((n) => n.type === 'MemberExpression' && isName(n.object, 'Date') && keyOf(n) === 'now');

  const edit = new Edit(out);
  keepFieldsApart(out, edit);
  keepFunctionsFast(out, edit);
  more?.(edit);
  guardAssignments(out, edit, own);
  keepClosuresYoung(edit, out.closures);
  if (now) edit.prepend(`overtimeHost.readsDate?.(${JSON.stringify(out.at(now))}); `);
  edit.prepend(`'use strict'; return (async () => { const ${Object.values(absent).map((name) => `${name} = {}`)}; `);
  const positions = Buffer.from(JSON.stringify(edit.sourceMap())).toString('base64');
  // Once the modules have loaded, keepNames would only slow down each closure that a handler makes.
  const body = `${edit}
    var __name = (f) => f;
    return { own: () => [${[...own]}], theirs: () => [${theirs}] }; })();
    //# sourceMappingURL=data:application/json;base64,${positions}`;
  // An async function becomes a call of Promise, which in a handler throws at the author's line.
  const { code, map } = await transform(body, {
    supported: { 'async-await': false }, charset: 'utf8', sourcemap: 'external', sourcesContent: false,
  });
  return { code, map: JSON.stringify({ ...JSON.parse(map), sources: out.map.sources }) };
}
