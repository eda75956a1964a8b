// V8 expects a function that is assigned to a property, as in `this.onHit = () => {}`, to live long, and allocates it
// among the old objects. All that it refers to then survives until a full collection. But a handler's objects live for
// one tick, and one such function in a physics engine keeps the whole world of each.

import type { AnyNode } from 'acorn';
import type MagicString from 'magic-string';
import { isFunction } from './syntax.ts';

/** Returns the offset of such a function, if a node assigns one. */
export function assignedClosure(node: AnyNode): number | undefined {
  if (node.type !== 'AssignmentExpression' || node.left.type !== 'MemberExpression') return undefined;
  return isFunction(node.right) ? node.right.start : undefined;
}

/** Gives those functions a detour that changes no meaning, after which V8 finds no such assignment. */
export function keepClosuresYoung(edit: MagicString, offsets: Iterable<number>): void {
  for (const offset of offsets) edit.prependRight(offset, '0 ? 0 : ');
}
