// In V8, all object literals with the same keys share one layout. So the fields of struct('Point', { x: float,
// y: float }) would tell it that any { x, y } may hold objects. From then on, each write to a vector of the game or of
// its physics engine would allocate a number.

import type { AnyNode, ObjectExpression } from 'acorn';
import type MagicString from 'magic-string';
import { constantsOf } from './outline.ts';
import type { Output } from './output.ts';
import { isName, keyOf } from './syntax.ts';

const declares = (callee: AnyNode): boolean =>
  isName(callee, 'struct') || isName(callee, 'union') || keyOf(callee) === 'extend';

/** Returns the literals with the fields of the author's types, also those of variants and those that are spread. */
function fieldLists(out: Output): Set<ObjectExpression> {
  const valueOf = constantsOf(out);
  const lists = new Set<ObjectExpression>();
  const add = (node: AnyNode): void => {
    const list = valueOf(node);
    if (list?.type !== 'ObjectExpression' || !out.own.has(list) || lists.has(list)) return;
    lists.add(list);
    for (const member of list.properties) add(member.type === 'Property' ? member.value : member.argument);
  };
  for (const call of out.find((node) => node.type === 'CallExpression')) {
    if (declares(call.callee)) call.arguments.slice(1).forEach(add);
  }
  return lists;
}

/** Has those begin without a prototype, which makes them hash tables with no layout. That changes no meaning. */
export function keepFieldsApart(out: Output, edit: MagicString): void {
  for (const { start, end, properties } of fieldLists(out)) {
    if (properties.some((member) => keyOf(member) === '__proto__')) continue;
    edit.prependRight(start, 'Object.setPrototypeOf(').appendLeft(start + 1, '__proto__: null, ');
    edit.appendLeft(end, ', Object.prototype)');
  }
}
