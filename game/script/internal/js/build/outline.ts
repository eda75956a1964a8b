// Collects what package checking needs to know of the author's code. The result is a bundle.Outline.

import type { AnyNode, CallExpression, VariableDeclarator } from 'acorn';
import type { Output } from './output.ts';
import { isName, keyOf, stringOf, targetsOf, walk } from './syntax.ts';

const contains = (outer: AnyNode, inner: AnyNode): boolean => outer.start <= inner.start && inner.end <= outer.end;

/** Returns a function that follows a variable to its value, if nothing assigns to it or to a member of it. */
export function constantsOf(out: Output): (node: AnyNode | undefined) => AnyNode | undefined {
  const declarators = out.find((node) => node.type === 'VariableDeclarator');
  const written = out.find().flatMap(targetsOf).map((node) => (node.type === 'MemberExpression' ? node.object : node));
  const blockOf = (d: VariableDeclarator): AnyNode => out.own.get(out.own.get(d)!) ?? out.tree;
  return (node) => {
    for (const seen = new Set(); node?.type === 'Identifier' && !seen.has(node); ) {
      const use = node;
      const found = declarators.find((d) => isName(d.id, use.name) && contains(blockOf(d), use));
      if (!found || written.some((to) => isName(to, use.name) && contains(blockOf(found), to))) return undefined;
      seen.add(use);
      node = found.init ?? undefined;
    }
    return node;
  };
}

export function outlineOf(out: Output): object {
  const valueOf = constantsOf(out);
  const calls = out.find((node) => node.type === 'CallExpression');
  const callsOf = (method: string) => calls.filter(({ callee }) => keyOf(callee) === method);

  /** Returns the name that a call such as struct('Player', ...) declares. */
  const nameOf = (call: AnyNode | undefined): string | undefined =>
    call?.type === 'CallExpression' && call.arguments.length > 1 ? stringOf(valueOf(call.arguments[0])) : undefined;

  function fieldsOf(call: CallExpression): object[] {
    const fields: object[] = [];
    for (const argument of call.arguments) {
      walk(valueOf(argument) ?? argument, (node) => {
        if (node.type === 'Property') fields.push({ name: keyOf(node), ...out.position(node) });
        return node.type === 'ObjectExpression' || node.type === 'Property';
      });
    }
    return fields;
  }

  /** Returns '' for a destination that names no game, and nothing if that is computed. */
  function gameOf(to: AnyNode | undefined): string | undefined {
    if (to?.type !== 'ObjectExpression') return undefined;
    const last = to.properties.findLast((member) => (keyOf(member) ?? 'game') === 'game');
    if (!last) return '';
    return last.type === 'Property' && keyOf(last) ? stringOf(valueOf(last.value)) : undefined;
  }

  const names = out.find().flatMap((node) => {
    if (node.type === 'Literal' && node.regex) return node.regex.pattern.split(/[^\p{L}\d_-]+/u);
    return (node.type === 'Property' ? keyOf(node) : stringOf(node)) ?? [];
  });
  return {
    files: out.files,
    declarations: calls.filter(nameOf).map((c) => ({ name: nameOf(c), ...out.position(c), fields: fieldsOf(c) })),
    shots: callsOf('saw').map((call) => out.position(call)),
    sends: callsOf('send').flatMap((call) => {
      const transfer = call.callee.type === 'MemberExpression' && nameOf(valueOf(call.callee.object));
      const game = transfer ? gameOf(valueOf(call.arguments[1])) : undefined;
      return game === undefined ? [] : { transfer, game, ...out.position(call) };
    }),
    names: [...new Set(names)].filter((name) => /^\S{1,128}$/.test(name)).sort(),
  };
}
