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
    if (exact === undefined) return undefined as never;
    const change = find(this.changes, exact);
    return (change ? copyOf(this.#layout.elem, change.element) : this.stored?.get(exact)) as never;
  }

  set(key: Key, element: unknown): void {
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
  }

  update(key: Key, change: (element: unknown) => void): boolean {
    const element: unknown = this.get(key);
    if (element === undefined) return false;
    const exact = this.#exact(key)!;
    const before = find(this.changes, exact)?.element;
    change(element);
    if (!this.has(exact)) return true;
    if (find(this.changes, exact)?.element !== before) {
      throw new TypeError('an element of a collection was written during its own update; change the argument instead');
    }
    this.set(exact, element);
    return true;
  }

  delete(key: Key): boolean {
    this.#checkWritable();
    if (!this.has(key)) return false;
    this.changes = put(this.changes, this.#exact(key)!, undefined);
    this.size--;
    return true;
  }

  clear(): void {
    this.#checkWritable();
    this.stored = this.changes = undefined;
    this.size = 0;
  }

  from(key: Key): IterableIterator<[Key, never]> {
    const { elem, lowest } = this.#layout;
    const first = this.#exact(typeof key === 'number' ? Math.max(Math.ceil(key), lowest) : key);
    return first === undefined ? [].values() : merge(elem, this.stored, this.changes, first);
  }

  entries(): IterableIterator<[Key, never]> {
    return merge(this.#layout.elem, this.stored, this.changes, undefined);
  }

  [Symbol.iterator](): IterableIterator<[Key, never]> {
    return this.entries();
  }

  keys(): IterableIterator<Key> {
    return column(this.entries(), 0);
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
): Generator<[Key, never]> {
  const changed = changesFrom(changes, first);
  let next = changed.next().value;
  for (const entry of stored?.from(first) ?? []) {
    let replaced = false;
    for (; next && !isBefore(entry[0], next.key); next = changed.next().value) {
      replaced = next.key === entry[0];
      if (next.element !== undefined) yield [next.key, copyOf(elem, next.element) as never];
    }
    if (!replaced) yield entry as [Key, never];
  }
  for (; next; next = changed.next().value) {
    if (next.element !== undefined) yield [next.key, copyOf(elem, next.element) as never];
  }
}
