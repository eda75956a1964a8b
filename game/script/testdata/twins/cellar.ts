// A game with one container of entities. Heroes hunt rats for gold, and see a trap only from close by.

import {
  anyOf, command, float, input, int32, map, nothing, playerSave, ref, refuse, rules, sees, struct, uint32,
} from 'overtime/game';

export const Purse = struct('Purse', { gold: int32.show('all') });

export class Entity extends struct('Entity', {
  id: uint32.show('id'),
  owner: uint32.show('owner'), // 0 for nobody
  x: float.show('linear'),
  y: float.show('linear'),
}) {
  distance(to: Entity): number {
    return Math.hypot(to.x - this.x, to.y - this.y);
  }
}
export class Hero extends Entity.extend('Hero', { purse: Purse.show('own') }) {}
export class Rat extends Entity.extend('Rat', { hp: int32.show('all'), foe: ref(() => Hero, 'entities') }) {}
export class Trap extends Entity.extend('Trap', { toll: int32 }) {}

class Cellar extends struct('Cellar', {
  entities: map(uint32, anyOf(Hero.player(), Rat, Trap)).show('predict'),
}) {
  hero(player: number): Hero | undefined {
    for (const e of this.entities.values()) if (e instanceof Hero && e.owner === player) return e;
    return undefined;
  }

  add(e: Entity): void {
    this.entities.set(e.id, e);
  }
}

const Stick = struct('Stick', { x: float, y: float });

export default rules(Cellar, {
  def: { name: 'cellar', version: 1, saves: true },
  join(m, t, { number }) {
    m.add(new Hero({ id: t.newID(), owner: number }));
    m.add(new Rat({ id: t.newID(), x: 4, hp: 2 }));
    m.add(new Trap({ id: t.newID(), x: -8, toll: 1 }));
  },
  leave(m, _, number) {
    m.entities.delete(m.hero(number)!.id);
  },
  input: input(Stick, (m, t, number, stick) => {
    const hero = m.hero(number);
    if (!hero) return;
    hero.x += 6 * stick.x * t.dt;
    hero.y += 6 * stick.y * t.dt;
  }),
  step(m, t) {
    if (t.predicting) return;
    const all = [...m.entities.values()];
    for (const e of all) if (e instanceof Rat && e.foe) e.x += (e.foe.x - e.x) * t.dt;
    for (const trap of all.filter((e) => e instanceof Trap)) {
      const victim = all.find((e): e is Hero => e instanceof Hero && e.distance(trap) < 1);
      if (!victim) continue;
      victim.purse.gold = Math.max(0, victim.purse.gold - trap.toll);
      m.entities.delete(trap.id);
    }
  },
  commands: {
    strike: command(nothing, (m, _, number) => {
      const hero = m.hero(number)!;
      for (const e of m.entities.values()) {
        if (!(e instanceof Rat) || e.distance(hero) > 2) continue;
        e.foe = hero;
        if (--e.hp > 0) return;
        m.entities.delete(e.id);
        hero.purse.gold += 5;
        return;
      }
      return refuse('no rat is in reach');
    }),
  },
  bot(view, b) {
    const hero = view.hero(b.player);
    const rat = [...view.entities.values()].find((e) => e instanceof Rat);
    if (!hero || !rat) return;
    if (hero.distance(rat) < 1) b.send('strike');
    else b.input({ x: Math.sign(rat.x - hero.x), y: Math.sign(rat.y - hero.y) });
  },
  handlers: [
    playerSave(Purse),
    sees(Trap, (m, player, trap) => (m.hero(player)?.distance(trap) ?? Infinity) < 3),
  ],
});
