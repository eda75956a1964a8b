// Finds out what a value of the immutable tree is: a struct, or the content of which list or map.

import { type Content, contentOf } from '../structs/lists.js';
import type { Branch, Entry } from '../structs/tree.js';

export type Members = Record<string, unknown>;

/** An object of the tree. */
export interface Source {
  readonly value: object;
  /** The nearest element around it, or its own. That has the branches of the containers in it. */
  readonly entry: Entry;
  /** Of a list or map. */
  readonly content: Content | null;
  /** What identifies the target of a pointer, if anything does. */
  readonly id: unknown;
}

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Describes an object that is the value of an entry, or a part of that. */
export function sourceOf(value: object, entry: Entry, id?: unknown): Source {
  const branch = branchOf(value, entry);
  // A short array of plain values has no branch.
  if (!branch) return { value, entry, id, content: Array.isArray(value) ? { values: value, isArray: true } : null };
  const { container: c, entries: [target] } = branch;
  if (c.shape === 'pointer' || c.shape === 'struct') return sourceOf(value, target!, c.id && target!.id);
  return { value, entry, id, content: contentOf(branch) };
}

/** The fields of a union's variant are those of the union, so its containers count too. */
function branchOf(value: object, entry: Entry): Branch | undefined {
  for (const branch of entry.children) {
    const variant = branch.container.variant ? branch.entries[0] : undefined;
    const found = variant ? branchOf(value, variant) : branch.value === value && branch;
    if (found) return found;
  }
  return undefined;
}

/** Whether a struct is a union of which some variant has fields. */
export function isUnion(value: object, entry: Entry): boolean {
  return entry.children.some(({ container, entries: [variant] }) => {
    if (!container.variant) return false;
    const union = container.path.slice(0, -1).reduce((v, name) => (v as Members | undefined)?.[name], entry.value);
    return union === value || (!!variant && isUnion(value, variant));
  });
}
