// Reads the code of a bundle. In a bundle, esbuild has renamed every variable that would hide another, so a name needs
// no analysis of scopes: it means the one variable of that name in the blocks around it.

import { type AnyNode, type CallExpression, type Identifier, type Options, Parser, type Program } from 'acorn';

/** What acorn has for its subclasses. */
const Base = Parser as unknown as new (options: Options, code: string) => {
  parse(): Program;
  finishNode(node: AnyNode, type: string): AnyNode;
};

class Reader extends Base {
  constructor(code: string, private readonly finished: (node: AnyNode) => void) {
    super({ ecmaVersion: 'latest', sourceType: 'module' }, code);
  }

  override finishNode(node: AnyNode, type: string): AnyNode {
    this.finished(super.finishNode(node, type));
    return node;
  }

  // It is for V8 to judge regular expressions, and the mistakes after which parsing can go on.
  raiseRecoverable(): void {}
  validateRegExpFlags(): void {}
  validateRegExpPattern(): void {}
}

/** esbuild precedes each module with a comment. */
const moduleStart = '\n// ';

/**
 * Returns the tree of a bundle, without the modules that the parser cannot read. `skip` gets an offset in each.
 * `finished` gets every node once it is complete, and after a skip again.
 */
export function parse(code: string, finished: (node: AnyNode) => void, skip: (offset: number) => void): Program {
  for (;;) {
    try {
      return new Reader(code, finished).parse();
    } catch (thrown) {
      const { pos = 0 } = thrown as { pos?: number };
      const start = Math.max(code.lastIndexOf(moduleStart, pos - 1), 0);
      const end = (code + moduleStart).indexOf(moduleStart, pos);
      const rest = code.slice(0, start).padEnd(end) + code.slice(end);
      code = rest === code ? '' : rest;
      skip(pos);
    }
  }
}

/** Visits a node and those in it, the outer ones first. It does not enter a node for which `visit` returns false. */
export function walk(root: AnyNode, visit: (node: AnyNode, parent: AnyNode) => unknown): void {
  const [nodes, parents] = [[root], [root]];
  const add = (value: AnyNode | undefined, parent: AnyNode): void => {
    if (typeof value?.type === 'string') parents[nodes.push(value) - 1] = parent;
  };
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[i]!;
    if (visit(node, parents[i]!) === false) continue;
    for (const value of Object.values(node)) {
      if (Array.isArray(value)) for (const each of value) add(each, node);
      else add(value, node);
    }
  }
}

export const isFunction = (node: AnyNode) =>
  node.type === 'FunctionExpression' || node.type === 'ArrowFunctionExpression' || node.type === 'FunctionDeclaration';

export const isName = (node: AnyNode | null | undefined, name: string): boolean =>
  node?.type === 'Identifier' && node.name === name;

export const isCallOf = (node: AnyNode | null | undefined, name: string): node is CallExpression =>
  node?.type === 'CallExpression' && isName(node.callee, name);

/** Returns the value of a literal string. */
export function stringOf(node: AnyNode | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral' && node.quasis.length === 1) return node.quasis[0]!.value.cooked ?? undefined;
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

/** Returns the name of a property or a member, unless it is computed. */
export function keyOf(node: AnyNode): string | undefined {
  if (node.type !== 'Property' && node.type !== 'MemberExpression') return undefined;
  const key = node.type === 'Property' ? node.key : node.property;
  return key.type === 'Identifier' && !node.computed ? key.name : stringOf(key);
}

/** Returns the variables and members that a pattern writes. */
function leavesOf(pattern: AnyNode | null): AnyNode[] {
  if (pattern?.type === 'ArrayPattern') return pattern.elements.flatMap(leavesOf);
  if (pattern?.type === 'ObjectPattern') return pattern.properties.flatMap(leavesOf);
  if (pattern?.type === 'Property') return leavesOf(pattern.value);
  if (pattern?.type === 'RestElement') return leavesOf(pattern.argument);
  if (pattern?.type === 'AssignmentPattern') return leavesOf(pattern.left);
  return pattern ? [pattern] : [];
}

/** Returns what a node assigns to. A declaration is no assignment. */
export function targetsOf(node: AnyNode): AnyNode[] {
  if (node.type === 'ForInStatement' || node.type === 'ForOfStatement') return leavesOf(node.left);
  if (node.type === 'AssignmentExpression') return leavesOf(node.left);
  return node.type === 'UpdateExpression' ? [node.argument] : [];
}

/** A variable of a bundle's modules. */
export interface Variable {
  readonly id: Identifier;
  readonly init?: AnyNode | null;
}

/** Returns those variables, also the ones that `var` declares within blocks. */
export function variablesOf(tree: Program): Variable[] {
  const all: Variable[] = [];
  walk(tree, (node, parent) => {
    if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration') {
      if (parent === tree) all.push({ id: node.id! });
    } else if (node.type === 'VariableDeclaration' && (node.kind === 'var' || parent === tree)) {
      for (const { id: pattern, init } of node.declarations) {
        for (const id of leavesOf(pattern) as Identifier[]) all.push({ id, init });
      }
    }
    return node === tree || ['Statement', 'CatchClause', 'SwitchCase'].some((kind) => node.type.endsWith(kind));
  });
  return all;
}
