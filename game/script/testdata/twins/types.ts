// What the compiler must accept and refuse of classes, unions and collections. Nothing runs this.

import { collection, int32, list, type Of, optional, string, struct, uint32, union } from 'overtime/game';

class Monster extends struct('Monster', { hp: int32 }) {
  isLast(m: Of<typeof Match>): boolean {
    return m.entities.length === 1;
  }
}
const Entity = union('Entity', { id: uint32 }, { monster: Monster, chest: { loot: list(string) }, stairs: {} });
const Match = struct('Match', {
  entities: list(Entity),
  boss: optional(Monster).show('all'),
  first: Monster.show('all').keep(),
  sleeping: collection(uint32, Monster),
});

export function use(m: Of<typeof Match>, e: Of<typeof Entity>): unknown[] {
  m.entities.push({ id: 1, kind: 'stairs' }, Entity({ kind: 'monster', hp: 2 }));
  m.sleeping.set(1, new Monster());
  // @ts-expect-error a plain object has no methods
  m.boss = { hp: 1 };
  // @ts-expect-error nor in a union
  m.entities.push({ id: 1, kind: 'monster', hp: 1 });
  // @ts-expect-error a chest has no hp
  Entity({ kind: 'chest', hp: 1 });
  // @ts-expect-error no handler can invent an unknown variant
  m.entities.push({ id: 1, kind: 'unknown' });
  // @ts-expect-error it is a copy
  m.sleeping.get(1)!.hp = 0;
  // @ts-expect-error it has not been narrowed
  const loot: string[] = e.loot;
  const narrowed: boolean | string[] | number = e.kind === 'monster' ? e.isLast(m) : e.kind === 'chest' ? e.loot : e.id;
  return [loot, narrowed, m.first.isLast(m), Entity({ kind: 'chest' }).loot];
}
