// V8 expects a function that is assigned to a property, as in `this.onHit = () => {}`, to live long, and allocates it
// among the old objects. All that it refers to then survives until a full collection. But a handler's objects live for
// one tick, and one such function in a physics engine keeps the whole world of each.

import type { Edit } from './edit.ts';
import type { Output } from './output.ts';
import { isFunction, walk } from './syntax.ts';

/** Gives each such function a detour that changes no meaning, after which V8 finds no such assignment. */
export function keepClosuresYoung(out: Output, edit: Edit): void {
  walk(out.tree, (node) => {
    if (node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression' && isFunction(node.right)) {
      edit.prependRight(node.right.start, '0 ? 0 : ');
    }
  });
}
