// Finds the author's lines for the positions in a bundle.

import { SourceMap, type SourceMapping } from 'node:module';
import { DeclarationError, type Position } from '../runtime/declare.ts';

/** How many of the author's lines a message names. */
const maxPositions = 4;

const readOnlyAdvice =
  "a module's variables, the instances in them and static fields are read-only, since all matches share them and a " +
  'failover would lose them: keep it in the state, and scratch space in a local variable or a typed array; a copied ' +
  'library belongs in a folder named vendor';

export class Source {
  private map: SourceMap | undefined;

  /** `inStacks` is what a stack calls the bundle. */
  constructor(
    private readonly inStacks: string,
    private readonly readMap: () => string,
  ) {}

  /** Returns the positions of an error's stack that are not in a package, innermost first. */
  positions(error: unknown): Position[] {
    const site = error instanceof DeclarationError ? error.site : error;
    const found: Position[] = [];
    for (const frame of site instanceof Error ? String(site.stack).split('\n') : []) {
      const [, line, column] = /^ +at .*:(\d+):(\d+)\)?$/.exec(frame) ?? [];
      if (!line || !frame.includes(`${this.inStacks}:${line}:`)) continue;
      const position = this.own(Number(line) - 1, Number(column) - 1);
      if (position) found.push(position);
    }
    return found;
  }

  /** Returns the author's position for one in the bundle, which counts from 0. Code of packages has none. */
  own(line: number, column: number): Position | undefined {
    this.map ??= new SourceMap(JSON.parse(this.readMap()));
    const { originalSource: file, originalLine = 0 }: Partial<SourceMapping> = this.map.findEntry(line, column);
    return file && !file.includes('node_modules/') ? { file, line: originalLine + 1 } : undefined;
  }

  /** Is Host.explain. */
  explain(thrown: unknown): [text: string, at: string] {
    let text: string;
    try {
      text = thrown instanceof DeclarationError ? thrown.message : String(thrown);
    } catch {
      text = 'an exception without a text';
    }
    if (/read.only (property|variable)|is not extensible|Cannot (delete|redefine) property|sealed array/.test(text)) {
      text += ` (${readOnlyAdvice})`;
    }
    const at = new Set(this.positions(thrown).map(({ file, line }) => `${file}:${line}`));
    return [text, [...at].slice(0, maxPositions).join(' < ')];
  }
}
