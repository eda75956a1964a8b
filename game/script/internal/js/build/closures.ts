// V8 expects a function that is assigned to a property, as in `this.onHit = () => {}`, to live long, and allocates it
// among the old objects. All that it refers to then survives until a full collection. But a handler's objects live for
// one tick, and one such function in a physics engine keeps the whole world of each.

import { SourceMap, type SourceMapPayload } from 'node:module';

/** Where such a function begins, as esbuild prints it. */
const assigned = /(?<=(?:\.#?[\w$]+|\]) = )(?=function\b|\(.*\) => )/g;

/** A function gets its name from a field of a class, which may look like a property. */
const computedField = /^\s*(?:static )?\[/;

/** Returns code with the same meaning and the same lines, in which V8 finds no such assignment. */
export function keepClosuresYoung(code: string, map: SourceMapPayload): string {
  let positions: SourceMap | undefined;
  const isCode = (line: number, column: number): boolean => { // nothing within a string has an entry
    const entry = (positions ??= new SourceMap(map)).findEntry(line, column);
    return 'generatedLine' in entry && entry.generatedLine === line && entry.generatedColumn === column;
  };
  const rewrite = (text: string, line: number): string =>
    computedField.test(text) ? text : text.replace(assigned, (_, column) => (isCode(line, column) ? '0 ? 0 : ' : ''));
  return code.split('\n').map(rewrite).join('\n');
}
