// Builds the state of a game of package structs as a tree of plain objects, from the rows that a client has.

import type { Entity } from '../client/view.js';
import type { Container, TextLookup } from './layout.js';

/** Where the rows come from. */
export interface RowSource {
  rows(kind: string): readonly Entity[];
  /** The id that the server knows a row by. */
  serverId(id: number): number;
  text: TextLookup;
}

/** The elements of each container by their keys. */
export type Elements = Map<Container, Map<number, unknown>>;

export interface Tree {
  /** Undefined if the root's row is missing. */
  readonly root: unknown;
  readonly elements: Elements;
  readonly layout: Container;
}

/** Clears the kind in a row's id; what remains is the key of the element. */
const KEY_MASK = 0x83ffffff;
/** The key of the root, which is the parent of rows that name none. */
const ROOT_KEY = 1;

type Node = Record<string, unknown>;

interface Placed {
  readonly key: number;
  readonly at: number;
  readonly row: Entity;
}

/** Builds a tree. With an earlier one, every part that is equal to its counterpart there is that same object. */
export function buildTree(root: Container, source: RowSource, before?: Tree): Tree {
  const builder = new Builder(source, before?.elements);
  return { root: builder.container(root, ROOT_KEY), elements: builder.elements, layout: root };
}

class Builder {
  readonly elements: Elements = new Map();
  /** The rows of first parts by the key of their parent, in order. */
  private readonly byParent = new Map<string, Map<number, Placed[]>>();
  /** The rows of further parts by key. */
  private readonly byKey = new Map<string, Map<number, Entity>>();

  constructor(
    private readonly source: RowSource,
    private readonly earlier: Elements | undefined,
  ) {}

  container(c: Container, parent: number): unknown {
    const placed = this.rowsIn(c.parts[0]!.kind).get(parent) ?? [];
    if (c.packed) return this.unpack(c, placed);
    const values = placed.map((p) => this.element(c, p));
    switch (c.shape) {
      case 'slice':
        return values;
      case 'map': // fromEntries also defines a key named __proto__ as an ordinary property
        return Object.fromEntries(placed.map((p, i) => [c.mapKey!.decode(p.row, this.source.text), values[i]]));
      case 'array': {
        const slots = Array.from<unknown>({ length: c.length }).fill(null);
        placed.forEach((p, i) => (slots[p.at] = values[i]));
        return slots;
      }
      default:
        return values[0] ?? (c.shape === 'pointer' ? null : undefined);
    }
  }

  private element(c: Container, { key, row }: Placed): unknown {
    let value: unknown = {};
    c.parts.forEach((part, i) => {
      const r = i === 0 ? row : this.rowsOf(part.kind).get(key);
      if (r) for (const column of part.columns) value = assign(value, column.path, column.decode(r, this.source.text));
    });
    for (const child of c.children) {
      const v = this.container(child, key);
      if (v !== undefined) value = assign(value, child.path, v);
    }
    if (this.earlier) value = share(this.earlier.get(c)?.get(key), value);
    if (!this.elements.has(c)) this.elements.set(c, new Map());
    this.elements.get(c)!.set(key, value);
    return value;
  }

  private unpack(c: Container, placed: readonly Placed[]): unknown[] {
    const { columns } = c.parts[0]!;
    const list: unknown[] = [];
    for (const { at: end, row } of placed) {
      if (end - list.length > columns.length) break; // a slow connection has left out a row
      for (let i = 0; list.length < end; i++) list.push(columns[i]!.decode(row, this.source.text));
    }
    return list;
  }

  private keyOf(row: Entity): number {
    return (this.source.serverId(row.id) & KEY_MASK) >>> 0;
  }

  private rowsIn(kind: string): Map<number, Placed[]> {
    let groups = this.byParent.get(kind);
    if (groups) return groups;
    this.byParent.set(kind, (groups = new Map()));
    for (const row of this.source.rows(kind)) {
      const parent = row['$in'] ?? ROOT_KEY;
      if (!groups.has(parent)) groups.set(parent, []);
      groups.get(parent)!.push({ key: this.keyOf(row), at: row['$at'] ?? row['$end'] ?? 0, row });
    }
    for (const group of groups.values()) group.sort((a, b) => a.at - b.at || a.key - b.key);
    return groups;
  }

  private rowsOf(kind: string): Map<number, Entity> {
    if (!this.byKey.has(kind)) this.byKey.set(kind, new Map(this.source.rows(kind).map((r) => [this.keyOf(r), r])));
    return this.byKey.get(kind)!;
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
  node[path.at(-1)!] = value;
  return element;
}

function isIndex(name: string): boolean {
  return name < ':'; // no identifier starts with a digit
}

function isNode(v: unknown): v is Node {
  return typeof v === 'object' && v !== null;
}

/**
 * Returns old if fresh equals it; otherwise fresh, with its unchanged properties taken from old. The elements of
 * containers have been shared by key before, so those of arrays are only compared.
 */
function share(old: unknown, fresh: unknown): unknown {
  if (old === fresh || !isNode(old) || !isNode(fresh)) return fresh;
  if (Array.isArray(old) || Array.isArray(fresh)) {
    const comparable = Array.isArray(old) && Array.isArray(fresh) && old.length === fresh.length;
    return comparable && fresh.every((v, i) => Object.is(v, old[i])) ? old : fresh;
  }
  const names = Object.keys(fresh);
  let same = names.length === Object.keys(old).length;
  for (const name of names) {
    const had = Object.hasOwn(old, name);
    const value = had ? share(old[name], fresh[name]) : fresh[name];
    if (!Object.is(value, fresh[name])) fresh[name] = value;
    same &&= had && Object.is(value, old[name]);
  }
  return same ? old : fresh;
}
