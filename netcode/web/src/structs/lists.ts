// The callbacks for elements that enter and leave a list or map of the state.

import { guarded } from '../client/emitter.js';
import { newIndexes } from '../client/sorted.js';
import { diff, type Edits } from './diff.js';
import type { Container } from './layout.js';
import type { Branch, Entry, RowSource, Tree } from './tree.js';

export type ElementCallback = (element: never, key: never) => void;

/** The content of a list or map at one time: the entries of a branch, or plain values. */
export type Content = Branch | PlainList;

export interface PlainList {
  readonly values: readonly unknown[];
  /** In an array, a value is identified by its index too. In a slice, values are compared in order. */
  readonly isArray: boolean;
}

const EMPTY: Content = { values: [], isArray: false };

/** Follows the trees that a page draws, or else the newest ones. */
export interface TreeWatch {
  /** The tree may be the same as in the last call. The source has the rows that it was built of. */
  update(tree: Tree, source: RowSource): void;
  /** The state has gone, and the next tree does not continue it. */
  clear(): void;
}

/** Watches the list or map at a path such as bag.items. */
export class ListWatch implements TreeWatch {
  readonly added = new Set<ElementCallback>();
  readonly removed = new Set<ElementCallback>();
  private known = EMPTY;
  private tree: Tree | undefined;
  private warned = false;

  constructor(private readonly path: string) {}

  /** Calls f for the elements that the other callbacks have been given. */
  replay(f: ElementCallback): void {
    const { known } = this;
    for (const i of indexes(known)) call(f, known, i);
  }

  /** Reports removals from last to first, and then additions from first to last, so that indexes suit splice. */
  update(tree: Tree): void {
    if (tree === this.tree) return;
    this.tree = tree;
    const found = contentAt(tree.top.container, tree.top.entries[0], this.path);
    if (!found && !this.warned) {
      this.warned = true;
      console.warn(`overtime: onAdd and onRemove need a list or map of the state, and ${this.path} is none`);
    }
    this.become(found ?? EMPTY);
  }

  /** Reports the removal of all elements. */
  clear(): void {
    this.tree = undefined;
    this.become(EMPTY);
  }

  private become(after: Content): void {
    const before = this.known;
    this.known = after;
    const { removed, added } = compare(before, after);
    // A callback that is registered meanwhile has been given the new content by replay.
    const [onRemove, onAdd] = [Array.from(this.removed), Array.from(this.added)];
    for (const i of removed.reverse()) report(onRemove, this.removed, before, i);
    for (const i of added) report(onAdd, this.added, after, i);
  }
}

function report(callbacks: ElementCallback[], active: Set<ElementCallback>, content: Content, i: number): void {
  for (const f of callbacks) if (active.has(f)) call(f, content, i);
}

function call(f: ElementCallback, content: Content, i: number): void {
  const entry = 'entries' in content ? content.entries[i] : undefined;
  const key = entry && (content as Branch).container.shape !== 'slice' ? entry.key : i;
  guarded(() => f((entry ? entry.value : (content as PlainList).values[i]) as never, key as never));
}

export function indexes(content: Content): number[] {
  return ('entries' in content ? content.entries : content.values).map((_, i) => i);
}

export function compare(before: Content, after: Content): Edits {
  if ('entries' in before && 'entries' in after) return compareEntries(before, after);
  if ('entries' in before || 'entries' in after || before.isArray !== after.isArray) {
    return { removed: indexes(before), added: indexes(after) };
  }
  const [a, b] = [before.values, after.values];
  if (a === b) return { removed: [], added: [] };
  if (!after.isArray) return diff(a, b);
  const edits: Edits = { removed: [], added: [] };
  for (let i = 0; i < a.length || i < b.length; i++) {
    if (i < a.length && i < b.length && Object.is(a[i], b[i])) continue;
    if (i < a.length) edits.removed.push(i);
    if (i < b.length) edits.added.push(i);
  }
  return edits;
}

/** If the later branch was edited from the earlier one, only the entries that the edit has touched are compared. */
function compareEntries(before: Branch, after: Branch): Edits {
  if (before.entries === after.entries) return { removed: [], added: [] };
  const splice = after.edit?.before === before.entries ? after.edit.splice : undefined;
  const was = identities(before, splice ? splice.removed : indexes(before));
  const is = identities(after, splice ? newIndexes(splice) : indexes(after));
  return { removed: missing(was, is), added: missing(is, was) };
}

/** The indexes of some entries by what identifies them. Equal ids are told apart by their order. */
export function identities({ container, entries }: Branch, some: readonly number[]): Map<string, number> {
  const plain = isPlain(container);
  const counts = new Map<string, number>();
  return new Map(some.map((i) => {
    const { key, value, id } = entries[i]!;
    const identity = `${key}\0${plain ? value : id}`;
    const count = counts.get(identity) ?? 0;
    counts.set(identity, count + 1);
    return [count === 0 ? identity : `${count}\0${identity}`, i];
  }));
}

/** The indexes that one set has for identities that another lacks. */
function missing(of: Map<string, number>, from: Map<string, number>): number[] {
  const found: number[] = [];
  for (const [identity, i] of of) if (!from.has(identity)) found.push(i);
  return found;
}

/** Finds a path below an element of a container; undefined if the layout has no list or map there. */
function contentAt(parent: Container, element: Entry | undefined, path: string): Content | undefined {
  let absent: Content | undefined; // a variant has the path, and its union is another now
  for (const [i, child] of parent.children.entries()) {
    const name = child.path.join('.');
    const branch = element?.children[i];
    const union = child.variant ? name.replace(/\w+$/, '') : undefined;
    if (union !== undefined && path.startsWith(union)) {
      const found = contentAt(child, branch?.entries[0], path.slice(union.length));
      if (found && branch?.entries[0]) return found;
      absent ??= found;
    }
    if (name === path) return branch ? contentOf(branch) : EMPTY;
    if ((child.shape === 'pointer' || child.shape === 'struct') && path.startsWith(`${name}.`)) {
      return contentAt(child, branch?.entries[0], path.slice(name.length + 1));
    }
  }
  // A short array of plain values is columns of its parent.
  if (!parent.parts.some((p) => p.columns.some((c) => c.path.join('.') === `${path}.0`))) return absent;
  const array = path.split('.').reduce((v, name) => (v as Record<string, unknown> | undefined)?.[name], element?.value);
  return array ? { values: array as unknown[], isArray: true } : EMPTY;
}

export function contentOf(branch: Branch): Content {
  const { container, scalars, value } = branch;
  if (scalars) return { values: scalars, isArray: container.shape !== 'slice' };
  return isPlain(container) && container.shape === 'slice' ? { values: value as unknown[], isArray: false } : branch;
}

function isPlain(container: Container): boolean {
  return container.parts[0]!.columns[0]?.path.length === 0;
}
