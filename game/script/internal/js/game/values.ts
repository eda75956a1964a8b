// Makes and copies the values of declared types. Games do not import this module.

import { toText } from './json.ts';
import { scope } from './scope.ts';
import type { AnyType, Factory, Shape } from './types.ts';

type Members = Record<string, unknown>;
type FieldList = NonNullable<Shape['fields']>;

function tagged(key: string, value?: string) {
  return function (this: AnyType, given: string): Factory<unknown> {
    return factory(this.shape, { ...this.tags, [key]: value ?? given });
  };
}

/** They take their type from `this`, which may be a class. @internal */
export const tagMethods = {
  show: tagged('show'),
  keep: tagged('round', 'keep'),
  savedAs: tagged('save'),
  input: tagged('input'),
};

/** @internal */
export function factory<T>(shape: Shape, tags: Record<string, string> = {}): Factory<T> {
  return Object.assign((fields?: object) => shape.make(fields), { shape, tags }, tagMethods) as unknown as Factory<T>;
}

/** Marks the class that `extend` returns, which stands between two of the author's. @internal */
export const extension = Symbol.for('overtime.extension');

/**
 * Is told that a new value of a struct or a class was given a field that it does not have, or that an instance is
 * copied as a type that lacks one of its fields. Only a struct allows that. @internal
 */
export type Undeclared = (problem: string, of: 'struct' | 'class' | 'instance') => void;

let undeclared: Undeclared = (problem, of) => {
  if (of !== 'struct') throw new TypeError(problem);
};

const watchFields = (by: Undeclared): void => void (undeclared = by);

const notDeclared = (name: string, key: string): string =>
  `${name}.${key} is not declared, and would be lost after the tick; add it to the struct`;

function defaultOf(shape: Shape): unknown {
  const value = shape.make();
  scope?.saves?.defaulted(shape, value);
  return value;
}

/** Sets all fields of a struct. @internal */
export function fill(name: string, value: object, fields: FieldList, given: object | undefined): object {
  let unused = 0;
  for (const _ in given) unused++;
  for (const [key, type] of fields) {
    const isGiven = given && Object.hasOwn(given, key);
    if (isGiven) unused--;
    const member = isGiven ? (given as Members)[key] : undefined;
    const { shape } = type;
    if (shape.referent) shape.referent.field(key).defineNew(value, member);
    else (value as Members)[key] = member ?? defaultOf(shape);
  }
  if (unused > 0 && Object.getPrototypeOf(given) === Object.prototype) { // an instance of another class keeps its own
    const key = Object.keys(given!).find((k) => !Object.hasOwn(value, k) && (given as Members)[k] !== undefined);
    const of = Object.getPrototypeOf(value) === Object.prototype ? 'struct' : 'class';
    if (key !== undefined) undeclared(notDeclared(name, key), of);
  }
  return value;
}

const blank = (of: Shape['class']): Members => (of ? Object.create(of.prototype) : {});

/** Returns the shape of a struct, whose values may be instances of a class. @internal */
export function structShape(name: string, fields: FieldList, of?: Shape['class'], base?: Shape): Shape {
  for (let owner = of?.prototype; owner && owner !== Object.prototype; owner = Object.getPrototypeOf(owner)) {
    const twice = fields.find(([key]) => Object.hasOwn(owner, key));
    if (twice) throw new TypeError(`${name}.${twice[0]} is a field, and also a method or a getter; rename one`);
  }
  const make = (given?: object): object => fill(name, blank(of), fields, given);
  return { kind: 'struct', name, fields, class: of, base, make, watchFields };
}

/** Throws if a value of a class has more than would come back in the next tick. @internal */
export function checkInstance({ name, fields, class: of }: Shape, value: object): void {
  if (!(value instanceof of!)) return;
  if (Object.getPrototypeOf(value) !== of!.prototype) {
    throw new TypeError(`an instance of ${value.constructor.name} would come back as a plain ${name}; use anyOf`);
  }
  for (const key in value) {
    if (fields!.some(([declared]) => declared === key)) continue;
    throw new TypeError(notDeclared(name, key));
  }
}

/** Says which field a value would lose as a struct, if it is an instance of another declared class. @internal */
export function lostField({ name, fields, class: of }: Shape, value: object): string | undefined {
  const made = Object.getPrototypeOf(value)?.constructor as (Function & Partial<AnyType>) | undefined;
  if (made === Object || made === of) return undefined;
  const lost = made?.shape?.fields?.find(([key]) => !fields!.some(([declared]) => declared === key));
  return lost && `an instance of ${made!.name} would come back as a plain ${name}, without its field ${lost[0]}; ` +
    `use anyOf, or make a ${name} of the fields that should stay`;
}

/** Returns a shape, and those of all that it extends, the nearest first. @internal */
export function lineageOf(shape: Shape): Shape[] {
  const parent = shape.class ? (Object.getPrototypeOf(shape.class) as AnyType).shape : shape.base;
  return parent ? [shape, ...lineageOf(parent)] : [shape];
}

/** Returns the shape that a value of a union has. @internal */
export function variantShape({ variants, kindOf }: Shape, value: object): Shape | undefined {
  return variants?.get((kindOf ? kindOf(value) : (value as Members)['kind']) as string);
}

/** Gives an instance the data of its true class, which only another version has. Loops do not see that. @internal */
export function markStandIn(value: object, packed: string): object {
  return Object.defineProperty(value, '$variant', { value: packed });
}

/** Reports whether a field's `show` has a word. @internal */
export const isShownAs = ({ tags }: AnyType, word: string): boolean =>
  (tags['show'] ?? '').split(',').some((each) => each.trim() === word);

/** Returns the field that identifies an element of a list, if its type has one. @internal */
export const keyField = ({ fields }: Shape): string | undefined =>
  fields?.find(([, f]) => !f.shape.elem && (isShownAs(f, 'id') || isShownAs(f, 'player')))?.[0];

/** Returns the field of a collection's elements that must equal their key. Clients then see a list. @internal */
export function idField(key: Shape, { fields }: Shape): string | undefined {
  const isID = (field: AnyType): boolean => isShownAs(field, 'id') || isShownAs(field, 'player');
  return fields?.find(([, f]) => f.shape.kind === key.kind && key.kind !== 'string' && isID(f))?.[0];
}

/** Returns a deep copy. What does not fit its type stays, and is refused when the state is copied. @internal */
export function copyOf(shape: Shape, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  switch (shape.kind) {
    case 'struct': {
      if (shape.class) checkInstance(shape, value);
      const problem = lostField(shape, value);
      if (problem) undeclared(problem, 'instance');
      const copy = blank(shape.class);
      for (const [key, type] of shape.fields!) {
        const reference = type.shape.referent?.field(key);
        if (reference) {
          reference.define(copy, reference.slotIn(value));
          continue;
        }
        const member = (value as Members)[key];
        copy[key] = typeof member === 'object' ? copyOf(type.shape, member) : member;
      }
      return copy;
    }
    case 'union': {
      const variant = variantShape(shape, value);
      if (!variant) return value;
      const copy = copyOf(variant, value) as object;
      const { $variant } = value as { $variant?: string };
      return $variant === undefined || '$variant' in copy ? copy : markStandIn(copy, $variant);
    }
    case 'optional':
      return copyOf(shape.elem!, value);
    case 'map':
      return value instanceof Map ? new Map(Array.from(value, ([key, v]) => [key, copyOf(shape.elem!, v)])) : value;
    case 'set':
      return value instanceof Set ? new Set(value) : value;
    case 'json':
      return JSON.parse(toText(value, "a collection's data"));
    case 'collection':
      return (value as { clone?(): unknown }).clone?.() ?? value;
    default:
      return Array.isArray(value) && shape.elem ? value.map((v) => copyOf(shape.elem!, v)) : value;
  }
}
