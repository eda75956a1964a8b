// The configuration that all bundles of a game share, and what esbuild makes of it.

import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { unescape } from 'node:querystring';
import type { BuildOptions, BuildResult, Metafile, Plugin } from 'esbuild';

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

/** A place in a bundle, counted from 0, and the author's line from which it comes. */
export interface Site {
  readonly line: number;
  readonly column: number;
  readonly file: string;
  /** Such as game.ts:7. */
  readonly at: string;
}

export const splice = (text: string, at: number, length: number, insert: string): string =>
  text.slice(0, at) + insert + text.slice(at + length);

export class Output {
  readonly lines: string[];
  readonly map: SourceMapPayload;
  readonly inputs: Metafile['inputs'];
  /** The author's among them. */
  readonly files: string[] = [];
  private readonly positions: SourceMap;

  constructor({ outputFiles, metafile }: BuildResult) {
    const text = (ending: string): string => outputFiles!.find(({ path }) => path.endsWith(ending))!.text;
    this.lines = text('.js').split('\n');
    this.inputs = metafile!.inputs;
    for (const [name, input] of Object.entries(this.inputs).filter(([name]) => isOwn(name))) {
      if (input.with?.['type'] !== 'bytes') checkEncoding(fileOf(name));
      this.files.push(fileOf(name));
    }
    // Sources are URLs, and a package's own source map may name anything.
    const map = JSON.parse(text('.js.map')) as SourceMapPayload;
    const paths = map.sources.map((source) => fileOf(unescape(source ?? 'unknown')).replace(/^overtime:/, ''));
    this.map = { ...map, sources: paths.map((p) => (!isOwn(p) || existsSync(p) ? p : `node_modules/${p}`)) };
    this.positions = new SourceMap(this.map);
  }

  /** Returns nothing unless the code there is the author's. */
  site(line: number, column = this.lines[line]!.length): Site | undefined {
    const entry = this.positions.findEntry(line, column);
    if (!('generatedLine' in entry) || entry.generatedLine !== line) return undefined;
    const file = entry.originalSource as string | undefined;
    return file && isOwn(file) ? { line, column, file, at: `${file}:${entry.originalLine + 1}` } : undefined;
  }

  /** Returns where the author's code has a text. The last comes first, so that each can be replaced in turn. */
  find(text: string): Site[] {
    const found: (Site | undefined)[] = [];
    for (const [i, line] of this.lines.entries()) {
      for (let at = line.indexOf(text); at >= 0; at = line.indexOf(text, at + 1)) found.push(this.site(i, at));
    }
    return found.filter((site) => site !== undefined).reverse();
  }
}
