// What the rules say of a class holds for its subclasses too. The server knows only the types of shown elements, so
// this module finds those.

import type { AnyType, Shape } from '../game/types.ts';
import { factory, isShownAs, keyField, lineageOf } from '../game/values.ts';
import type { Declared, Run } from './declare.ts';

const isA = (shape: Shape, ancestor: Shape): boolean => lineageOf(shape.entryOf ?? shape).includes(ancestor);

const typeOf = (shape: Shape): AnyType => factory(shape);

/** Returns the classes of an `anyOf` by kind, with the base for those of other versions. Other types have none. */
function classesOf({ base, variants }: Shape): Map<string, Shape> {
  return new Map(base && variants ? [...variants, ['unknown', base]] : []);
}

/** The types within a state that players are sent. */
export class ShownTypes {
  private readonly all = new Set<Shape>();
  /** For each `anyOf` with a `sees` handler, the kinds that none is about. */
  readonly publicKinds = new Map<Shape, string[]>();
  /** The types that `sees` handlers are about. */
  private guarded: Shape[] = [];
  /** The elements of what is shown as `'past'`, by the type of their values. */
  private readonly past = new Map<Shape, Shape>();

  constructor(state: Shape) {
    for (const { name, elem, entry = elem, fields = [] } of this.all.add(state)) {
      if (entry) this.all.add(entry);
      for (const [key, field] of fields) {
        if ('show' in field.tags) this.all.add(field.shape);
        if (isShownAs(field, 'past')) this.addPast(`${name}.${key}`, field.shape);
      }
    }
  }

  /** `t.saw` is given an element without its key or its container, and has to find both. */
  private addPast(name: string, container: Shape): void {
    const element = container.entry ?? container.elem ?? container;
    const value = element.entryOf ?? element;
    if (container.entry && !keyField(value)) {
      throw new TypeError(`${name}: past needs values with a field like id: uint32.show('id'), for t.saw to find them`);
    }
    if ((this.past.get(value) ?? element) !== element) {
      throw new TypeError(`${name}: t.saw cannot tell it from another container of ${value.name} that is shown as ` +
        'past; make both an orderedMap with one type of key, or both a list');
    }
    this.past.set(value, element);
  }

  /** Replaces the `sees` handlers by one for each shown type that they are about. An element must pass all of those. */
  seeing(handlers: Declared[]): Declared[] {
    const declared = handlers.filter((h) => h.role === 'sees');
    const unused = new Set(declared);
    this.guarded = declared.map((h) => h.argument!.shape);
    const about = (...shapes: Shape[]) => declared.filter((h) => shapes.some((s) => isA(s, h.argument!.shape)));
    const made: Declared[] = [];
    for (const shape of declared.length > 0 ? this.all : []) {
      const classes = [...classesOf(shape)];
      const used = about(shape, ...classes.map(([, each]) => each));
      if (used.length === 0) continue;
      for (const h of used) unused.delete(h);
      const byKind = new Map(classes.map(([kind, each]) => [kind, about(shape, each)]));
      const run = classes.length > 0 ? this.byClass(shape, byKind) : allOf(used);
      made.push({ ...used[0]!, argument: typeOf(shape), run });
    }
    return [...made, ...handlers.filter((h) => h.role !== 'sees' || unused.has(h))]; // the server refuses the unused
  }

  /** A class of another version may be a secret one, so only a handler of the base can show it. */
  private byClass(union: Shape, handlers: Map<string, Declared[]>): Run {
    const runs = new Map([...handlers].map(([kind, list]) => [kind, allOf(list)]));
    if (handlers.get('unknown')!.length === 0) runs.set('unknown', () => false);
    handlers.delete('unknown');
    this.publicKinds.set(union, [...handlers].flatMap(([kind, list]) => (list.length === 0 ? [kind] : [])));
    return (state, player, element) => runs.get(union.kindOf!(element as object)!)!(state, player, element);
  }

  /**
   * Returns dynamic.Hierarchy.Lineages of an `anyOf`. A class that is no player's own must not become that through its
   * stand-in, nor escape a `sees` handler.
   */
  lineages(union: Shape): string[] {
    const classes = [...classesOf(union).values()].slice(0, -1);
    const pointers = union.fields!.slice(-classes.length);
    const players = classes.filter((_, i) => isShownAs(pointers[i]![1], 'player')).map(({ name }) => name);
    return classes.flatMap((shape) => {
      const all = lineageOf(shape);
      const fits = (name: string): boolean => {
        const ancestor = all.find((each) => each.name === name)!;
        const staysHidden = this.guarded.every((guarded) => !isA(shape, guarded) || isA(ancestor, guarded));
        return players.includes(shape.name) || (staysHidden && !players.includes(name));
      };
      const ancestors = [...new Set(all.map(({ name }) => name))].slice(1, -1).filter(fits); // the root needs none
      return ancestors.length > 0 ? [[shape.name, ...ancestors].join('<')] : [];
    });
  }

  /** Returns the shown types that have the fields of a type of `reveal`, or else itself. */
  revealed(type: AnyType): AnyType[] {
    const found = [...this.all].flatMap((shape) => {
      const whole = isA(shape, type?.shape);
      const classes = [...classesOf(shape).values()].slice(0, -1);
      const pointers = shape.fields?.slice(shape.fields.length - classes.length) ?? [];
      const variants = pointers.filter((_, i) => whole || isA(classes[i]!, type?.shape));
      return [...(whole ? [shape] : []), ...variants.map(([, pointer]) => pointer.shape.elem!)];
    });
    return found.length > 0 ? found.map(typeOf) : [type];
  }

  /** Returns the type that the state has for instances of a class: that class, or an `anyOf` with it. */
  holding(type: AnyType): AnyType {
    const past = this.past.get(type?.shape);
    if (past?.entryOf) return typeOf(past);
    if (this.all.has(type?.shape)) return type;
    const union = [...this.all].find((shape) => [...classesOf(shape).values()].some((each) => isA(each, type?.shape)));
    return union ? typeOf(union) : type;
  }
}

function allOf(handlers: Declared[]): Run {
  if (handlers.length === 1) return handlers[0]!.run;
  return (state, player, element) => handlers.every(({ run }) => run(state, player, element));
}
