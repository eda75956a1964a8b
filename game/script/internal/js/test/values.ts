// Makes the values that handlers have from JSON.

import type { Collection } from '../game/collection.ts';
import { fromText, keyMember } from '../game/json.ts';
import type { Slot } from '../game/referent.ts';
import type { Shape } from '../game/types.ts';
import { idField, variantShape } from '../game/values.ts';
import type { Program } from '../runtime/declare.ts';

type Members = Record<string, unknown>;

/** Returns the references within a value, each with its holder. */
function* referencesIn(shape: Shape, value: unknown): Generator<[holder: Members, key: string, shape: Shape]> {
  if (typeof value !== 'object' || value === null || shape.kind === 'collection') return;
  if (shape.kind === 'optional') return yield* referencesIn(shape.elem!, value);
  if (shape.elem) for (const element of (value as unknown[]).values()) yield* referencesIn(shape.elem, element);
  const holder = value as Members;
  for (const [key, { shape: field }] of (variantShape(shape, holder) ?? shape).fields ?? []) {
    if (field.referent) yield [holder, key, field];
    else yield* referencesIn(field, holder[key]);
  }
}

/** Is `revive` for a state, whose references then read as its elements outside a handler too. @internal */
export function reviveState(program: Program, json: unknown, isView = false): unknown {
  const { shape } = program.game.state;
  const state = revive(shape, json, isView);
  program.within(state, undefined, () => {
    for (const [holder, key, { referent }] of referencesIn(shape, state)) {
      if (holder[key]) referent!.field(key).put(holder, holder[key]);
    }
  });
  return state;
}

/** What is missing becomes zero, as in a new value. In a view, no value of an enum may stand for a hidden one. */
export function revive(shape: Shape, json: unknown, isView = false): unknown {
  const members = (json ?? {}) as Members;
  switch (shape.kind) {
    case 'bool':
      return json ?? false;
    case 'string':
      return json ?? '';
    case 'json':
      return fromText((json ?? '') as string);
    case 'ref':
      return null; // its struct gives it the key
    case 'set':
      return new Set(revive({ ...shape, kind: 'list' }, json, isView) as unknown[]);
    case 'enum':
      return json || (isView ? '' : shape.values![0]);
    case 'optional':
      return json === null || json === undefined ? null : revive(shape.elem!, json, isView);
    case 'list':
      if (typeof json === 'string') return [...Buffer.from(json, 'base64')]; // stored bytes
      return ((json ?? []) as unknown[]).map((element) => revive(shape.elem!, element, isView));
    case 'array':
      return Array.from({ length: shape.length! }, (_, i) => revive(shape.elem!, members[i], isView));
    case 'map': {
      const { entry } = shape;
      if (entry) {
        const valueIn = (each: Members) => revive(shape.elem!, entry.entryOf ? each : each['value'], isView);
        return new Map(((json ?? []) as Members[]).map((each) => [revive(shape.key!, each[keyMember]), valueIn(each)]));
      }
      const keys = Object.keys(members).map((key) => revive(shape.key!, key) as number | string);
      keys.sort((a, b) => (a < b ? -1 : 1));
      return new Map(keys.map((key) => [key, revive(shape.elem!, members[key], isView)]));
    }
    case 'collection': {
      const entries = revive({ ...shape, kind: 'map' }, json, isView) as Map<unknown, object>;
      if (isView) return idField(shape.key!, shape.elem!) === undefined ? entries : [...entries.values()];
      const all = shape.make() as Collection<unknown, unknown>;
      for (const [key, element] of entries) all.set(key, element);
      return all;
    }
    case 'union': {
      const variant = shape.variants!.get((members['kind'] as string) || shape.variants!.keys().next().value!)!;
      const own = Object.entries(members).filter(([name]) => /^as[A-Z]/.test(name));
      return revive(variant, Object.assign({}, members, ...own.map(([, fields]) => fields)), isView);
    }
    case 'struct': {
      const value = shape.make(
        Object.fromEntries(
          shape.fields!.map(([name, type]) => [
            name,
            revive(type.shape, Object.hasOwn(members, name) ? members[name] : undefined, isView),
          ]),
        ),
      ) as object;
      for (const [name, type] of shape.fields!) {
        type.shape.referent?.field(name).put(value, (members[name] ?? null) as Slot);
      }
      return value;
    }
    default:
      return Number(json ?? 0);
  }
}
