import type { Referent } from './referent.ts';
import { extension, factory, fill, structShape, tagMethods, type Undeclared } from './values.ts';

/** What the server knows of a type. Games have no use for it. */
export interface Shape {
  readonly kind: string;
  readonly name: string;
  readonly key?: Shape;
  readonly elem?: Shape;
  readonly length?: number;
  readonly values?: readonly string[];
  /**
   * Of a union, they are as Go has them: the common ones, `kind`, and an optional struct for each variant. `from` is
   * the name of the struct that has declared one, which may be a base.
   */
  readonly fields?: readonly (readonly [name: string, type: AnyType, from?: string])[];
  /** The values of a union as handlers have them, by kind. @internal */
  readonly variants?: ReadonlyMap<string, Shape>;
  /** Of an `anyOf`, whose values have no `kind`. It returns `undefined` for any other object. @internal */
  kindOf?(value: object): string | undefined;
  /** That extends a struct. @internal */
  readonly class?: Function | undefined;
  /** Of the type on which `extend` was called, or the base of an `anyOf`. Its fields come first here. @internal */
  readonly base?: Shape | undefined;
  /** Of an `orderedMap`: what the server has in its list. Its `key` is a further field there. @internal */
  readonly entry?: Shape;
  /** Of such an entry that is a struct or a union with a key, and has no value of its own in handlers. @internal */
  readonly entryOf?: Shape;
  /** Of a `ref`. @internal */
  readonly referent?: Referent;
  /** Returns a new value. @internal */
  make(fields?: object): unknown;
  /** Of a struct. It sets who is told for all structs of the game. @internal */
  watchFields?(by: Undeclared): void;
}

/** Any {@link Type}, as a constraint. */
export interface AnyType {
  /** For the server. */
  readonly shape: Shape;
  /** For the server. */
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * A type of the state, or of something that is sent. It may be a class that extends a {@link struct}. Its methods
 * return a copy with a tag, for a field.
 */
export interface Type<T> extends AnyType {
  /** For the compiler: a class has the type of its instances here. */
  readonly prototype: T;
  /**
   * Sends the field to players. Without it, a field is saved but never sent. `words` is a comma-separated list, such as
   * `'all'`, `'own'`, `'team'`, `'player'`, `'id'`, `'predict'` or `'linear,scale=10'`.
   */
  show<Self>(this: Self, words: string): Factory<Of<Self>>;
  /** Lets a field of the state itself keep its value from one round to the next. */
  keep<Self>(this: Self): Factory<Of<Self>>;
  /** Saves the field under the name that it had in an earlier version, so that stored matches and saves still load. */
  savedAs<Self>(this: Self, name: string): Factory<Of<Self>>;
  /** Says how a field of the input is sent: in radians, once for each press, or as a vector or a quaternion. */
  input<Self>(this: Self, how: 'angle' | 'press' | 'vector' | 'rotation'): Factory<Of<Self>>;
}

/** A type that is no class. */
export interface Factory<T> extends Type<T> {
  /** Returns a new value. The fields of a struct that are not given are zero, empty or `null`. */
  (fields?: Partial<T>): T;
}

/** A type that a class can extend; see {@link struct}. */
export interface Struct<T> extends Factory<T>, Extensible {
  /** The fields that are not given are zero, empty or `null`. */
  new (fields?: Partial<T>): T;
}

/** What a struct has, and a class that extends one. */
export interface Extensible {
  /**
   * Returns a struct with another name, and with further fields. That of a class is a subclass, with its methods and
   * its constructor:
   *
   *     class Rat extends Entity.extend('Rat', { hp: int32.show('all') }) { ... }
   */
  extend<Self extends AnyType, F extends Record<string, AnyType>, Name extends string = string>(
    this: Self,
    name: Name,
    fields: F,
  ): (Self extends (fields?: never) => unknown ? Struct<Of<Self> & Values<F>> : Subclass<Self, F>) &
    Descendant<Self, Name>;
  /** For `anyOf`: an instance of this class is the own element of the player in its `'owner'` field. */
  player<Self>(this: Self): PlayerClass<Self>;
}

/** A type that was made by extending `Base`, and is called `Name`. */
export interface Descendant<Base, Name = string> {
  /** For the compiler: the instances of all types that it extends, and the names that each `extend` has given. */
  readonly ancestors: [types: [...Ancestry<Base>[0], Of<Base>], names: [...Ancestry<Base>[1], Name]];
}

/** Is {@link Descendant.ancestors} for any type. Its lists begin with the first base. */
export type Ancestry<C> = C extends { readonly ancestors: infer A extends [unknown[], unknown[]] } ? A : [[], []];

/** The instances of all types that `C` extends. */
export type Ancestors<C> = Ancestry<C>[0][number];

/** What `player()` returns for the class `C`. */
export interface PlayerClass<C> {
  /** For the server. */
  readonly playerClass: C;
}

/** The class `Base` with the further fields `F`. */
export type Subclass<Base, F> = Omit<Base, 'prototype' | 'ancestors'> & Constructor<Of<Base> & Values<F>, Base, F>;

/** Is the constructor of `Base`. If that takes some of its fields, as a struct's does, it takes those of `F` too. */
export interface Constructor<T, Base, F> {
  /** For the compiler. */
  readonly prototype: T;
  new (...parameters: Widened<ParametersOf<Base>, Of<Base>, F>): T;
}

// A protected constructor fits no signature, but its parameters are inferred all the same.
type ParametersOf<C> = C extends (abstract new (...all: infer P) => unknown) | AnyType ? P : never;

type Widened<P extends unknown[], B, F> = { [I in keyof P]: WithFields<P[I], B, F> };

// The test is in a mapped type, which the compiler reads later: `X` may be the very class that is being declared.
type WithFields<X, B, F> = X extends object ? X & { [K in keyof F as IfPartial<X, B, K>]?: Of<F[K]> } : X;

type IfPartial<X, B, K> = keyof X extends keyof B ? (object extends X ? K : never) : never;

/** The TypeScript type of a declared one, as in `type Player = Of<typeof Player>`. */
export type Of<X> = X extends { readonly prototype: infer T } ? T : never;

/** The object that has some declared fields. */
export type Values<F> = { [K in keyof F]: Of<F[K]> };

const type = <T>(shape: Omit<Shape, 'make'>, make: () => T): Factory<T> => factory({ ...shape, make });

/** Returns the shape of what the author has passed as a type. */
export function shapeOf(declared: unknown, where: string): Shape {
  const shape = (declared as Partial<AnyType> | undefined)?.shape;
  if (typeof declared === 'function' && shape?.referent) {
    throw new TypeError(`${where} cannot be a ref, which is a field of a struct, and may be null already; ` +
      "for several, use a list of struct('Link', { to: ref(...) }), or a set of keys");
  }
  if (typeof declared === 'function' && shape) return shape;
  if (typeof declared === 'function') {
    throw new TypeError(`${where} is a function, not a type; a recursive type needs Go, so refer to elements with ref`);
  }
  throw new TypeError(`${where} is ${String(declared)}, not a type such as int32; declare types before their use`);
}

const number = (kind: string): Factory<number> => type({ kind, name: kind }, () => 0);

/** Any number but `NaN`. To show it, give it a precision with `scale=N` or `linear`. */
export const float: Factory<number> = number('float');
/** A {@link float} that is rounded to 32 bits after each tick. */
export const float32: Factory<number> = number('float32');
/** An integer from -128 to 127. */
export const int8: Factory<number> = number('int8');
/** An integer from -32,768 to 32,767. */
export const int16: Factory<number> = number('int16');
/** An integer from -2,147,483,648 to 2,147,483,647. */
export const int32: Factory<number> = number('int32');
/** An integer for which `Number.isSafeInteger` is true. */
export const int64: Factory<number> = number('int64');
/** An integer from 0 to 255. */
export const uint8: Factory<number> = number('uint8');
/** An integer from 0 to 65,535. */
export const uint16: Factory<number> = number('uint16');
/** An integer from 0 to 4,294,967,295. Players' numbers, ids and ticks have this type. */
export const uint32: Factory<number> = number('uint32');
/** A date in milliseconds since 1970, such as `t.now`. */
export const time: Factory<number> = number('time');
/** `true` or `false`. */
export const bool: Factory<boolean> = type<boolean>({ kind: 'bool', name: 'bool' }, () => false);
/** Any text. Half of a surrogate pair becomes U+FFFD. */
export const string: Factory<string> = type<string>({ kind: 'string', name: 'string' }, () => '');

/**
 * Any value that JSON can hold, up to 64 levels deep. It begins as `null`. To the server and to clients, it is a string
 * with its text.
 */
// oxlint-disable-next-line no-explicit-any -- as the result of JSON.parse
export const json: Factory<any> = type({ kind: 'json', name: 'json' }, () => null);

/** One of some strings, as in `oneOf('lobby', 'play')`. It begins as the first. */
export function oneOf<const V extends readonly [string, ...string[]]>(...values: V): Factory<V[number]> {
  const misplaced = values.some((value, i) => typeof value !== 'string' || (value === '' && i > 0));
  if (values.length === 0 || misplaced || new Set(values).size < values.length) {
    throw new TypeError('oneOf takes different strings, of which only the first may be empty');
  }
  return type<V[number]>({ kind: 'enum', name: 'oneOf', values }, () => values[0]);
}

/** An array of any length. */
export function list<T>(of: Type<T>): Factory<T[]> {
  return type<T[]>({ kind: 'list', name: 'list', elem: shapeOf(of, 'the element of a list') }, () => []);
}

/** An array that always has the given length. */
export function array<T>(of: Type<T>, length: number): Factory<T[]> {
  const elem = shapeOf(of, 'the element of an array');
  if (!Number.isInteger(length) || length < 1 || length > 2 ** 20) {
    throw new RangeError(`an array has 1 to 1,048,576 elements, not ${length}`);
  }
  return type({ kind: 'array', name: 'array', elem, length }, () => Array.from({ length }, () => elem.make() as T));
}

const isKey = ({ kind }: Shape): boolean => /^(u?int\d+|string|enum)$/.test(kind);

/**
 * A `Map` with integers or strings as keys. Each tick gets it sorted by key; to keep the order of insertion, use
 * `orderedMap`. Lists are faster.
 */
export function map<K extends number | string, V>(keys: Type<K>, values: Type<V>): Factory<Map<K, V>> {
  const key = shapeOf(keys, 'the key of a map');
  if (!isKey(key)) throw new TypeError('the keys of a map are integers or strings');
  const elem = shapeOf(values, 'the value of a map');
  return type<Map<K, V>>({ kind: 'map', name: 'map', key, elem }, () => new Map());
}

/** A `Set` of integers or strings. Each tick gets it in sorted order, and clients get an array. */
export function set<V extends number | string>(of: Type<V>): Factory<Set<V>> {
  const elem = shapeOf(of, 'the element of a set');
  if (!isKey(elem)) throw new TypeError('the elements of a set are integers or strings; for objects, use their ids');
  return type<Set<V>>({ kind: 'set', name: 'set', elem }, () => new Set());
}

/** A value or `null`. */
export function optional<T>(of: Type<T>): Factory<T | null> {
  return type<T | null>({ kind: 'optional', name: 'optional', elem: shapeOf(of, 'an optional value') }, () => null);
}

/**
 * An object with the given fields. Its name is that of its type in clients, and of a message or a timer.
 *
 * A class can extend it with methods and getters, and is then a type itself. Handlers get instances of that class,
 * which are made without its constructor. So all its data must be declared here, and it cannot have `#private` members.
 * For a subclass with further fields, see {@link Extensible.extend}.
 */
export function struct<F extends Record<string, AnyType>>(
  name: string,
  fields: F,
): Struct<{ [K in keyof F]: Of<F[K]> }> & AnyType {
  // The compiler postpones an argument that calls a generic function whose result is a function, but no intersection.
  // Without that, the handlers in rules(struct(...), { ... }) would not know their state.
  return structType(name, entriesOf(name, fields, 'struct')) as never;
}

type FieldList = NonNullable<Shape['fields']>;

function entriesOf(name: string, fields: Record<string, AnyType>, call: string): FieldList {
  if (typeof name !== 'string' || typeof fields !== 'object' || fields === null) {
    throw new TypeError(`a struct has a name first, and then its fields, as in ${call}('Player', { ... })`);
  }
  const entries = Object.entries(fields);
  for (const [key, field] of entries) if (!field?.shape?.referent) shapeOf(field, `${name}.${key}`);
  return entries.map(([key, field]) => [key, field, name]);
}

function structType(name: string, fields: FieldList, base?: Shape): AnyType {
  function Base(this: object, given?: object): object {
    const shape = (new.target as Partial<AnyType> | undefined)?.shape ?? plain; // a subclass may have more fields
    return fill(shape.name, new.target ? this : {}, shape.fields!, given);
  }
  Base.prototype = Object.prototype;
  const plain = structShape(name, fields, undefined, base);
  return withShapes(Object.assign(Base, { tags: {}, extend, player }, tagMethods), plain);
}

/** Gives a struct its shape, and each class that extends it one of its own. */
function withShapes(declared: Function, own: Shape): AnyType {
  const shapes = new WeakMap<object, Shape>();
  function get(this: Function): Shape {
    if (this === declared) return own;
    if (!shapes.has(this)) shapes.set(this, structShape(own.name, own.fields!, this, own.base));
    return shapes.get(this)!;
  }
  return Object.defineProperty(declared, 'shape', { get }) as never;
}

function extend(this: AnyType & (new () => object), name: string, more: Record<string, AnyType>): AnyType {
  const base = this.shape;
  const added = entriesOf(name, more, `${base.name}.extend`);
  const twice = added.find(([key]) => base.fields!.some(([inherited]) => inherited === key));
  if (twice) throw new TypeError(`${name}.${twice[0]} is a field of ${base.name} already; declare it only there`);
  const fields = [...base.fields!, ...added];
  if (!base.class) return structType(name, fields, base);
  const subclass = Object.defineProperties(class extends this {}, { name: { value: name }, [extension]: {} });
  return withShapes(subclass, structShape(name, fields, subclass, base));
}

function player(this: AnyType): PlayerClass<AnyType> {
  return { playerClass: this };
}

/** The argument of a command that needs none. */
export const nothing: Struct<Record<never, never>> = struct('Nothing', {});
