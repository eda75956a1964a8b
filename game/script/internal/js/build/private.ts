// Lets a test notice a use of a private file in a prediction, although the server has that file.

import type { AnyNode } from 'acorn';
import { PrivateError, whilePredicting } from '../browser/private.ts';
import { closureOf, type Import, importsOf } from './browser.ts';
import type { Edit } from './edit.ts';
import type { Output } from './output.ts';
import { variablesOf } from './syntax.ts';

/** Reports whether an identifier names a member or a label, and so no variable. */
function isKey(node: AnyNode, parent: AnyNode): boolean {
  if ('computed' in parent) return !parent.computed && node === ('key' in parent ? parent.key : parent.property);
  return 'label' in parent && parent.label === node;
}

/**
 * Has the files that players get tell the host whenever they use a variable that they have through a hidden import.
 * esbuild gives no other variable the name of one at the top level.
 */
export function watchPrivate(out: Output, edit: Edit, entry: string, hidden: Import[]): void {
  if (hidden.length === 0) return;
  const imports = importsOf(out);
  const open = imports.filter(({ from, written }) => !hidden.some((h) => h.from === from && h.written === written));
  const sent = closureOf(entry, open);
  const ways = new Map(hidden.flatMap((way) => [...closureOf(way.to, imports)].map((file) => [file, way] as const)));
  for (const way of hidden) ways.set(way.to, way);
  const problems = new Map<string, string>();
  for (const { id } of variablesOf(out.tree)) {
    const file = out.position(id)?.file ?? '';
    const way = ways.get(file);
    if (!way || sent.has(file) || !out.own.has(id)) continue;
    const { message } = new PrivateError(id.name, { file: `./${way.to}`, cause: way.cause });
    problems.set(id.name, `in a prediction, ${message}; ${whilePredicting}`);
  }
  for (const [node, parent] of out.own) {
    if (node.type !== 'Identifier' || !problems.has(node.name) || isKey(node, parent)) continue;
    if (!sent.has(out.position(node)!.file)) continue;
    const key = parent.type === 'Property' && parent.shorthand ? `${node.name}: ` : '';
    const check = `overtimeHost.usesPrivate?.(${JSON.stringify(problems.get(node.name))})`;
    edit.prependRight(node.start, `${key}(${check}, `).appendLeft(node.end, ')');
  }
}
