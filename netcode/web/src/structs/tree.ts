// Builds the state of a game of package structs as a tree of plain objects, from the rows that a client has.

import { type Entity, plainObject } from '../client/entity.js';
import { isInPlace, type Splice, spliced } from '../client/sorted.js';
import { type Edit, Groups, type Member, ROOT_KEY } from './groups.js';
import type { Container, Layout, TextLookup } from './layout.js';

/** Where the rows come from. */
export interface RowSource {
  /** In ascending order of id. Rows and lists are never modified, so the same object means no change. */
  rows(kind: string): readonly Entity[];
  /** The id that the server knows a row by. */
  serverId(id: number): number;
  text: TextLookup;
}

/** One element of a container. */
export interface Entry {
  /** What identifies it in its container: its id field, or else its map key, or else the key of its row. */
  readonly id: unknown;
  /** Its map key or its index in an array; in a slice, it is empty. */
  readonly key: number | string;
  readonly value: unknown;
  /** One for each child of its container. */
  readonly children: readonly Branch[];
  /** What it was made of. */
  readonly rows: Member['rows'];
}

/** A container in one element, with its value. A packed one has no entries. */
export interface Branch {
  readonly container: Container;
  readonly value: unknown;
  readonly entries: readonly Entry[];
  /** How the entries follow from those of the tree before, if that is known. */
  readonly edit?: { readonly before: readonly Entry[]; readonly splice: Splice };
  /** The items of a packed list. The next list is made of these, because the page may have sorted its value. */
  readonly scalars?: readonly unknown[];
}

export interface Tree {
  /** Undefined if the root's row is missing. */
  readonly root: unknown;
  readonly top: Branch;
}

type Node = Record<string, unknown>;

const NINE = 57;
const NONE: readonly never[] = [];

/** Builds one tree after the other, at the cost of the rows that have changed. */
export class TreeBuilder {
  private readonly root: Groups;

  constructor(
    readonly layout: Layout,
    readonly source: RowSource,
  ) {
    this.root = new Groups(layout.root, layout.keyMask);
  }

  /**
   * Builds the tree of the present rows. With an earlier one, every part that is equal to its counterpart there is that
   * same object. The earlier tree is only read.
   */
  build(before?: Tree): Tree {
    this.root.update(this.source);
    const top = this.branch(this.root, ROOT_KEY, before?.top);
    return top === before?.top ? before : { root: top.value, top };
  }

  private branch(groups: Groups, parent: number, before: Branch | undefined): Branch {
    const { container } = groups;
    const earlier = before?.container === container ? before : undefined;
    const group = groups.byParent.get(parent);
    const wasEmpty = (earlier?.scalars ?? earlier?.entries)?.length === 0;
    if (earlier && (group ? group.branch === earlier : wasEmpty)) return earlier;
    const members = group?.members ?? NONE;
    const edit = earlier && group?.edit?.base === earlier ? group.edit : undefined;
    let branch: Branch;
    if (container.packed) branch = this.packed(container, members, earlier, edit);
    else branch = edit ? this.edited(groups, edit) : this.whole(groups, members, earlier);
    if (group) {
      group.branch = branch;
      group.edit = undefined;
    }
    return branch;
  }

  private whole(groups: Groups, members: readonly Member[], earlier: Branch | undefined): Branch {
    const { container } = groups;
    const candidates = earlier?.entries ?? NONE;
    const find = candidates.length > 0 ? finder(() => candidates) : () => undefined;
    const entries = members.map((m, i) => this.entry(groups, m, candidates[i], find));
    return { container, entries, value: collectLike(earlier, container, entries) };
  }

  private edited(groups: Groups, { base, splice, added }: Edit): Branch {
    const { container, entries: before } = base;
    const find = finder(() => splice.removed.map((at) => before[at]!));
    const inPlace = isInPlace(splice);
    const likely = (m: Member, i: number) => (inPlace ? before[splice.removed[i]!] : m.entry);
    const fresh = added.map((m, i) => this.entry(groups, m, likely(m, i), find));
    let sameEntries = inPlace;
    let sameValues = inPlace;
    for (let i = 0; sameValues && i < fresh.length; i++) {
      const old = before[splice.removed[i]!]!;
      sameEntries &&= old === fresh[i];
      sameValues = old.key === fresh[i]!.key && Object.is(old.value, fresh[i]!.value);
    }
    if (sameEntries) return base;
    const entries = spliced(before, splice, fresh);
    const differs = inPlace && container.shape === 'slice';
    const value = sameValues ? base.value : collectLike(differs ? undefined : base, container, entries);
    return { container, entries, value, edit: { before, splice } };
  }

  /** The entry of a member. Its counterpart in the earlier tree is likely, or else what find returns for its id. */
  private entry(groups: Groups, m: Member, likely: Entry | undefined, find: (id: unknown) => Entry | undefined): Entry {
    const c = groups.container;
    const { text } = this.source;
    const { rows } = m;
    const mapKey = c.mapKey?.decode(rows[0]!, text) as Entry['key'] | undefined;
    const key = c.mapKey ? (c.ordered ? mapKey! : String(mapKey)) : c.shape === 'array' ? m.at : '';
    const idRow = c.id && rows[c.id.part];
    const id = idRow ? c.id!.column.decode(idRow, text) : c.mapKey ? key : m.key;
    const old = likely?.id === id ? likely : find(id);
    const children = c.children.length === 0 ? NONE : this.branches(groups, m.key, old);
    if (old?.key === key && sameRows(old.rows, rows) && sameItems(old.children, children)) return (m.entry = old);
    const value = this.element(c, rows, children);
    return (m.entry = { id, key, rows, children, value: old ? share(old.value, value, children) : value });
  }

  private branches(groups: Groups, key: number, old: Entry | undefined): Branch[] {
    return groups.children.map((child, n) => this.branch(child, key, old?.children[n]));
  }

  private element(c: Container, rows: readonly (Entity | undefined)[], children: readonly Branch[]): unknown {
    const { text } = this.source;
    let value: unknown = plainObject(c);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i];
      if (!row) continue;
      const { columns } = c.parts[i]!;
      for (let n = 0; n < columns.length; n++) value = assign(value, columns[n]!.path, columns[n]!.decode(row, text));
    }
    let unions: unknown[] | undefined;
    for (let n = 0; n < children.length; n++) {
      const child = children[n]!;
      if (child.container.variant) addVariant(value, child, (unions ??= []));
      else if (child.value !== undefined) value = assign(value, child.container.path, child.value);
    }
    return value;
  }

  /** A list of scalars. Of the rows before the first one that moves, only those that have changed are decoded. */
  private packed(c: Container, members: readonly Member[], earlier: Branch | undefined, edit?: Edit): Branch {
    const { columns } = c.parts[0]!;
    const before = earlier?.scalars ?? NONE;
    const decode = (index: number) => {
      const { at: end, rows } = members[index]!;
      const start = members[index - 1]?.at ?? 0;
      for (let i = start; i < end; i++) scalars[i] = columns[i - start]!.decode(rows[0]!, this.source.text);
    };
    const { removed, inserted } = edit?.splice ?? { removed: [0], inserted: [0] };
    let kept = edit?.samePlaces ? members.length : Math.min(removed[0] ?? Infinity, inserted[0] ?? Infinity);
    if ((members[kept - 1]?.at ?? 0) > before.length) kept = 0;
    const scalars = before.slice(0, members[kept - 1]?.at ?? 0);
    for (const index of removed) if (index < kept) decode(index);
    // The list ends at a gap: a slow connection has left out a row.
    for (let i = kept; i < members.length && members[i]!.at - scalars.length <= columns.length; i++) decode(i);
    if (earlier && sameItems(before, scalars)) return earlier;
    return { container: c, entries: NONE, scalars, value: scalars.slice() };
  }
}

/** Returns a function that finds entries by id. It asks for them when it is first called. */
function finder(entries: () => readonly Entry[]): (id: unknown) => Entry | undefined {
  let byId: Map<unknown, Entry> | undefined;
  return (id) => (byId ??= new Map(entries().map((e) => [e.id, e]))).get(id);
}

/** Whether two versions of an element's rows differ in their rank at most. */
function sameRows(a: Member['rows'], b: Member['rows']): boolean {
  for (let part = 0; part < a.length; part++) {
    const old = a[part];
    const row = b[part];
    if (old === row) continue;
    if (!old || !row) return false;
    for (const name in row) if (old[name] !== row[name] && name !== '$at') return false;
  }
  return true;
}

/** As collect, but the earlier value if that has the same items. */
function collectLike(earlier: Branch | undefined, c: Container, entries: readonly Entry[]): unknown {
  if (c.shape === 'map') return earlier && sameContent(earlier.entries, entries) ? earlier.value : collect(c, entries);
  const value = collect(c, entries);
  const isCollection = c.shape !== 'pointer' && c.shape !== 'struct';
  return isCollection && sameItems(earlier?.value, value) ? earlier!.value : value;
}

function sameContent(a: readonly Entry[], b: readonly Entry[]): boolean {
  return a.length === b.length && a.every(({ key, value }, i) => key === b[i]!.key && Object.is(value, b[i]!.value));
}

/** The value of a container that has these entries. */
function collect(c: Container, entries: readonly Entry[]): unknown {
  switch (c.shape) {
    case 'slice':
      return entries.map((e) => e.value);
    case 'map': {
      const pairs = entries.map((e) => [e.key, e.value] as const);
      return c.ordered ? new Map(pairs) : Object.fromEntries(pairs); // which defines even __proto__ as a property
    }
    case 'array': {
      const slots = Array.from<unknown>({ length: c.length }).fill(null);
      for (const e of entries) slots[e.key as number] = e.value;
      return slots;
    }
    default:
      return entries[0]?.value ?? (c.shape === 'pointer' ? null : undefined);
  }
}

/** Sets a value at a path, creating the objects and short arrays on the way. Returns the element. */
function assign(element: unknown, path: readonly string[], value: unknown): unknown {
  if (path.length === 0) return value;
  let node = (isIndex(path[0]!) && !Array.isArray(element) ? (element = []) : element) as Node;
  for (let i = 0; i < path.length - 1; i++) {
    const name = path[i]!;
    if (!Object.hasOwn(node, name)) node[name] = isIndex(path[i + 1]!) ? [] : {};
    node = node[name] as Node;
  }
  node[path[path.length - 1]!] = value;
  return element;
}

/**
 * Gives a union in an element the fields of a variant, unless it is among those that are complete. Rows are predicted
 * and texts are not, so the row decides the kind.
 */
function addVariant(element: unknown, { container, value }: Branch, complete: unknown[]): void {
  const union = container.path.slice(0, -1).reduce((v, name) => (v as Node | undefined)?.[name], element);
  if (!isNode(union) || complete.includes(union)) return;
  if (value) complete.push(Object.assign(union, value, { ['kind']: container.variant }));
  else if (union['kind'] === container.variant) union['kind'] = 'unknown';
}

function isIndex(name: string): boolean {
  return name.charCodeAt(0) <= NINE; // no identifier starts with a digit
}

function isNode(v: unknown): v is Node {
  return typeof v === 'object' && v !== null;
}

/** Whether two arrays, or two objects, have identical items. */
function sameItems(old: unknown, fresh: unknown): boolean {
  if (!isNode(old) || !isNode(fresh)) return false;
  if (Array.isArray(old) && Array.isArray(fresh)) {
    if (old.length !== fresh.length) return false;
    for (let i = 0; i < old.length; i++) if (!Object.is(old[i], fresh[i])) return false;
    return true;
  }
  let count = 0;
  for (const name in fresh) {
    if (!Object.is(old[name], fresh[name])) return false;
    count++;
  }
  return count === Object.keys(old).length;
}

/**
 * Returns old if a fresh element equals it; otherwise fresh, with its unchanged structs taken from old. It leaves the
 * values of the element's containers alone: they are shared already, and may belong to the earlier tree.
 */
function share(old: unknown, fresh: unknown, containers: readonly Branch[]): unknown {
  if (!isNode(old) || !isNode(fresh)) return fresh;
  for (const { container, value } of containers) {
    if (value === fresh || (container.variant && isNode(value) && Object.values(value).includes(fresh))) return fresh;
  }
  for (const name in fresh) if (isNode(fresh[name])) fresh[name] = share(old[name], fresh[name], containers);
  return sameItems(old, fresh) ? old : fresh;
}
