// How a field of the type `ref` finds its element. Games do not import this module.

import type { Key } from './changes.ts';
import { elementOf, keyIn } from './lookup.ts';
import { type Scope, scope } from './scope.ts';
import { type Shape, shapeOf } from './types.ts';
import { isShownAs } from './values.ts';

type Members = Record<string, unknown>;

/** What a reference has: a key, or an element that was not in its container when it was assigned. @internal */
export type Slot = Key | object | null;

/** One field of the type `ref`. It is an own property, so that a spread copies it like any other. @internal */
export interface RefField {
  /** Gives the field to an object that an engine is reading. */
  define(holder: object, slot: Slot): void;
  /** Gives it to a new value. A class field may replace it there. */
  defineNew(holder: object, value: unknown): void;
  /** Changes the slot of an object that has the field. */
  put(holder: object, slot: Slot): void;
  /** Returns that slot. The object may also be a literal, with the element in an ordinary property. */
  slotIn(holder: object): Slot;
  /** Returns the key to store for it. */
  keyIn(holder: object): Key | null;
}

/** A container, as the state of one game has it. */
interface Container {
  readonly key: Shape;
  /** The field of its elements that has their key. Those of a map need none. */
  readonly id: string | undefined;
  /** If only some of its elements have the target's type, these are their kinds. */
  readonly kinds: ReadonlySet<unknown> | undefined;
  readonly kindOf: Shape['kindOf'];
  readonly class: Function | undefined;
}

/** Lets a subclass give its private fields to any object. */
class Existing {
  constructor(holder: object) {
    return holder;
  }
}

/** Reports whether the values of a struct are of a type. Without a class, that is having its fields. */
function isOf({ class: of, fields = [] }: Shape, target: Shape): boolean {
  if (target.class) return of === target.class || of?.prototype instanceof target.class;
  return target.fields!.every(([key, { shape }]) => fields.some(([k, type]) => k === key && type.shape === shape));
}

/** What a `ref` refers to. @internal */
export class Referent {
  /** Where it is declared. */
  readonly site = new Error();

  readonly #target: Function;
  readonly #name: string; // of the container
  readonly #fields = new Map<string, RefField>();
  /** The handler that has assigned an element before it was in the container. A later one may get a new state. */
  readonly #awaited = new WeakMap<object, Scope>();
  #root: Shape | undefined; // for which #container is
  #container: Container | undefined;

  constructor(target: Function, container: string) {
    this.#target = target;
    this.#name = container;
  }

  /** Returns its container in a type of state, or throws what is wrong with that. */
  containerIn(root: Shape): Container {
    if (root !== this.#root) {
      this.#container = this.#locate(root);
      this.#root = root;
    }
    return this.#container!;
  }

  #targetShape(): Shape {
    return shapeOf(this.#target(), 'its target');
  }

  #locate(root: Shape): Container {
    const target = this.#targetShape();
    if (!target.fields) throw new TypeError(`its target is ${target.name}, but must be a struct, a class or a union`);
    const name = `${root.name}.${this.#name}`;
    const { kind, key, elem } = root.fields!.find(([field]) => field === this.#name)?.[1].shape ?? {};
    if (!kind) throw new TypeError(`the state ${root.name} has no field ${this.#name}`);
    if (kind === 'collection') throw new TypeError(`${name} is a collection, whose elements are copies; store the key`);
    if (kind !== 'list' && kind !== 'map') throw new TypeError(`${name} must be a map or a list`);
    const variants = [...(elem!.variants ?? [['', elem!] as const])];
    const fitting = elem === target ? variants : variants.filter(([, variant]) => isOf(variant, target));
    if (fitting.length === 0) throw new TypeError(`${name} holds ${elem!.name}, and no ${target.name}`);
    const shownAs = (word: string) => elem!.fields?.find(([, field]) => isShownAs(field, word));
    const [id, type] = shownAs('id') ?? shownAs('player') ?? [];
    if (!key && !type) throw new TypeError(`the elements of ${name} need a field that is shown as 'id' or 'player'`);
    const kinds = fitting.length < variants.length ? new Set(fitting.map(([fits]) => fits)) : undefined;
    return { key: key ?? type!.shape, id, kinds, kindOf: elem!.kindOf, class: target.class };
  }

  #find({ root, state }: Scope, key: unknown): Members | undefined {
    const { id, kinds, kindOf, class: of } = this.containerIn(root);
    const all = (state as Members)[this.#name] as Members[] | Map<unknown, Members>;
    const element = Array.isArray(all) ? elementOf(all, id!, key) : all.get(key);
    if (!kinds || !element || (of && element instanceof of)) return element;
    return kinds.has(kindOf ? kindOf(element) : element['kind']) ? element : undefined;
  }

  /** Returns the key of an element that is in the container. A copy, as from `t.saw`, counts if it has an id. */
  #keyOf(where: Scope, element: object): Key | null {
    const { id } = this.containerIn(where.root);
    if (id !== undefined) {
      const key = (element as Members)[id] as Key;
      const found = this.#find(where, key);
      if (found === element || (key && found?.[id] === key)) return key;
    }
    const all = (where.state as Members)[this.#name];
    return (all instanceof Map ? keyIn(all, element) : null) ?? null;
  }

  /** Returns the key that a slot stands for. */
  key(slot: Slot): Key | null {
    return typeof slot !== 'object' || slot === null ? slot : this.#keyOf(scope!, slot);
  }

  /** Returns what a field reads as. Outside a handler, as in a test, that is what it has been given. */
  read(slot: Slot): object | null {
    if (!scope) return typeof slot === 'object' ? slot : null;
    if (slot === null) return null;
    if (typeof slot !== 'object') return this.#find(scope, slot) ?? null;
    const key = this.#keyOf(scope, slot);
    if (key === null) return this.#awaited.get(slot) === scope ? slot : null;
    this.#awaited.delete(slot); // it has arrived, so it can go
    return this.#find(scope, key) ?? null;
  }

  /** Returns the slot for what is assigned to a field. */
  slotFor(field: string, value: unknown): Slot {
    if (value === null || value === undefined) return null;
    const of = scope ? this.containerIn(scope.root).class : this.#targetShape().class;
    const isObject = typeof value === 'object';
    if (!isObject || (of && !(value instanceof of) && Object.getPrototypeOf(value) !== Object.prototype)) {
      const given = isObject ? `an instance of ${value.constructor?.name}` : `a ${typeof value}`;
      throw new TypeError(`${field} takes a ${this.#targetShape().name} of ${this.#name} or null, and not ${given}`);
    }
    if (!scope) return value;
    const key = this.#keyOf(scope, value);
    if (key === null) this.#awaited.set(value, scope);
    return key ?? value;
  }

  /** Returns the field with a name. */
  field(name: string): RefField {
    if (!this.#fields.has(name)) this.#fields.set(name, refField(this, name));
    return this.#fields.get(name)!;
  }
}

/** All holders share the accessors, so that those of one type have one layout. */
function refField(referent: Referent, name: string): RefField {
  class Holder extends Existing {
    #slot: Slot;
    readonly #isNew: boolean;

    constructor(holder: object, slot: Slot, isNew: boolean) {
      super(holder);
      this.#slot = slot;
      this.#isNew = isNew;
      Object.defineProperty(holder, name, isNew ? replaceable : fixed);
    }

    static get(this: Holder): object | null {
      return referent.read(this.#slot);
    }

    static set(this: Holder, value: unknown): void {
      if (!Object.isExtensible(this)) throw new TypeError(`Cannot assign to read only property '${name}'`);
      this.#slot = referent.slotFor(name, value);
    }

    static put(holder: object, slot: Slot): void {
      (holder as Holder).#slot = slot;
    }

    static slotIn(holder: object): Slot {
      const has = #slot in holder && (!holder.#isNew || hasAccessor(holder));
      return has ? holder.#slot : referent.slotFor(name, (holder as Members)[name]);
    }
  }
  const fixed: PropertyDescriptor = { get: Holder.get, set: Holder.set, enumerable: true };
  const hasAccessor = (holder: object) => Object.getOwnPropertyDescriptor(holder, name)?.get === fixed.get;
  const replaceable = { ...fixed, configurable: true };
  return {
    define: (holder, slot) => void new Holder(holder, slot, false),
    defineNew: (holder, value) => void new Holder(holder, referent.slotFor(name, value), true),
    put: Holder.put,
    slotIn: Holder.slotIn,
    keyIn: (holder) => referent.key(Holder.slotIn(holder)),
  };
}
