// Finds writes that are lost because they went to a copy of a collection's element. Only development and tests pay for
// this.

import type { Key } from '../game/changes.ts';
import type { Watcher } from '../game/overlay.ts';

/** How many objects of one handler are watched, and for how many of its calls the line is kept, which is slow. */
const maxWatched = 1 << 16;
const maxSites = 16;

/** An element of a collection, until it is replaced or deleted. Then its copies no longer matter. */
interface Original {
  readonly name: string;
  gone: boolean;
}

/** One copy of an element. */
interface Copy {
  readonly of: Original;
  readonly site: Error | undefined;
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const contentsOf = (value: object): unknown[] => (value instanceof Map ? [...value].flat() : Object.values(value));

/** Visits the objects of a value, but not the elements of collections. `visit` returns whether to look inside. */
function walk(root: unknown, visit: (value: object, contents: unknown[]) => boolean): void {
  for (const open = [root]; open.length > 0; ) {
    const value = open.pop();
    if (!isObject(value)) continue;
    const contents = contentsOf(value);
    if (visit(value, contents) && !('sealModules' in value)) for (const inner of contents) open.push(inner);
  }
}

export class Copies implements Watcher {
  private running = false;
  private sites = 0;
  private readonly originals = new Map<object, Map<Key, Original>>(); // by collection
  private readonly watched = new Map<object, { copy: Copy; contents: unknown[] }>();

  /**
   * Runs a handler. It throws if that has changed a copy, and has neither stored it, put it elsewhere in the state, nor
   * replaced or deleted its element. After a refusal, nothing was meant to be stored.
   */
  check<T>(state: unknown, handler: () => T): T {
    this.running = true;
    try {
      const result = handler();
      if (!(isObject(result) && '$refused' in result)) this.findLost(state);
      return result;
    } finally {
      this.running = false;
      this.sites = 0;
      this.originals.clear();
      this.watched.clear();
    }
  }

  site(): Error | undefined {
    return this.running && this.sites++ < maxSites ? new TypeError() : undefined;
  }

  copied(collection: object, key: Key, name: string, element: unknown, site: Error | undefined): void {
    const { originals, watched } = this;
    if (!this.running || !isObject(element)) return;
    const byKey = originals.get(collection) ?? new Map<Key, Original>();
    const copy = { of: byKey.get(key) ?? { name, gone: false }, site };
    if (watched.size < maxWatched) originals.set(collection, byKey.set(key, copy.of));
    walk(element, (value, contents) => {
      const known = watched.get(value);
      if (known ? known.copy === copy : watched.size >= maxWatched) return false;
      watched.set(value, { copy, contents });
      return true;
    });
    if (watched.size >= maxWatched && !byKey.has(key)) copy.of.gone = true; // `replaced` would not find it
  }

  replaced(collection: object, key: Key | undefined): void {
    const byKey = this.originals.get(collection);
    if (!byKey) return;
    for (const each of key === undefined ? [...byKey.keys()] : [key]) {
      const original = byKey.get(each);
      if (original) original.gone = true;
      byKey.delete(each);
    }
  }

  private findLost(state: unknown): void {
    let inState: Set<object> | undefined;
    for (const [value, { copy, contents }] of this.watched) {
      if (copy.of.gone) continue;
      const now = contentsOf(value);
      if (now.length === contents.length && now.every((member, i) => Object.is(member, contents[i]))) continue;
      if (!inState) {
        const all = (inState = new Set<object>());
        walk(state, (part) => all.size < all.add(part).size);
      }
      if (inState.has(value)) continue;
      const error = copy.site ?? new TypeError();
      error.message = `a write to a collection's ${copy.of.name} is lost, because get, set and loops copy elements: ` +
        'change it inside update(key, (element) => { ... }), or only try a change on your own copy, as { ...element }';
      throw error;
    }
  }
}
