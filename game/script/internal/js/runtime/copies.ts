// Finds writes that are lost because they went to a copy of a collection's element. While a handler runs, it only
// appends to lists. It looks closer once it has found a copy that has changed.

import type { Key } from '../game/changes.ts';
import type { Watcher } from '../game/overlay.ts';
import type { Shape } from '../game/types.ts';
import { variantShape } from '../game/values.ts';

/** Up to so many values, the reads of one handler are noted. */
const maxNoted = 1 << 20;

/** For so many of its calls the line is kept, which is slow. */
const maxSites = 16;

/** One copy of an element. */
interface Copy {
  readonly collection: object;
  readonly key: Key;
  readonly shape: Shape;
  readonly site: Error | undefined;
  /** Where its objects end in `Copies.noted`. */
  readonly end: number;
}

/** An element has been replaced or deleted, or without a key all have. So its earlier copies no longer matter. */
interface Replacement {
  readonly collection: object;
  readonly key: Key | undefined;
  /** The length of `Copies.noted` then. */
  readonly at: number;
}

/** An object of a copy, and its place in `Copies.noted`. */
type Changed = [copy: Copy, at: number];

type Members = Record<string, unknown>;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Returns the objects of the state, without the elements of collections. */
function objectsOf(state: unknown): Set<unknown> {
  const all = new Set([state]);
  for (const value of all) {
    if (!isObject(value) || 'sealModules' in value) continue;
    const members = value instanceof Map ? value.values() : Object.values(value);
    for (const inner of members) if (isObject(inner)) all.add(inner);
  }
  return all;
}

/** Reports whether an object still has the members that `noted` has from `at` up to `end`. */
function isUnchanged(value: object, noted: unknown[], at: number, end: number): boolean {
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!Object.is(value[i], noted[at++])) return false;
  } else if (value instanceof Map) {
    for (const [key, member] of value) if (key !== noted[at++] || !Object.is(member, noted[at++])) return false;
  } else if (value instanceof Set) {
    for (const member of value) if (member !== noted[at++]) return false;
  } else {
    for (const key in value) if (!Object.is((value as Members)[key], noted[at++])) return false;
  }
  return at === end;
}

export class Copies implements Watcher {
  private running = false;
  private sites = 0;
  /** For each object of each copy: the object, where the next one begins, and its members. */
  private noted: unknown[] = [];
  private copies: Copy[] = [];
  private replacements: Replacement[] = [];

  /** With `lines`, an error names the line that has got the copy, and not only the handler. */
  constructor(private readonly lines: boolean) {}

  /**
   * Runs a handler. It calls `lose` if that has changed a copy, and has neither stored it, put it elsewhere in the
   * state, nor replaced or deleted its element. After a refusal, nothing was meant to be stored.
   */
  check(state: unknown, handler: () => unknown, lose: (error: Error) => void): unknown {
    this.running = true;
    try {
      const result = handler();
      const lost = this.copies.length > 0 && !(isObject(result) && '$refused' in result) && this.findLost(state);
      if (lost) lose(errorOf(lost));
      return result;
    } finally {
      this.running = false;
      this.sites = 0;
      if (this.copies.length > 0) {
        this.noted = [];
        this.copies = [];
        this.replacements = [];
      }
    }
  }

  site(): Error | undefined {
    return this.lines && this.running && this.sites++ < maxSites ? new TypeError() : undefined;
  }

  copied(collection: object, key: Key, shape: Shape, element: unknown, site: Error | undefined, stored = false): void {
    if (!this.running || !isObject(element) || (this.noted.length >= maxNoted && !stored)) return;
    this.note(shape, element);
    this.copies.push({ collection, key, shape, site, end: this.noted.length });
  }

  replaced(collection: object, key: Key | undefined): void {
    if (this.copies.length > 0) this.replacements.push({ collection, key, at: this.noted.length });
  }

  /** Notes an object, and the declared ones inside it. */
  private note(shape: Shape, value: unknown): void {
    if (!isObject(value)) return;
    const { noted } = this;
    const { kind, elem, fields = [] } = (shape.variants && variantShape(shape, value)) ?? shape;
    if (kind === 'optional') return this.note(elem!, value);
    const start = noted.push(value, 0);
    if (Array.isArray(value)) for (let i = 0; i < value.length; i++) noted.push(value[i]);
    else if (value instanceof Map) for (const [key, member] of value) noted.push(key, member);
    else if (value instanceof Set) for (const member of value) noted.push(member);
    else for (const key in value) noted.push((value as Members)[key]);
    const end = noted.length;
    noted[start - 1] = end;
    const member = kind === 'json' ? shape : elem;
    if (member && kind !== 'collection') for (let i = start; i < end; i++) this.note(member, noted[i]);
    for (let i = 0; i < fields.length; i++) {
      const inner = fields[i]![1].shape;
      if (inner.elem || inner.fields || inner.kind === 'json') this.note(inner, (value as Members)[fields[i]![0]]);
    }
  }

  private findLost(state: unknown): Copy | undefined {
    const { noted } = this;
    let changed: Changed[] = [];
    let at = 0;
    for (const copy of this.copies) {
      for (; at < copy.end; at = noted[at + 1] as number) {
        if (!isUnchanged(noted[at] as object, noted, at + 2, noted[at + 1] as number)) changed.push([copy, at]);
      }
    }
    if (changed.length > 0) changed = this.withoutReplaced(changed);
    if (changed.length === 0) return undefined;
    const latest = new Map<unknown, number>(); // an object that is stored again belongs to that element
    for (at = 0; at < noted.length; at = noted[at + 1] as number) latest.set(noted[at], at);
    changed = changed.filter(([, place]) => latest.get(noted[place]) === place);
    if (changed.length === 0) return undefined;
    const inState = objectsOf(state);
    return changed.find(([, place]) => !inState.has(noted[place]))?.[0];
  }

  private withoutReplaced(changed: Changed[]): Changed[] {
    const last = new Map<object, Map<Key | undefined, number>>();
    for (const { collection, key, at } of this.replacements) {
      last.set(collection, (last.get(collection) ?? new Map<Key | undefined, number>()).set(key, at));
    }
    return changed.filter(([{ collection, key }, at]) => {
      const byKey = last.get(collection);
      return Math.max(byKey?.get(key) ?? 0, byKey?.get(undefined) ?? 0) <= at;
    });
  }
}

function errorOf({ shape, site: error = new TypeError() }: Copy): Error {
  error.message = `a write to a collection's ${shape.name} is lost, because get, set and loops copy elements: ` +
    'change it inside update(key, (element) => { ... }), or only try a change on your own copy, as { ...element }';
  return error;
}
