import {
  type AnyType, oneOf, optional, type Shape, shapeOf, string, struct, type Type, type Values,
} from './types.ts';
import { factory, structShape } from './values.ts';

/** A value of a union with the common fields `C` and the variants `V`. */
export type Variants<C, V> =
  | { [K in keyof V & string]: Values<C> & { readonly kind: K } & VariantOf<V[K]> }[keyof V & string]
  | (Values<C> & UnknownVariant);

/** What a variant adds to the common fields. */
export type VariantOf<X> = X extends Type<infer T> ? T : Values<X>;

/** A variant that another version of the game has stored. It becomes itself again in a version that has its kind. */
export interface UnknownVariant {
  /** No game can declare this kind. */
  readonly kind: 'unknown';
  /** For the server: its true kind and its fields. A copy of the value must have it too. */
  readonly $variant: string;
}

/** The type that {@link union} returns. */
export interface Union<T extends { readonly kind: string }> extends Type<T> {
  /** Returns a new value of a kind. The fields that are not given are zero, empty or `null`. */
  <K extends T['kind']>(fields: { kind: K } & Partial<T & { kind: K }>): T & { kind: K };
}

type Fields = Record<string, AnyType>;

/** Is dynamic.VariantField without its prefix. */
const pascal = (kind: string): string => kind.replace(/(?:^|[^a-z\d]+)([a-z\d]?)/gi, (_, c: string) => c.toUpperCase());

function variantOf(name: string, kind: string, declared: unknown): Type<unknown> {
  if (kind === 'unknown') throw new TypeError(`${name}: the kind unknown stands for those of other versions`);
  if (!/^[a-z][\w:./-]*$/i.test(kind)) {
    throw new TypeError(`${name} has the kind "${kind}": a kind begins with a letter, and has only ASCII letters, ` +
      'digits and _ : . / -');
  }
  if (typeof declared === 'object' && declared !== null) return struct(name + pascal(kind), declared as Fields);
  if (shapeOf(declared, `${name}.${kind}`).kind === 'struct') return declared as Type<unknown>;
  throw new TypeError(`the variant ${kind} of ${name} must be a struct, or its fields as in { damage: int32 }`);
}

function checkNames(name: string, kind: string, fields: NonNullable<Shape['fields']>): void {
  for (const [i, [key]] of fields.entries()) {
    if (/^[aA]s[A-Z]/.test(key)) throw new TypeError(`${name}.${key}: in a union, such names stand for the variants`);
    if (fields.findIndex(([other]) => other.toLowerCase() === key.toLowerCase()) < i) {
      throw new TypeError(`the variant ${kind} of ${name} has the field ${key} twice; it has kind and the common ones`);
    }
  }
}

/**
 * An object that is one of several variants. It has the common fields, a `kind`, and the fields of the variant with
 * that name. It begins as the first. A variant may also be a struct, or a class that extends one:
 *
 *     const Item = union('Item', { id: uint32.show('id') }, { sword: { damage: int32.show('all') }, potion: Potion });
 *
 * Whoever is sent the object is sent its kind. See also {@link UnknownVariant}.
 */
export function union<C extends Record<string, AnyType>, V extends Record<string, AnyType | Record<string, AnyType>>>(
  name: string,
  common: C,
  variants: V,
): Union<Variants<C, V>> {
  const [first, ...others] = Object.keys(variants ?? {});
  if (typeof name !== 'string' || first === undefined) {
    throw new TypeError("a union has a name, common fields and variants, as in union('Item', {}, { sword: { ... } })");
  }
  const shared = [...struct(name, common).shape.fields!, ['kind', oneOf(first, ...others).show('all')] as const];
  const fields = [...shared];
  const flat = new Map<string, Shape>();
  for (const [kind, declared] of Object.entries(variants)) {
    const variant = variantOf(name, kind, declared);
    const own = variant.shape.fields!;
    checkNames(name, kind, [...shared, ...own]);
    flat.set(kind, structShape(name, [...shared, ...own], variant.shape.class));
    if (own.length === 0) continue;
    const shown = own.some(([, type]) => 'show' in type.tags);
    fields.push([`as${pascal(kind)}`, shown ? optional(variant).show('all') : optional(variant)]);
  }
  flat.set('unknown', structShape(name, [...shared, ['$variant', string]]));
  const make = (given?: { kind?: string }): unknown => {
    const variant = flat.get(given?.kind ?? first);
    if (!variant) throw new TypeError(`${name} has no kind ${given?.kind}`);
    return variant.make(given);
  };
  return factory({ kind: 'union', name, fields, variants: flat, make }) as never;
}
