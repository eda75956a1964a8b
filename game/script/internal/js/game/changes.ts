// The changes to a collection, as a persistent AA tree: a write copies its path, so an old root is a snapshot. Games do
// not import this module.

/** @internal */
export type Key = number | string;

/** A node, which never changes once `put` has returned it. @internal */
export interface Change {
  key: Key;
  /** `undefined` if it has been deleted. */
  element: unknown;
  level: number;
  left: Change | undefined;
  right: Change | undefined;
}

/** Orders keys as Go does. For strings, that is by code point, whereas `<` compares UTF-16. @internal */
export function isBefore(a: Key, b: Key): boolean {
  if (typeof a === 'number' || typeof b === 'number') return a < b;
  let i = 0;
  while (i < a.length && a.charCodeAt(i) === b.charCodeAt(i)) i++;
  return (a.codePointAt(i) ?? -1) < (b.codePointAt(i) ?? -1);
}

/** @internal */
export function find(node: Change | undefined, key: Key): Change | undefined {
  while (node && node.key !== key) node = isBefore(key, node.key) ? node.left : node.right;
  return node;
}

/** Returns the new root. Only nodes on the path to the key are rotated, and those are copies. @internal */
export function put(old: Change | undefined, key: Key, element: unknown): Change {
  if (!old) return { key, element, level: 1, left: undefined, right: undefined };
  let node: Change = { key: old.key, element: old.element, level: old.level, left: old.left, right: old.right };
  if (key === node.key) node.element = element;
  else if (isBefore(key, node.key)) node.left = put(node.left, key, element);
  else node.right = put(node.right, key, element);
  const { left } = node;
  if (left?.level === node.level) {
    node.left = left.right;
    left.right = node;
    node = left;
  }
  const { right } = node;
  if (right?.right?.level !== node.level) return node;
  node.right = right.left;
  right.left = node;
  right.level++;
  return right;
}

/** Yields the changes in order, from a key on, or else all. @internal */
export function* changesFrom(root: Change | undefined, first: Key | undefined): Generator<Change, undefined> {
  const later: Change[] = [];
  for (let node = root; node || later.length > 0; ) {
    if (!node) {
      const next = later.pop()!;
      yield next;
      node = next.right;
    } else if (first !== undefined && isBefore(node.key, first)) {
      node = node.right;
    } else {
      later.push(node);
      node = node.left;
    }
  }
}
