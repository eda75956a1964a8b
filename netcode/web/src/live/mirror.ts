// A mirror keeps one live object equal to its counterparts in successive trees. It skips the parts that two trees
// share, and follows the edits of their lists, so an update costs what has changed.

import { isInPlace, newIndexes, type Splice, spliced } from '../client/sorted.js';
import { compare, identities, indexes, type PlainList } from '../structs/lists.js';
import type { Branch, Entry } from '../structs/tree.js';
import { ADDED, CHANGED, Events, GONE, type Listener, REMOVED, REPLACED, type Sort } from './events.js';
import { isObject, isUnion, type Members, type Source, sourceOf } from './source.js';

/** What the mirrors of one state share. */
export class Scene extends Events {
  /** By their live objects. */
  readonly mirrors = new WeakMap<object, Mirror>();
  /** In this update no element continues, because a new round has begun. */
  renewing = false;
}

export abstract class Mirror<Live extends object = object> {
  listeners: Listener[] | undefined = undefined;

  constructor(
    protected readonly scene: Scene,
    readonly live: Live,
  ) {
    scene.mirrors.set(live, this);
  }

  /** Whether the live object can continue as this one. */
  abstract fits(source: Source): boolean;

  /** Takes a source that fits, and returns whether anything has changed. */
  update(source: Source): boolean {
    const changed = this.take(source);
    if (changed) this.report(CHANGED);
    return changed;
  }

  /** Reports that the object has left the state, and before that all that is in it. It keeps its values. */
  leave(): void {
    this.reportContentGone();
    this.report(GONE);
  }

  /** Removes the elements of all lists and maps within it, and returns whether there were any. */
  clear(): boolean {
    const changed = this.empty();
    if (changed) this.report(CHANGED);
    return changed;
  }

  protected abstract take(source: Source): boolean;
  protected abstract reportContentGone(): void;
  protected abstract empty(): boolean;

  protected report(sort: Sort, a?: unknown, b?: unknown, c?: unknown): void {
    if (this.listeners) for (const each of this.listeners) if (each.sort === sort) this.scene.add(each, a, b, c);
  }
}

export function mirrorOf(scene: Scene, source: Source): Mirror {
  const { content } = source;
  let mirror: Mirror;
  if (!content) mirror = new StructMirror(scene, source.id);
  else mirror = 'entries' in content ? new EntriesMirror(scene, content) : new ValuesMirror(scene, content.isArray);
  mirror.update(source);
  return mirror;
}

const NO_MEMBERS: Members = {};

export class StructMirror extends Mirror<Members> {
  private value = NO_MEMBERS;
  /** The number of its fields. Those that are shown to some players only can come and go. */
  private size = 0;
  /** Those of the fields that are objects. */
  private inner: Map<string, Mirror> | undefined = undefined;

  constructor(
    scene: Scene,
    private readonly id: unknown,
  ) {
    super(scene, {});
  }

  /** A union of another kind is another object, so that a type that has been narrowed stays true. */
  fits({ value, entry, content, id }: Source): boolean {
    if (content || id !== this.id) return false;
    return entry.children.length === 0 || (value as Members)['kind'] === this.value['kind'] || !isUnion(value, entry);
  }

  protected take({ value: source, entry }: Source): boolean {
    const { value: old, scene: { renewing } } = this;
    const value = (this.value = source as Members);
    let changed = false;
    let size = 0;
    let added = 0;
    for (const name in value) {
      const member = value[name];
      size++;
      if (Object.is(member, old[name]) && !(renewing && isObject(member))) continue;
      const isNew = !Object.hasOwn(old, name);
      if (isNew) added++;
      changed = this.put(name, member, isNew ? undefined : old[name], entry) || changed;
    }
    const lost = this.size + added - size;
    this.size = size;
    if (lost === 0) return changed;
    for (const name in old) {
      if (Object.hasOwn(value, name)) continue;
      changed = this.put(name, undefined, old[name], entry) || changed;
      delete this.live[name];
    }
    return changed;
  }

  private put(name: string, member: unknown, was: unknown, entry: Entry): boolean {
    const old = isObject(was) ? this.inner!.get(name) : undefined;
    const source = isObject(member) ? sourceOf(member, entry) : undefined;
    if (source && old?.fits(source)) return old.update(source);
    old?.leave();
    const mirror = source && mirrorOf(this.scene, source);
    if (mirror) (this.inner ??= new Map()).set(name, mirror);
    else if (old) this.inner!.delete(name);
    this.report(name, (this.live[name] = mirror ? mirror.live : member), old ? old.live : was);
    return true;
  }

  protected reportContentGone(): void {
    this.inner?.forEach((mirror) => mirror.leave());
  }

  protected empty(): boolean {
    let changed = false;
    this.inner?.forEach((mirror) => (changed = mirror.clear() || changed));
    return changed;
  }
}

/** Of a list or a map. */
export abstract class CollectionMirror<Live extends object = object> extends Mirror<Live> {
  /** Returns its elements with their indexes or keys. */
  abstract elements(): [element: unknown, key: unknown][];
}

/** Of a list of plain values. */
class ValuesMirror extends CollectionMirror<unknown[]> {
  private content: PlainList;

  constructor(scene: Scene, isArray: boolean) {
    super(scene, []);
    this.content = { values: [], isArray };
  }

  fits({ content }: Source): boolean {
    return !!content && 'values' in content && content.isArray === this.content.isArray;
  }

  elements(): [unknown, unknown][] {
    return this.content.values.map((value, i) => [value, i]);
  }

  protected take({ content }: Source): boolean {
    return this.become(content as PlainList);
  }

  private become(after: PlainList): boolean {
    const { content: before, live, listeners, scene: { renewing } } = this;
    const [was, is] = [before.values, after.values];
    this.content = after;
    if (listeners?.some(({ sort }) => sort === ADDED || sort === REMOVED)) {
      const { removed, added } = renewing
        ? { removed: indexes(before), added: indexes(after) }
        : compare(before, after);
      for (const i of removed.reverse()) this.report(REMOVED, was[i], i);
      for (const i of added) this.report(ADDED, is[i], i);
    }
    let changed = was.length !== is.length;
    const common = Math.min(was.length, is.length);
    for (let i = 0; i < common; i++) {
      if (Object.is(was[i], is[i])) continue;
      changed = true;
      this.report(REPLACED, (live[i] = is[i]), was[i], i);
    }
    for (let i = common; i < is.length; i++) live[i] = is[i];
    live.length = is.length;
    return changed;
  }

  protected reportContentGone(): void {
    const { values } = this.content;
    if (this.listeners) for (let i = values.length - 1; i >= 0; i--) this.report(REMOVED, values[i], i);
  }

  protected empty(): boolean {
    return this.become({ ...this.content, values: [] });
  }
}

/** The keys of a sorted map are strings, as those of the object that the state has. That also takes numbers. */
class SortedMap extends Map<unknown, unknown> {
  override get(key: unknown): unknown {
    return super.get(String(key));
  }

  override has(key: unknown): boolean {
    return super.has(String(key));
  }
}

type Indexes = readonly number[];
type Collection = unknown[] | Map<unknown, unknown>;

function collectionFor({ container: { shape, ordered } }: Branch): Collection {
  return shape !== 'map' ? [] : ordered ? new Map() : new SortedMap();
}

const emptied = ({ container }: Branch): Branch => ({ container, value: undefined, entries: [] });

/** Of a map, or of a list of structs or containers. */
class EntriesMirror extends CollectionMirror<Collection> {
  private branch: Branch;
  /** One for each entry whose value is an object. */
  private inner: (Mirror | undefined)[] = [];
  /** Predicted entries of a map have one key until their strings are confirmed. The last one counts. */
  private hadEqualKeys = false;

  constructor(scene: Scene, first: Branch) {
    super(scene, collectionFor(first));
    this.branch = emptied(first);
    if (first.container.shape === 'array') this.copyFrom(0);
  }

  fits({ content }: Source): boolean {
    const { shape, ordered } = this.branch.container;
    const c = content && 'entries' in content ? content.container : undefined;
    return c?.shape === shape && c.ordered === ordered;
  }

  elements(): [unknown, unknown][] {
    return this.branch.entries.map((_, i) => [this.elementAt(i), this.keyAt(i)]);
  }

  private elementAt(i: number): unknown {
    return this.inner[i]?.live ?? this.branch.entries[i]!.value;
  }

  private keyAt(i: number): unknown {
    const { container, entries } = this.branch;
    return container.shape === 'slice' ? i : entries[i]!.key;
  }

  protected take({ content }: Source): boolean {
    const [before, after] = [this.branch, content as Branch];
    const splice = !this.scene.renewing && after.edit?.before === before.entries ? after.edit.splice : undefined;
    const was = splice ? splice.removed : indexes(before);
    const is = !splice ? indexes(after) : isInPlace(splice) ? was : newIndexes(splice);
    let inPlace = was.length === is.length && before.container.length === after.container.length;
    for (let i = 0; inPlace && i < is.length; i++) {
      inPlace = was[i] === is[i] && this.continues(is[i]!, after.entries[is[i]!]!);
    }
    if (!inPlace) return this.rearrange(after, was, is, splice);
    this.branch = after;
    let changed = false;
    for (const at of is) changed = this.follow(at, before.entries[at]!) || changed;
    return changed;
  }

  /** Whether the element at an index is that of a later entry. */
  private continues(at: number, later: Entry): boolean {
    const { id, key, value } = this.branch.entries[at]!;
    if (this.scene.renewing || id !== later.id || key !== later.key) return false;
    if (Object.is(value, later.value)) return true;
    return isObject(later.value) && !!this.inner[at]?.fits(sourceOf(later.value, later));
  }

  /** Updates an element that continues. */
  private follow(at: number, earlier: Entry): boolean {
    const entry = this.branch.entries[at]!;
    return entry.value !== earlier.value && !!this.inner[at]?.update(sourceOf(entry.value as object, entry));
  }

  /** Takes a branch in which the entries at the indexes is have taken the place of those at was. */
  private rearrange(after: Branch, was: Indexes, is: Indexes, splice?: Splice): boolean {
    const { branch: before, inner: old, live } = this;
    const earlier = identities(before, was);
    const origins = Array.from(identities(after, is), ([identity, at]) => {
      const from = earlier.get(identity);
      return from !== undefined && this.continues(from, after.entries[at]!) ? from : undefined;
    });
    const kept = new Set(origins);
    const removed = was.filter((at) => !kept.has(at));
    const plain = new Map<unknown, unknown>(); // the plain values that have left a map, by key
    for (const at of removed.toReversed()) {
      this.reportRemoved(at);
      if (!old[at] && live instanceof Map) plain.set(this.keyAt(at), this.elementAt(at));
    }

    const fresh = is.map((at, i) => {
      const entry = after.entries[at]!;
      if (origins[i] !== undefined) return old[origins[i]];
      return isObject(entry.value) ? mirrorOf(this.scene, sourceOf(entry.value, entry)) : undefined;
    });
    this.branch = after;
    this.inner = splice ? spliced(old, splice, fresh) : fresh;
    if (live instanceof Map) this.copyKeys(live, before.entries, was, is);
    else this.copyFrom(after.container.shape === 'slice' ? Math.min(was[0] ?? Infinity, is[0] ?? Infinity) : 0);

    let changed = removed.length > 0;
    is.forEach((at, i) => {
      const from = origins[i];
      if (from !== undefined) {
        changed = this.follow(at, before.entries[from]!) || changed || from !== at;
        return;
      }
      const [element, key] = [this.elementAt(at), this.keyAt(at)];
      changed = true;
      this.report(ADDED, element, key);
      if (plain.has(key) && !Object.is(plain.get(key), element)) this.report(REPLACED, element, plain.get(key), key);
    });
    return changed;
  }

  /** Writes the elements from an index on into the live array. */
  private copyFrom(first: number): void {
    const { container, entries } = this.branch;
    const live = this.live as unknown[];
    if (container.shape === 'array') {
      live.length = container.length;
      live.fill(null);
      entries.forEach(({ key }, i) => (live[key as number] = this.elementAt(i)));
      return;
    }
    for (let i = first; i < entries.length; i++) live[i] = this.elementAt(i);
    live.length = entries.length;
  }

  /** Edits the live map. A Map can only append, so all entries behind one that is out of place are set again. */
  private copyKeys(live: Map<unknown, unknown>, before: readonly Entry[], was: Indexes, is: Indexes): void {
    const { entries } = this.branch;
    const staying = new Set(is.map((at) => entries[at]!.key));
    const leaving = new Set(was.filter((at) => !staying.has(before[at]!.key)));
    for (const at of leaving) live.delete(before[at]!.key);
    let inPlace = Math.min(was[0] ?? entries.length, is[0] ?? entries.length);
    for (let at = inPlace; at < before.length; at++) {
      if (before[at]!.key === entries[inPlace]?.key) inPlace++;
      else if (!leaving.has(at)) break;
    }
    for (const at of is) if (at < inPlace) live.set(entries[at]!.key, this.elementAt(at));
    for (let at = inPlace; at < entries.length; at++) {
      live.delete(entries[at]!.key);
      live.set(entries[at]!.key, this.elementAt(at));
    }
    if (live.size === entries.length && !this.hadEqualKeys) return;
    live.clear();
    entries.forEach(({ key }, at) => live.set(key, this.elementAt(at)));
    this.hadEqualKeys = live.size < entries.length;
  }

  private reportRemoved(at: number): void {
    this.inner[at]?.leave();
    this.report(REMOVED, this.elementAt(at), this.keyAt(at));
  }

  protected reportContentGone(): void {
    for (let at = this.inner.length - 1; at >= 0; at--) this.reportRemoved(at);
  }

  protected empty(): boolean {
    return this.rearrange(emptied(this.branch), indexes(this.branch), []);
  }
}
