// The value of a collection: what a tick has changed, on top of what the server has. Games do not import this module.

import { type Change, changesFrom, find, isBefore, type Key, put } from './changes.ts';
import type { Collection } from './collection.ts';
import type { Shape } from './types.ts';
import { copyOf } from './values.ts';

/** A collection as the server has it. Each element that it returns is a new copy. @internal */
export interface Stored {
  /** See package copying. */
  readonly handle: number;
  has(key: Key): boolean;
  get(key: Key): unknown;
  /** Without a key, it begins with the lowest. */
  from(key: Key | undefined): Iterable<[Key, unknown]>;
}

/** Is told of the elements that handlers hold; see runtime/copies.ts. @internal */
export interface Watcher {
  /** Returns an error with the present stack, or nothing. */
  site(): Error | undefined;
  /** The collection has handed out an element, or has `stored` a copy of it. */
  copied(collection: object, key: Key, shape: Shape, element: unknown, site: Error | undefined, stored?: boolean): void;
  /** An element is being replaced or deleted. Without a key, all are. */
  replaced(collection: object, key: Key | undefined): void;
}

interface Layout {
  readonly key: Shape;
  readonly elem: Shape;
  /** The field that must equal the key. */
  readonly id: string | undefined;
  /** Of keys that are integers. */
  readonly lowest: number;
  readonly highest: number;
}

/** Whether handlers have begun to run. A collection that was made before belongs to a module, and so to all matches. */
let serving = false;

/** A browser has none. */
let watcher: Watcher | undefined;

/** @internal */
export class Overlay implements Collection<Key, unknown> {
  size = 0;
  stored: Stored | undefined = undefined;
  /** Their elements are never handed out or changed, so that copies can share them. */
  changes: Change | undefined = undefined;

  readonly #layout: Layout;
  readonly #constant = !serving;

  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /** Makes all collections read-only that the game has made so far. */
  sealModules(): void {
    serving = true;
  }

  /** Sets the watcher of all collections. */
  watchAll(by: Watcher): void {
    watcher = by;
  }

  clone(): Overlay {
    return this.with(this.stored, this.size, this.changes);
  }

  /** Returns another collection of the same type. */
  with(stored: Stored | undefined, size: number, changes: Change | undefined): Overlay {
    const other = new Overlay(this.#layout);
    other.stored = stored;
    other.size = size;
    other.changes = changes;
    return other;
  }

  /** Returns a key as the server has it, or `undefined` for a number that no element can have. */
  #exact(key: Key): Key | undefined {
    const { key: { kind }, lowest, highest } = this.#layout;
    if (typeof key === 'string' && kind === 'string') return key.replace(/\p{Surrogate}/gu, '\ufffd');
    if (typeof key !== 'number' || kind === 'string' || Number.isNaN(key)) throw this.#misfit(key);
    return Number.isInteger(key) && key >= lowest && key <= highest ? key + 0 : undefined; // the sum is never -0
  }

  #misfit(key: unknown): Error {
    const shown = typeof key === 'string' ? JSON.stringify(key.slice(0, 64)) : String(key);
    return new TypeError(`a key of a collection is ${shown}, which does not fit ${this.#layout.key.kind}`);
  }

  #checkWritable(): void {
    if (this.#constant && serving) {
      throw new TypeError("a module's collection is read-only, because all matches share it; use its clone()");
    }
  }

  has(key: Key): boolean {
    const exact = this.#exact(key);
    if (exact === undefined) return false;
    const change = find(this.changes, exact);
    return change ? change.element !== undefined : this.stored?.has(exact) === true;
  }

  get(key: Key): never {
    const exact = this.#exact(key);
    const element = this.#copy(exact);
    if (typeof element === 'object') watcher?.copied(this, exact!, this.#layout.elem, element, watcher.site());
    return element;
  }

  #copy(exact: Key | undefined): never {
    if (exact === undefined) return undefined as never;
    const change = find(this.changes, exact);
    return (change ? copyOf(this.#layout.elem, change.element) : this.stored?.get(exact)) as never;
  }

  set(key: Key, element: unknown): void {
    watcher?.replaced(this, this.#exact(key));
    this.#store(key, element);
  }

  #store(key: Key, element: unknown): void {
    this.#checkWritable();
    const { elem, id } = this.#layout;
    const exact = this.#exact(key);
    if (exact === undefined) throw this.#misfit(key);
    if (element === undefined || element === null) throw new TypeError(`an element of a collection is ${element}`);
    const own = id === undefined ? exact : (element as Record<string, unknown>)[id];
    if (own !== exact) {
      throw new TypeError(`the key ${key} of a collection differs from ${elem.name}.${id}, which is ${String(own)}; ` +
        'use that field as the key, or give the keys another type');
    }
    const copy = copyOf(elem, element);
    if (!this.has(exact)) this.size++;
    this.changes = put(this.changes, exact, copy);
    if (typeof element === 'object') watcher?.copied(this, exact, elem, element, watcher.site(), true);
  }

  update(key: Key, change: (element: unknown) => void): boolean {
    const exact = this.#exact(key)!;
    const element: unknown = this.#copy(exact);
    if (element === undefined) return false;
    const before = find(this.changes, exact)?.element;
    change(element);
    if (!this.has(exact)) return true;
    if (find(this.changes, exact)?.element !== before) {
      throw new TypeError('an element of a collection was written during its own update; change the argument instead');
    }
    this.#store(exact, element);
    return true;
  }

  delete(key: Key): boolean {
    this.#checkWritable();
    if (!this.has(key)) return false;
    this.changes = put(this.changes, this.#exact(key)!, undefined);
    this.size--;
    watcher?.replaced(this, this.#exact(key));
    return true;
  }

  clear(): void {
    this.#checkWritable();
    this.stored = this.changes = undefined;
    this.size = 0;
    watcher?.replaced(this, undefined);
  }

  from(key: Key): IterableIterator<[Key, never]> {
    const { lowest } = this.#layout;
    const first = this.#exact(typeof key === 'number' ? Math.max(Math.ceil(key), lowest) : key);
    return first === undefined ? [].values() : this.#from(first);
  }

  entries(): IterableIterator<[Key, never]> {
    return this.#from(undefined);
  }

  #from(first: Key | undefined): IterableIterator<[Key, never]> {
    const { elem } = this.#layout;
    const site = watcher?.site();
    return merge(elem, this.stored, this.changes, first, (entry) => {
      watcher?.copied(this, entry[0], elem, entry[1], site);
      return entry;
    });
  }

  [Symbol.iterator](): IterableIterator<[Key, never]> {
    return this.entries();
  }

  keys(): IterableIterator<Key> {
    return column(merge(this.#layout.elem, this.stored, this.changes, undefined, (entry) => entry), 0);
  }

  values(): IterableIterator<never> {
    return column(this.entries(), 1);
  }

  toJSON(): object {
    return Object.fromEntries(this);
  }
}

function* column<E extends unknown[], I extends number>(entries: Iterable<E>, index: I): Generator<E[I]> {
  for (const entry of entries) yield entry[index];
}

function* merge(
  elem: Shape,
  stored: Stored | undefined,
  changes: Change | undefined,
  first: Key | undefined,
  handOut: (entry: [Key, never]) => [Key, never],
): Generator<[Key, never]> {
  const changed = changesFrom(changes, first);
  let next = changed.next().value;
  for (const entry of stored?.from(first) ?? []) {
    let replaced = false;
    for (; next && !isBefore(entry[0], next.key); next = changed.next().value) {
      replaced = next.key === entry[0];
      if (next.element !== undefined) yield handOut([next.key, copyOf(elem, next.element) as never]);
    }
    if (!replaced) yield handOut(entry as [Key, never]);
  }
  for (; next; next = changed.next().value) {
    if (next.element !== undefined) yield handOut([next.key, copyOf(elem, next.element) as never]);
  }
}
