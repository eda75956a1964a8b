// Finds the elements of a state's lists and maps, which handlers change at will. Games do not import this module.

import type { Key } from './changes.ts';

type Element = Record<string, unknown>;

/** An index costs as much as so many searches. So it is made, or made again, only after those. */
const searchesPerIndex = 16;

const placesOf = new WeakMap<Element[], { byID: Map<unknown, number>; searches: number }>();

/**
 * Returns the element of a list with an id. The index only says where to look first: a handler may have replaced any
 * element or changed its id, so only a search shows that there is none. @internal
 */
export function elementOf(list: Element[], id: string, key: unknown): Element | undefined {
  let places = placesOf.get(list);
  if (!places) placesOf.set(list, (places = { byID: new Map(), searches: 0 }));
  const { byID } = places;
  const known = byID.get(key);
  if (known !== undefined && list[known]?.[id] === key) return list[known];
  let place = 0;
  while (place < list.length && list[place]?.[id] !== key) place++;
  if (place === list.length) return undefined;
  byID.set(key, place);
  if (++places.searches % searchesPerIndex === 0) for (let i = list.length - 1; i >= 0; i--) byID.set(list[i]?.[id], i);
  return list[place];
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
