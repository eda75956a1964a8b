// The values of the type `json`, and their text. Games do not import this module.

import type { Shape } from './types.ts';

type Members = Record<string, unknown>;

/** Is maxDepth in package copying. It also ends a cycle. */
const maxDepth = 64;

/** Returns the place and the name of what JSON cannot hold, if a value has that. */
function misfitIn(value: unknown, depth: number): string | undefined {
  if (value === null || Number.isFinite(value)) return undefined;
  if (typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number' || value === undefined) return ` is ${value}`;
  if (typeof value !== 'object') return ` is a ${typeof value}`;
  if (depth === maxDepth) return ` has more than ${maxDepth} levels, or contains itself`;
  const isArray = Array.isArray(value);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (!isArray && prototype && prototype !== Object.prototype) return ` is an instance of ${value.constructor?.name}`;
  for (const key of isArray ? value.keys() : Object.keys(value)) {
    const member = (value as Members)[key];
    const found = member === undefined && !isArray ? undefined : misfitIn(member, depth + 1); // it reads the same
    if (found) return found.startsWith(' has') ? found : (isArray ? `[${key}]` : `.${key}`) + found;
  }
  return undefined;
}

/** Returns the text of a value, or throws if that would not give it back. `name` is for the message. @internal */
export function toText(value: unknown, name: string): string {
  const misfit = misfitIn(value, 0);
  if (misfit) throw new TypeError(`${name}${misfit}, which does not fit its type json`);
  return JSON.stringify(value);
}

/** Returns the value of a text. One that is no JSON was stored by a string field, and stays a string. @internal */
export function fromText(text: string): unknown {
  try {
    return text === '' ? null : JSON.parse(text);
  } catch {
    return text;
  }
}

/** Is dynamic.KeyMember. @internal */
export const keyMember = 'mapKey';

const differsAsSent = ({ kind, kindOf, entry, elem, fields = [] }: Shape): boolean =>
  kind === 'json' || !!kindOf || !!entry ||
  (!!elem && differsAsSent(elem)) || fields.some(([, f]) => differsAsSent(f.shape));

/**
 * Returns a value, which may lack fields, as a client sends it: with the text of each `json`, the kind of each element
 * of an `anyOf`, and the entries of each `orderedMap`. @internal
 */
export function withTexts(shape: Shape | undefined, value: unknown, name = 'the value'): unknown {
  if (!shape || value === undefined || !differsAsSent(shape)) return value;
  if (shape.kind === 'json') return toText(value, name);
  if (typeof value !== 'object' || value === null) return value;
  if (shape.kind === 'optional') return withTexts(shape.elem, value, name);
  if (shape.entry && value instanceof Map) {
    const { entry } = shape;
    const fieldsOf = (v: unknown) => withTexts(entry, entry.entryOf ? v : { value: v }, name) as object;
    return Array.from(value, ([key, v]) => ({ [keyMember]: key, ...fieldsOf(v) }));
  }
  if (Array.isArray(value)) return value.map((element) => withTexts(shape.elem, element, name));
  const { variants } = shape;
  const kind = shape.kindOf?.(value);
  if (kind) value = { ...value, kind };
  const { fields } = variants?.get((value as Members)['kind'] as string) ?? variants?.values().next().value ?? shape;
  const inner = (key: string) => shape.elem ?? fields?.find(([field]) => field === key)?.[1].shape;
  const entries: [string, unknown][] = value instanceof Map ? [...value] : Object.entries(value as object);
  return Object.fromEntries(entries.map(([key, v]) => [key, withTexts(inner(key), v, `${shape.name}.${key}`)]));
}

/** Makes a Map an object and a Set an array, as the server has them. @internal */
export function plain(value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}

/** Is JSON.stringify, with each Map and Set as `plain` returns it. @internal */
export function stringify(value: unknown): string {
  return JSON.stringify(value, (_, member: unknown) => plain(member)) ?? '';
}
