// Compiles the scripts with which a browser predicts a game, and runs its local matches.

import { resolve } from 'node:path';
import { runInThisContext } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import { load, scope } from '../browser/load.ts';
import { loadWhole } from '../browser/local.ts';
import { PrivateError } from '../browser/private.ts';
import type { Game } from '../game/rules.ts';
import { evaluate } from '../runtime/codec.ts';
import { Program } from '../runtime/declare.ts';
import type { Wrapped } from '../runtime/globals.ts';
import { wrap } from './logic.ts';
import { configure, fileOf, type Output } from './output.ts';

/** The module `from` imports `written`, which is the file `to`. */
export interface Import {
  readonly from: string;
  readonly written: string;
  readonly to: string;
  /** Of one that is hidden; see Hidden. */
  readonly cause?: string;
}

export const importsOf = ({ inputs }: Output): Import[] =>
  Object.entries(inputs).flatMap(([from, { imports }]) =>
    imports.map(({ path, original = path }) => ({ from, written: fileOf(original), to: fileOf(path) })),
  );

/** Returns a file with all that it imports, directly or not. */
export function closureOf(file: string, imports: Import[]): Set<string> {
  const files = new Set([file]);
  for (const next of files) for (const { from, to } of imports) if (from === next) files.add(to);
  return files;
}

/** Replaces imports by placeholders. The files that they name are not read. */
export const hide = (hidden: Import[]): Plugin => ({
  name: 'private',
  setup({ onResolve, onLoad }) {
    const [namespace, home] = ['private', 'node_modules/']; // so that a placeholder is no file of the author's
    onResolve({ filter: /./ }, ({ path, importer }) => {
      const found = hidden.find(({ from, written }) => written === fileOf(path) && resolve(from) === importer);
      return found && { path: home + found.to, namespace, pluginData: found };
    });
    onLoad({ filter: /./, namespace }, ({ pluginData: { to, cause } }) => ({
      contents: `module.exports = overtimeHost.hidden(${JSON.stringify({ file: `./${to}`, cause })});`,
    }));
  },
});

const advice =
  'A browser loads the game to predict it, and needs its def, its state, input and step: keep those in files that ' +
  'players get, under other names. Elsewhere, use such an import inside a handler, or as one.';

/** A page may not compile code, so this loads a game as a browser will, and compiles its codecs. It returns sources. */
async function precompile(out: Output, loader: (wrapped: Wrapped) => Promise<Game<unknown>>) {
  const wrapped = `function (overtimeHost, ${Object.keys(scope())}) {\n${(await wrap(out)).code}\n}`;
  let codecs = '';
  try {
    const game = await loader(runInThisContext(`(${wrapped})`));
    const declaration = new Program(game, (body) => evaluate((codecs = body))).describe(() => undefined);
    return { wrapped, codecs: `(misfit, hooks) => {\n${codecs}\n}`, declaration };
  } catch (cause) {
    throw new Error(cause instanceof PrivateError ? `${cause.message}. ${advice}` : String(cause), { cause });
  }
}

async function minified(entry: string): Promise<string> {
  const options = { target: 'es2022', minifySyntax: true, minifyWhitespace: true, sourcemap: false };
  return (await build(configure(entry, options))).outputFiles![0]!.text;
}

export async function forBrowsers(out: Output, name: string): Promise<string> {
  const { wrapped, codecs } = await precompile(out, (code) => load(code, name));
  return minified(`import { connect } from 'overtime/browser/engine.ts';
    import { load } from 'overtime/browser/load.ts';
    const game = await load(${wrapped}, ${JSON.stringify(name)});
    export default (exports) => connect(game, ${codecs}, exports);`);
}

export async function forLocalMatches(out: Output): Promise<{ code: string; declaration: string }> {
  const { wrapped, codecs, declaration } = await precompile(out, loadWhole);
  const code = await minified(`import { connect, loadWhole } from 'overtime/browser/local.ts';
    export default connect(await loadWhole(${wrapped}), ${codecs});`);
  return { code, declaration };
}
