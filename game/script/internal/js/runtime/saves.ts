// Follows the elements that have the players' saves from handler to handler. The server sees only copies of the state,
// so it cannot know what a removed element had last, or whether an element is new; see structs/saved_removed.go.

import { isBefore, type Key } from '../game/changes.ts';
import type { Shape } from '../game/types.ts';
import { isShownAs } from '../game/values.ts';

type Members = Record<string, unknown>;
type SaveIn = (element: unknown) => unknown;

/** The elements that belong to players. */
interface Owned {
  readonly saveIn: SaveIn;
  /** The field with the player's number, unless that is the key of a map. */
  readonly field?: string;
  /** They are of an `anyOf`. */
  readonly entities?: boolean;
}

type Visit = (player: number, element: unknown, owned: Owned, key: Key | undefined) => void;

/** Visits the players' elements within a value, which has `key` if it is in a map. */
export type Walk = (value: unknown, visit: Visit, key?: Key) => void;

function fieldShownAs({ fields = [] }: Shape, word: string): string | undefined {
  return fields.find(([, type]) => type.shape.kind === 'uint32' && isShownAs(type, word))?.[0];
}

/** Returns a function for the save within a player's element, if its type has one. */
function saveWithin(shape: Shape, save: Shape): SaveIn | undefined {
  if (shape === save) return (value) => value;
  if (shape.kind === 'optional') return saveWithin(shape.elem!, save);
  if (shape.variants) return saveInVariants(shape, [...shape.variants.keys()], save);
  for (const [name, type] of shape.fields ?? []) {
    const inner = saveWithin(type.shape, save);
    if (inner) return (value) => inner((value as Members | undefined)?.[name]);
  }
  return undefined;
}

function saveInVariants({ variants, kindOf }: Shape, kinds: string[], save: Shape): SaveIn | undefined {
  const byKind = new Map<unknown, SaveIn | undefined>(kinds.map((k) => [k, saveWithin(variants!.get(k)!, save)]));
  if (![...byKind.values()].some(Boolean)) return undefined;
  return (value) => value && byKind.get(kindOf ? kindOf(value) : (value as Members)['kind'])?.(value);
}

/** Returns the kinds of an `anyOf` that have `.player()`. Each has one of its last fields. */
function playerKinds({ kindOf, variants, fields }: Shape): string[] {
  const kinds = kindOf ? [...variants!.keys()].slice(0, -1) : [];
  return kinds.filter((_, i) => isShownAs(fields!.at(i - kinds.length)![1], 'player'));
}

/** Is placesOf of declaration/save.go, which has checked that the state has one place for the save. */
export function walkOf(shape: Shape, save: Shape): Walk | undefined {
  const kinds = playerKinds(shape);
  const field = fieldShownAs(shape, kinds.length > 0 ? 'owner' : 'player');
  const saveIn = field && (kinds.length > 0 ? saveInVariants(shape, kinds, save) : saveWithin(shape, save));
  if (saveIn) {
    const owned = { saveIn, field, entities: kinds.length > 0 };
    return (value, visit, key) => visit((value as Members)[field] as number, value, owned, key);
  }
  if (shape.elem) return walkElements(shape, save);
  const fields = shape.variants ? [...shape.variants.values()].flatMap((variant) => variant.fields!) : shape.fields;
  for (const [name, type] of fields ?? []) {
    const byPlayer = type.shape.kind === 'map' && isShownAs(type, 'player');
    const inner = byPlayer ? walkByPlayer(type.shape, save) : walkOf(type.shape, save);
    if (!inner) continue;
    return (value, visit) => {
      const member = (value as Members)[name];
      if (member) inner(member, visit);
    };
  }
  return undefined;
}

function walkElements({ kind, elem, entry }: Shape, save: Shape): Walk | undefined {
  const inner = kind !== 'collection' && walkOf(elem!, save);
  if (!inner) return undefined;
  if (kind === 'optional') return (value, visit, key) => void (value && inner(value, visit, key));
  if (kind === 'map' && !entry) {
    return (map, visit) => (map as Map<Key, unknown>).forEach((x, key) => inner(x, visit, key));
  }
  return (list, visit) => (list as unknown[]).forEach((x) => inner(x, visit));
}

function walkByPlayer({ elem }: Shape, save: Shape): Walk | undefined {
  const saveIn = saveWithin(elem!, save);
  if (!saveIn) return undefined;
  const owned = { saveIn };
  return (map, visit) => (map as Map<number, unknown>).forEach((x, player) => visit(player, x, owned, undefined));
}

/** Where a save has been seen. */
interface Place {
  readonly player: number;
  readonly element: unknown;
  readonly owned: Owned;
  readonly key: Key | undefined;
  readonly save: unknown;
}

/** Of a player's several elements, the first of a list counts, and the lowest key of a map. */
function byPlayer(places: Place[]): Map<number, Place> {
  const first = new Map<number, Place>();
  for (const place of places) {
    const other = first.get(place.player);
    if (!other || (place.key !== undefined && isBefore(place.key, other.key!))) first.set(place.player, place);
  }
  return first;
}

/** Is told what handlers have done with the players' elements. */
export interface Moves {
  /** `save` is what the element had last. */
  removed(player: number, save: unknown): void;
  /** The stored save belongs in it. */
  added(player: number): void;
}

/** The saves within one copy of the state. */
export class Saves {
  private places: Place[];
  /** The saves that new elements have got by default since the last check, with the places of that moment. */
  private defaults: Map<unknown, Place[]> | undefined;

  constructor(
    private readonly shape: Shape,
    private readonly walk: Walk,
    private readonly state: unknown,
    private readonly inherits: boolean, // the match has behavior.InheritedSaves
  ) {
    this.places = this.find([]);
  }

  /** Is Scope.saves. */
  defaulted(shape: Shape, value: unknown): void {
    if (shape === this.shape) (this.defaults ??= new Map()).set(value, this.inherits ? [] : this.find(this.places));
  }

  /** Reports the moves since the last check. An element that replaces another, and names its save, is none. */
  check(moves: Moves): void {
    const { places, defaults } = this;
    this.places = this.find(places);
    this.defaults = undefined;
    if (this.places === places) return;
    const [before, now] = [byPlayer(places), byPlayer(this.places)];
    for (const [player, { element, owned, save }] of before) {
      const next = now.get(player);
      if (next && (next.element === element || !this.awaitsSave(next, defaults?.get(next.save)))) continue;
      // An element that has lost its owner may have been cleared for the next one. A new one's defaults are no better.
      if (!next && owned.field && (element as Members)[owned.field] !== player) continue;
      moves.removed(player, owned.saveIn(element) ?? save);
      before.delete(player);
    }
    for (const player of now.keys()) if (!before.has(player)) moves.added(player);
  }

  /**
   * Reports whether a new element is to get the stored save. It must have been made without one, and `then` has the
   * places of that moment. In an earlier format, making one outside an `anyOf` while the old one is there resets it.
   */
  private awaitsSave({ player, owned }: Place, then: Place[] | undefined): boolean {
    return then !== undefined && (this.inherits || owned.entities || !then.some((place) => place.player === player));
  }

  /** Returns the places of all saves, as the list `known` if that still has them. */
  private find(known: Place[]): Place[] {
    let places = known;
    let n = 0;
    try {
      this.walk(this.state, (player, element, owned, key) => {
        const save = player && owned.saveIn(element);
        if (!save) return;
        const place = places[n++];
        if (place?.save === save && place.element === element && place.player === player && place.key === key) return;
        if (places === known) places = known.slice(0, n - 1);
        places.push({ player, element, owned, key, save });
      });
    } catch {
      return known; // the copy names the value that has another type
    }
    return n < places.length ? places.slice(0, n) : places;
  }
}
