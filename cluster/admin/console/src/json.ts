// JSON of games, as it was written. JSON.parse rounds 64-bit integers and sorts members whose names are numbers.

/** A number with all its digits. */
export class Digits {
  constructor(readonly text: string) {}
}

export type Json = null | boolean | string | Digits | Json[] | Map<string, Json>;

/** Strings, brackets and bare words. In valid JSON, commas and colons add nothing to these. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s"[\]{},:]+/g;

/** Parses JSON. Errors are SyntaxErrors. */
export function parse(json: string): Json {
  JSON.parse(json);
  const tokens = json.match(TOKEN)!;
  let at = 0;
  const next = (): Json => {
    const token = tokens[at++]!;
    if (token === '[') {
      const list: Json[] = [];
      while (tokens[at] !== ']') list.push(next());
      at++;
      return list;
    }
    if (token === '{') {
      const members = new Map<string, Json>();
      while (tokens[at] !== '}') members.set(next() as string, next());
      at++;
      return members;
    }
    return /^[-\d]/.test(token) ? new Digits(token) : (JSON.parse(token) as Json);
  };
  return next();
}

/** Writes JSON: compact, or with a line for each value if margin is a line break. */
export function stringify(value: Json, margin = ''): string {
  if (value instanceof Digits) return value.text;
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  const inner = margin && `${margin}  `;
  const [open, close] = value instanceof Map ? '{}' : '[]';
  const label = (name: string): string => (value instanceof Map ? `${JSON.stringify(name)}:${margin && ' '}` : '');
  const parts = members(value).map(([name, x]) => inner + label(name) + stringify(x, inner));
  return `${open}${parts.join(',')}${parts.length > 0 ? margin : ''}${close}`;
}

/** The members of an object, or the elements of a list by their index. Other values have none. */
export function members(value: Json | undefined): [name: string, value: Json][] {
  if (value instanceof Map) return [...value];
  return Array.isArray(value) ? value.map((x, i) => [String(i), x]) : [];
}

/** The value at a path, if there is one. */
export function at(value: Json | undefined, ...path: (string | number)[]): Json | undefined {
  for (const step of path) {
    if (Array.isArray(value)) value = value[Number(step)];
    else value = value instanceof Map ? value.get(String(step)) : undefined;
  }
  return value;
}

const written = (value: Json | undefined): string => (value === undefined ? 'nothing' : stringify(value));

/** Applies the edits that lead from base to mine to theirs. Where both changed a value or a list, mine counts. */
export function merge(base: Json | undefined, mine: Json | undefined, theirs: Json | undefined): Json | undefined {
  if (written(base) === written(mine)) return theirs;
  if (!(base instanceof Map && mine instanceof Map && theirs instanceof Map)) return mine;
  const merged = new Map<string, Json>();
  for (const name of new Set([...theirs.keys(), ...mine.keys()])) {
    const value = merge(base.get(name), mine.get(name), theirs.get(name));
    if (value !== undefined) merged.set(name, value);
  }
  return merged;
}

/** How much of a value a difference shows, characters. */
const GLIMPSE = 60;

/** Lists what differs, such as "Bag.Gold: 5 → 7". */
export function differences(from: Json | undefined, to: Json | undefined, path: string[] = []): string[] {
  if (written(from) === written(to)) return [];
  if ((from instanceof Map && to instanceof Map) || (Array.isArray(from) && Array.isArray(to))) {
    const names = new Set([...members(from), ...members(to)].map(([name]) => name));
    return [...names].flatMap((name) => differences(at(from, name), at(to, name), [...path, name]));
  }
  const values = [from, to].map(written).map((s) => (s.length > GLIMPSE ? `${s.slice(0, GLIMPSE)}…` : s));
  return [`${path.join('.') || 'Value'}: ${values.join(' → ')}`];
}
