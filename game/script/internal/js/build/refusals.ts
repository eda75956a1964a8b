// A check at run time could not tell a forgotten `return` from a function that tries a move and drops its refusal.

import type { AnyNode } from 'acorn';
import type { Output } from './output.ts';
import { isCallOf } from './syntax.ts';

function isUnused(out: Output, node: AnyNode): boolean {
  const parent = out.own.get(node);
  switch (parent?.type) {
    case 'ExpressionStatement':
      return true;
    case 'UnaryExpression':
      return parent.operator === 'void';
    case 'LogicalExpression':
      return node === parent.right && isUnused(out, parent);
    case 'ConditionalExpression':
      return node !== parent.test && isUnused(out, parent);
    case 'SequenceExpression':
      return node !== parent.expressions.at(-1) || isUnused(out, parent);
    default:
      return false;
  }
}

/** Throws for each call of refuse whose result is unused. The bundle's entry must import it first, to keep its name. */
export function checkRefusals(out: Output): void {
  const lost = out.find((node) => isCallOf(node, 'refuse') && isUnused(out, node));
  const text = (call: AnyNode) => `${out.at(call)}: refuse(...) has no effect without return: ${out.lineOf(call)}`;
  if (lost.length > 0) throw new Error(lost.map(text).join('\n'));
}
