// Makes the values that handlers have from JSON.

import type { Collection } from '../game/collection.ts';
import type { Shape } from '../game/types.ts';
import { idField } from '../game/values.ts';

/** What is missing becomes zero, as in a new value. In a view, no value of an enum may stand for a hidden one. */
export function revive(shape: Shape, json: unknown, isView = false): unknown {
  const members = (json ?? {}) as Record<string, unknown>;
  switch (shape.kind) {
    case 'bool':
      return json ?? false;
    case 'string':
      return json ?? '';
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
    case 'struct':
      return shape.make(
        Object.fromEntries(
          shape.fields!.map(([name, type]) => [
            name,
            revive(type.shape, Object.hasOwn(members, name) ? members[name] : undefined, isView),
          ]),
        ),
      );
    default:
      return Number(json ?? 0);
  }
}
