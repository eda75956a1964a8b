// The configuration that all bundles of a game share, and what esbuild makes of it.

import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import type { SourceMapPayload } from 'node:module';
import { unescape } from 'node:querystring';
import { decode, type SourceMapMappings } from '@jridgewell/sourcemap-codec';
import type { AnyNode, Program } from 'acorn';
import type { BuildOptions, BuildResult, Metafile, Plugin } from 'esbuild';
import type { Position } from '../runtime/declare.ts';
import { assignedClosure } from './closures.ts';
import { isFunction, parse, walk } from './syntax.ts';

declare const overtimeLibrary: Plugin; // from boot.cjs

/** Reports whether a file is the author's. The packages of a workspace are. */
export const isOwn = (file: string): boolean => !/node_modules[\\/]/.test(file);

/** Removes the query and the attributes with which the name of an input may end. */
export const fileOf = (input: string): string => input.replace(/([?#][^/]*| with \{.*)$/, '');

/** Returns the options for a module with the text `entry`. All paths in the result are from the game's folder. */
export const configure = (entry: string, more: BuildOptions): BuildOptions => ({
  stdin: { contents: entry, resolveDir: '.', sourcefile: 'node_modules/overtime/entry.js' },
  bundle: true, format: 'esm', charset: 'utf8', logLevel: 'silent',
  write: false, outfile: 'bundle.js', metafile: true, sourcemap: 'external', sourcesContent: false,
  ...more,
  plugins: [overtimeLibrary, ...(more.plugins ?? [])],
});

/** esbuild would garble other encodings in silence. */
export function checkEncoding(file: string): void {
  if (existsSync(file) && !isUtf8(readFileSync(file))) throw new Error(`${file} is not in UTF-8: save it as that`);
}

export class Output {
  readonly code: string;
  readonly map: SourceMapPayload;
  readonly mappings: SourceMapMappings;
  readonly inputs: Metafile['inputs'];
  /** The author's among them. */
  readonly files: string[] = [];
  /** The functions of packages are empty here. */
  readonly tree: Program;
  /** The results of assignedClosure, also for packages. */
  readonly closures = new Set<number>();
  /** The nodes of the author's code, each with its parent. */
  readonly own = new Map<AnyNode, AnyNode>();
  readonly warnings: string[] = [];
  /** The offsets at which the lines begin. */
  private readonly starts = [0];

  constructor({ outputFiles, metafile }: BuildResult) {
    const text = (ending: string): string => outputFiles!.find(({ path }) => path.endsWith(ending))!.text;
    this.code = text('.js');
    this.inputs = metafile!.inputs;
    for (const [name, input] of Object.entries(this.inputs).filter(([name]) => isOwn(name))) {
      if (input.with?.['type'] !== 'bytes') checkEncoding(fileOf(name));
      this.files.push(fileOf(name));
    }
    // Sources are URLs, and a package's own source map may name anything.
    const map = JSON.parse(text('.js.map')) as SourceMapPayload;
    const paths = map.sources.map((source) => fileOf(unescape(source ?? 'unknown')).replace(/^overtime:/, ''));
    this.map = { ...map, sources: paths.map((p) => (!isOwn(p) || existsSync(p) ? p : `node_modules/${p}`)) };
    this.mappings = decode(map.mappings);
    for (const line of this.code.split('\n')) this.starts.push(this.starts.at(-1)! + line.length + 1);
    const ownSources = this.map.sources.map((source) => isOwn(source!));
    const ownLines = this.mappings.map((segments) => segments.some(([, source]) => ownSources[source!]));
    const hasOwn = ({ start, end }: AnyNode) => ownLines.slice(this.lineAt(start), this.lineAt(end) + 1).includes(true);
    const finished = (node: AnyNode): void => {
      const closure = assignedClosure(node);
      if (closure !== undefined) this.closures.add(closure);
      // To keep the whole tree of a large library would take as long as to parse it.
      if (isFunction(node) && node.body.type === 'BlockStatement' && !hasOwn(node)) node.body.body = [];
    };
    this.tree = parse(this.code, finished, (start) => {
      const file = this.position({ start })?.file ?? 'a module';
      this.warnings.push(`${file} has syntax that Overtime cannot read yet: it is built, but not checked for mistakes`);
    });
    walk(this.tree, (node, parent) => {
      const file = this.position(node)?.file;
      if (file && isOwn(file)) this.own.set(node, parent);
      return hasOwn(node);
    });
  }

  /** Returns the index of the line of the bundle that has an offset. */
  lineAt(offset: number): number {
    let [low, high] = [0, this.starts.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.starts[middle]! <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Returns where a node comes from, unless esbuild has added it. */
  position({ start }: { start: number }): Position | undefined {
    const line = this.lineAt(start);
    const [, source, from] = this.mappings[line]?.findLast(([column]) => this.starts[line]! + column <= start) ?? [];
    return source === undefined ? undefined : { file: this.map.sources[source]!, line: from! + 1 };
  }

  /** Returns the position of a node of the author's, such as game.ts:7. */
  at(node: AnyNode): string {
    const { file, line } = this.position(node)!;
    return `${file}:${line}`;
  }

  /** Returns the line of the bundle in which a node begins. */
  lineOf({ start }: AnyNode): string {
    const line = this.lineAt(start);
    return this.code.slice(this.starts[line], this.starts[line + 1]).trim();
  }

  /** Returns the nodes of the author's code that pass a test, in their order. */
  find<N extends AnyNode>(test: (node: AnyNode) => node is N): N[];
  find(test?: (node: AnyNode) => boolean): AnyNode[];
  find(test: (node: AnyNode) => boolean = () => true): AnyNode[] {
    return [...this.own.keys()].filter(test).sort((a, b) => a.start - b.start);
  }
}
