// Takes the handlers that prediction never runs out of a bundle, with whatever esbuild then finds unused.

import { decode } from '@jridgewell/sourcemap-codec';
import type { AnyNode } from 'acorn';
import { type BuildResult, transform } from 'esbuild';
import { predictedRules } from '../browser/load.ts';
import { constantsOf } from './outline.ts';
import { Output } from './output.ts';
import { isCallOf, isName, keyOf, stringOf, walk } from './syntax.ts';

/** The functions of overtime/game that make handlers for the server alone. */
const serverHandlers = new Set(
  `command request awaiting room options timer sees migration playerSave answer outcome arrival receive grantOutcome
  handle published`.split(/\s+/),
);

/** Returns the code with spaces in place of some ranges, so that all else keeps its position. */
function blank(code: string, ranges: { start: number; end: number; rest?: string }[]): string {
  let result = '';
  for (const { start, end, rest = '' } of ranges.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    if (start < result.length) continue; // it is within another
    result += code.slice(result.length, start) + rest + code.slice(start + rest.length, end).replace(/[^\n]/g, ' ');
  }
  return result + code.slice(result.length);
}

/** Returns the arguments of a statement with which esbuild keeps the name of a function or a class. */
const namingOf = (node: AnyNode) =>
  node.type === 'ExpressionStatement' && isCallOf(node.expression, '__name') ? node.expression.arguments : undefined;

/** Returns the author's calls of the functions of overtime/game whose names pass a test. */
function callsOf(out: Output, test: (name: string) => boolean) {
  const names = out.tree.body.flatMap((declared, i, all) => {
    if (declared.type !== 'FunctionDeclaration') return [];
    const isOurs = out.position(declared)?.file.startsWith('node_modules/overtime/game/');
    return isOurs && test(stringOf(namingOf(all[i + 1]!)?.[1]) ?? '') ? declared.id.name : [];
  });
  return out.find((node) => node.type === 'CallExpression').filter((call) => names.some((n) => isName(call.callee, n)));
}

/** Returns the members of the rules that prediction does not read, also of a constant that serves only as rules. */
function serverRules(out: Output): AnyNode[] {
  const valueOf = constantsOf(out);
  const calls = callsOf(out, (name) => name === 'rules');
  const isForRules = (use: AnyNode): boolean => {
    const parent = out.own.get(use)!;
    const declares = parent.type === 'VariableDeclarator' && parent.id === use;
    return declares || parent.type === 'SpreadElement' || calls.some((call) => call === parent);
  };
  const membersOf = (node: AnyNode | undefined): AnyNode[] => {
    if (node?.type === 'Identifier' && !out.find((use) => isName(use, node.name)).every(isForRules)) return [];
    const value = valueOf(node);
    if (value?.type !== 'ObjectExpression') return [];
    return value.properties.flatMap((member) => {
      if (member.type === 'SpreadElement') return membersOf(member.argument);
      const key = keyOf(member);
      return key === undefined || predictedRules.some((needed) => needed === key) ? [] : member;
    });
  };
  return calls.flatMap((call) => membersOf(call.arguments[1]));
}

export async function predictedPart(bundle: BuildResult): Promise<Output> {
  const out = new Output(bundle);
  const code = blank(out.code, [
    ...callsOf(out, (name) => serverHandlers.has(name)).map(({ start, end }) => ({ start, end, rest: '0' })),
    ...serverRules(out).map(({ start, end }) => ({ start, end: out.code[end] === ',' ? end + 1 : end })),
  ]);

  // To esbuild, keeping a name is a use. So it shakes a copy without that, whose source map says which lines remain.
  const namings: AnyNode[] = [];
  walk(out.tree, (node) => void (namingOf(node) && namings.push(node)));
  const options = { format: 'esm', treeShaking: true, sourcemap: 'external', sourcesContent: false } as const;
  const { map } = await transform(`${blank(code, namings)}\n__name();`, options);
  const lines = new Set(decode(JSON.parse(map).mappings).flatMap((segments) => segments.map(([, , line]) => line)));
  const remains = ({ start, end }: AnyNode): boolean => {
    for (let line = out.lineAt(start); line <= out.lineAt(end); line++) if (lines.has(line)) return true;
    return false;
  };
  const unused = out.tree.body.filter((statement, i, all) => !remains(namingOf(statement) ? all[i - 1]! : statement));

  const text = blank(code, unused);
  const outputFiles = bundle.outputFiles!.map((file) => (file.path.endsWith('.js') ? { ...file, text } : file));
  return new Output({ ...bundle, outputFiles });
}
