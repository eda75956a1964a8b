// V8 expects a function that is assigned to a property, as in `this.onHit = () => {}`, to live long, and allocates it
// among the old objects. All that it refers to then survives until a full collection. But a handler's objects live for
// one tick, and one such function in a physics engine keeps the whole world of each.

import { splice } from './output.ts';

/** Where such a function begins, as esbuild prints it. */
const assigned = /(?<=(?:\.#?[\w$]+|\]) = )(?=function\b|\(.*\) => )/g;

/** A function gets its name from a field of a class, which may look like a property. */
const computedField = /^\s*(?:static )?\[/;

const detour = '0 ? 0 : ';

// A segment of a source map begins with its distance in columns from the one before: twice that number, in groups of
// five bits, the lowest first. A sixth bit says that another group follows.
const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const firstNumber = /^[g-z0-9+/]*[A-Za-f]/;
const encode = (n: number): string => (n < 32 ? digits[n]! : digits[32 + (n % 32)]! + encode(n >> 5));
const decode = (text: string): number => [...text].reduceRight((n, digit) => n * 32 + (digits.indexOf(digit) % 32), 0);

/**
 * Returns code with the same meaning and the same lines, in which V8 finds no such assignment, and the mappings of its
 * source map.
 */
export function keepClosuresYoung(code: string, mappings: string): { code: string; mappings: string } {
  const [lines, groups] = [code.split('\n'), mappings.split(';')];
  for (const [i, text] of lines.entries()) {
    const starts = new Set(Array.from(text.matchAll(assigned), ({ index }) => index));
    if (starts.size === 0 || computedField.test(text) || !groups[i]) continue;
    let [column, added] = [0, 0];
    const shift = (distance: string): string => { // nothing within a string has a segment
      column += decode(distance) / 2;
      if (!starts.delete(column)) return distance;
      lines[i] = splice(lines[i]!, column + added, 0, detour);
      added += detour.length;
      return encode(decode(distance) + 2 * detour.length);
    };
    groups[i] = groups[i].split(',').map((segment) => segment.replace(firstNumber, shift)).join();
  }
  return { code: lines.join('\n'), mappings: groups.join(';') };
}
