// Writes the entry of a game's script for browsers: node precompile.cjs GAME.js NAME, which replaces that file. A
// page may not compile code, so this program loads the game as a browser will, and compiles its codecs in advance.

import { readFileSync, writeFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { load, scope, type Wrapped } from '../browser/load.ts';
import { PrivateError } from '../browser/private.ts';
import { evaluate } from '../runtime/codec.ts';
import { Program } from '../runtime/declare.ts';

const advice =
  'A browser loads the game to predict it, and needs its def, its state, input and step. Elsewhere, use such an ' +
  'import inside a handler, or as one.';

const name = process.argv[3]!;
const names = Object.keys(scope(() => undefined, () => false)).join(', ');
const wrapped = `({ ${names} }) => {\n${readFileSync(process.argv[2]!, 'utf8')}\n}`;
try {
  let codecs = '';
  const game = load(runInThisContext(`'use strict'; ${wrapped}`) as Wrapped, name, () => undefined);
  new Program(game, (body) => evaluate((codecs = body))).describe(() => undefined);
  writeFileSync(process.argv[2]!, `import { connect } from 'overtime/browser';
    const wrapped = ${wrapped};
    const codecs = (misfit, hooks) => {\n${codecs}\n};
    export default (exports) => connect(wrapped, ${JSON.stringify(name)}, codecs, exports);`);
} catch (thrown) {
  process.stderr.write(thrown instanceof PrivateError ? `${thrown.message}. ${advice}` : String(thrown));
  process.exitCode = 1;
}
