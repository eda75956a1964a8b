// Checks where a game has fields of the type `ref`, and says what the server stores for them.

import { type AnyType, optional, type Shape, type Type } from '../game/types.ts';
import { factory, isShownAs } from '../game/values.ts';

/** A field of the type `ref`. */
export interface Found {
  /** Such as Rat.target. */
  readonly name: string;
  readonly shape: Shape;
  readonly inCollection: boolean;
}

/** Returns the references within a type. */
export function referencesIn(shape: Shape, inCollection = false): Found[] {
  if (shape.elem) return referencesIn(shape.elem, inCollection || shape.kind === 'collection');
  return (shape.fields ?? []).flatMap(([key, { shape: field }]) =>
    field.referent ? [{ name: `${shape.name}.${key}`, shape: field, inCollection }] : referencesIn(field, inCollection),
  );
}

const referring = new WeakMap<Shape, boolean>();

export function hasReferences(shape: Shape): boolean {
  if (!referring.has(shape)) referring.set(shape, referencesIn(shape).length > 0);
  return referring.get(shape)!;
}

/** Returns what is wrong with a reference in a game whose state has the type `root`, if anything is. */
export function problemOf({ name, shape, inCollection }: Found, root: Shape): string | undefined {
  if (inCollection) return `${name} is a ref, which the elements of a collection cannot have; store the key`;
  try {
    shape.referent!.containerIn(root);
    return undefined;
  } catch (thrown) {
    return `${name} is a ref, but ${(thrown as Error).message}`;
  }
}

const optionalKeys = new WeakMap<Shape, Shape>();

/** Returns the shape of what the server has for a field. For a reference, that is a key or nothing. */
export function storedShape(type: AnyType, root: Shape): Shape {
  const key = type.shape.referent?.containerIn(root).key;
  if (!key) return type.shape;
  if (isShownAs(type, 'owner')) return key; // a player's number, or 0
  if (!optionalKeys.has(key)) optionalKeys.set(key, optional(factory(key) as Type<unknown>).shape);
  return optionalKeys.get(key)!;
}
