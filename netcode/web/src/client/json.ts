// JSON with exact 64-bit integers. They travel as bare digits, which JSON.stringify cannot write and JSON.parse rounds.

/**
 * Where the bigints are in a value: true for the value itself, an object for the fields of a struct, and an array of
 * one shape for all elements of a list or map. The object of a union has $union, and may be there for that alone.
 */
export type Bigints = true | readonly [Bigints] | { readonly [field: string]: Bigints };

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

function replaceNumbers(json: string, replace: (literal: string) => string): string {
  return json.replace(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : replace(token)));
}

/**
 * Like JSON.stringify, but it writes a bigint as digits, and a Map as an object. NaN and the infinities become null,
 * unless onNotFinite throws.
 */
export function stringify(value: unknown, onNotFinite?: (name: string, number: number) => void): string {
  const literals: string[] = [];
  const json = JSON.stringify(value, (name, v: unknown) => {
    if (v instanceof Map) return Object.fromEntries(v);
    if (typeof v !== 'number' && typeof v !== 'bigint' && !(v instanceof Number)) return v;
    if (!Number.isFinite(Number(v))) {
      onNotFinite?.(name, Number(v));
      return null;
    }
    literals.push(String(v));
    return 0;
  });
  let next = 0;
  return replaceNumbers(json, () => literals[next++]!);
}

/** Returns undefined for an object without members, so that a request leaves it out. */
export const unlessEmpty = <T>(value: T): T | undefined => (value && stringify(value) !== '{}' ? value : undefined);

/** Returns a hash (FNV-1a) of a value's JSON, which tells values apart without storing them. */
export function fingerprint(value: unknown): number {
  let hash = 0x811c9dc5;
  for (const char of stringify(unlessEmpty(value) ?? null)) hash = Math.imul(hash ^ char.codePointAt(0)!, 0x01000193);
  return hash;
}

/** Parses JSON, with bigints where the shape says. */
export function parse(json: string, shape: Bigints | undefined): unknown {
  const value: unknown = JSON.parse(json);
  return shape ? revive(value, JSON.parse(replaceNumbers(json, (literal) => `"${literal}"`)), shape) : value;
}

/** Puts the bigints into a parsed value. literal is the same value with each number as a string. */
function revive(value: unknown, literal: unknown, shape: Bigints): unknown {
  if (shape === true) return typeof value === 'number' && /^-?\d+$/.test(`${literal}`) ? BigInt(`${literal}`) : value;
  if (typeof value !== 'object' || value === null) return value;
  const [members, literals] = [value as Record<string, unknown>, literal as Record<string, unknown>];
  const shapes: [string, Bigints][] = Array.isArray(shape)
    ? Object.keys(members).map((name) => [name, shape[0]])
    : Object.entries(shape);
  for (const [name, inner] of shapes) {
    if (Object.hasOwn(members, name)) members[name] = revive(members[name], literals[name], inner);
  }
  for (const name of '$union' in shape ? Object.keys(members) : []) {
    if (!/^as[A-Z]/.test(name)) continue;
    Object.assign(members, members[name]); // the fields of its variant
    delete members[name];
  }
  return value;
}
