// Finds the author's lines for the positions in a bundle.

import { SourceMap, type SourceMapping } from 'node:module';
import { DeclarationError, type Position } from '../runtime/declare.ts';
import { textOfThrown } from '../runtime/thrown.ts';

const packages = 'node_modules/';

const inPackage = ({ file }: Position): boolean => file.includes(packages);

/** Returns positions as a message names them. Those in packages begin at the last node_modules. */
export function traceOf(positions: Position[]): string {
  const named = positions.map(({ file, line }) => `${file.slice(Math.max(0, file.lastIndexOf(packages)))}:${line}`);
  return [...new Set(named)].filter((at) => !at.startsWith(`${packages}overtime/`)).join(' < ');
}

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
    return this.frames(error).filter((position) => !inPackage(position));
  }

  /** Is `positions` with those in packages, whether they are in the bundle or Node.js has loaded them. */
  frames(error: unknown): Position[] {
    const site = error instanceof DeclarationError ? error.site : error;
    return site instanceof Error ? this.framesOf(String(site.stack)) : [];
  }

  /** Is `frames` for the text of a stack. */
  framesOf(stack: string): Position[] {
    const found: Position[] = [];
    for (const frame of stack.split('\n')) {
      const [, line, column] = /^ +at .*:(\d+):(\d+)\)?$/.exec(frame) ?? [];
      if (!line) continue;
      if (frame.includes(`${this.inStacks}:${line}:`)) {
        const position = this.original(Number(line) - 1, Number(column) - 1);
        if (position) found.push(position);
      } else {
        const [file] = /node_modules\/.*(?=:\d+:\d+\)?$)/.exec(frame.replaceAll('\\', '/')) ?? [];
        if (file) found.push({ file, line: Number(line) });
      }
    }
    return found;
  }

  /** Returns the author's position for one in the bundle, which counts from 0. Code of packages has none. */
  own(line: number, column: number): Position | undefined {
    const position = this.original(line, column);
    return position && !inPackage(position) ? position : undefined;
  }

  private original(line: number, column: number): Position | undefined {
    this.map ??= new SourceMap(JSON.parse(this.readMap()));
    const { originalSource: file, originalLine = 0 }: Partial<SourceMapping> = this.map.findEntry(line, column);
    return file ? { file, line: originalLine + 1 } : undefined;
  }

  /** Is Host.explain. */
  explain(thrown: unknown): [text: string, at: string] {
    let text = thrown instanceof DeclarationError ? thrown.message : textOfThrown(thrown);
    if (/read.only (property|variable)|is not extensible|Cannot (delete|redefine) property|sealed array/.test(text)) {
      text += ` (${readOnlyAdvice})`;
    }
    return [text, traceOf(this.frames(thrown))];
  }
}
