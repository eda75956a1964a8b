// Finds the elements of a state's lists and maps, which handlers change at will. Games do not import this module.

import type { Key } from './changes.ts';

type Element = Record<string, unknown>;

/** An index costs as much as so many searches. So it is made, or made again, only after those. */
const searchesPerIndex = 16;

/** The places of a list's elements by their ids, when it had this length and this last element. */
interface Places {
  readonly byID: Map<unknown, number>;
  length: number;
  last: Element | undefined;
  searches: number;
}

const placesOf = new WeakMap<Element[], Places>();

/**
 * Returns the element of a list with an id. What the index has is checked. What it lacks counts as absent while the
 * list has the same length and last element, unless the caller is `expecting` it. @internal
 */
export function elementOf(list: Element[], id: string, key: unknown, expecting: boolean): Element | undefined {
  let places = placesOf.get(list);
  if (!places) placesOf.set(list, (places = { byID: new Map(), length: -1, last: undefined, searches: 0 }));
  const { byID } = places;
  const place = byID.get(key);
  if (place !== undefined && list[place]?.[id] === key) return list[place];
  const isCurrent = places.length === list.length && places.last === list.at(-1);
  if (place === undefined && isCurrent && !expecting) return undefined;
  if (++places.searches === searchesPerIndex) {
    byID.clear();
    for (let i = list.length - 1; i >= 0; i--) byID.set(list[i]?.[id], i);
    Object.assign(places, { length: list.length, last: list.at(-1), searches: 0 });
  }
  for (let i = 0; i < list.length; i++) {
    if (list[i]?.[id] !== key) continue;
    byID.set(key, i);
    return list[i];
  }
  return undefined;
}

const keysOf = new WeakMap<Map<Key, object>, { byElement: Map<object, Key>; searches: number }>();

/** Returns the key under which a map has an object. @internal */
export function keyIn(map: Map<Key, object>, element: object): Key | undefined {
  let keys = keysOf.get(map);
  if (!keys) keysOf.set(map, (keys = { byElement: new Map(), searches: 0 }));
  const known = keys.byElement.get(element);
  if (known !== undefined && map.get(known) === element) return known;
  if (++keys.searches % searchesPerIndex === 0) for (const [key, value] of map) keys.byElement.set(value, key);
  for (const [key, value] of map) if (value === element) return key;
  return undefined;
}
