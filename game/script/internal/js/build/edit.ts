import type { SourceMapPayload } from 'node:module';
import { encode, type SourceMapSegment } from '@jridgewell/sourcemap-codec';
import MagicString from 'magic-string';
import type { Output } from './output.ts';

/** Changes the code of a bundle. No change may add or remove a line, except at the end. */
export class Edit extends MagicString {
  constructor(private readonly out: Output) {
    super(out.code);
  }

  /** Returns the source map of the changed code. What is inserted has the position of the code that follows it. */
  sourceMap(): SourceMapPayload {
    const { mappings: pieces } = this.generateDecodedMap();
    const moved = this.out.mappings.map((segments, line) => {
      if (!pieces[line]?.some(([now, , , before]) => now !== before)) return segments;
      return segments.map(([column, ...source]) => {
        const [now = 0, , , before = 0] = pieces[line]!.findLast((piece) => piece[3]! < column) ?? [];
        return [column + now - before, ...source] as SourceMapSegment;
      });
    });
    return { ...this.out.map, mappings: encode(moved) };
  }
}
