// Asks about the code of a bundle. esbuild shows no syntax tree, so these functions compile variants of that code.

import { type Message, transform, type TransformFailure } from 'esbuild';
import { type Output, type Site, splice } from './output.ts';

/**
 * Throws for each call of refuse whose result is unused. A check at run time could not tell that from a function that
 * tries a move and drops its refusal. The bundle's entry must import refuse first, which then keeps its name.
 */
export async function checkRefusals(out: Output): Promise<void> {
  const [calls, lines] = [out.find('refuse('), [...out.lines]];
  if (calls.length === 0) return;
  // Of a pure call whose result is unused, only the arguments remain.
  const pure = calls.map((_, i) => `overtimeCall${i}_`);
  for (const [i, { line, column }] of calls.entries()) {
    lines[line] = splice(lines[line]!, column, 'refuse('.length, `${pure[i]}(overtimeArgument${i}_,`);
  }
  const { code } = await transform(lines.join('\n'), { format: 'esm', minifySyntax: true, pure });
  const lost = calls.filter((_, i) => code.includes(`overtimeArgument${i}_`) && !code.includes(pure[i]!)).reverse();
  const text = ({ at, line }: Site) => `${at}: refuse(...) has no effect without return: ${out.lines[line]!.trim()}`;
  if (lost.length > 0) throw new Error(lost.map(text).join('\n'));
}

const reserved = new Set(
  `arguments await break case catch class const continue debugger default delete do else enum eval export extends false
  finally for function if implements import in instanceof interface let new null package private protected public return
  static super switch this throw true try typeof var void while with yield`.split(/\s+/),
);

/** Where a variable is declared, counted from 0. */
export interface Variable {
  readonly name: string;
  readonly line: number;
  readonly column: number;
  /** Any code besides its declaration assigns to it. */
  readonly assigned: boolean;
}

/**
 * Returns the top-level variables that the author's code mentions, last first. If each of its words is a constant
 * already, esbuild objects to exactly their declarations, and to the assignments.
 */
export async function variablesOf(out: Output): Promise<Variable[]> {
  const own = out.lines.filter((_, line) => out.site(line)).join('\n');
  const words = [...new Set(own.match(/[\p{ID_Start}$_][\p{ID_Continue}$]*/gu))].filter((word) => !reserved.has(word));
  const probe = [...words.map((word) => `const ${word} = 0;`), ...out.lines].join('\n');
  const { errors, warnings }: TransformFailure = await transform(probe, { format: 'esm' }).catch((e) => e);
  const place = ({ location }: Message): Omit<Variable, 'assigned'> => {
    const { line, lineText, column, length } = location!;
    const text = (from: number, to: number): string => Buffer.from(lineText).toString('utf8', from, to); // of bytes
    return { name: text(column, column + length), line: line - 1 - words.length, column: text(0, column).length };
  };
  const assigned = new Set(warnings.filter(({ id }) => id === 'assign-to-constant').map((w) => place(w).name));
  return (errors ?? []).map(place).map((v) => ({ ...v, assigned: assigned.has(v.name) })).reverse();
}
