// A game with the types that only TypeScript has, which .ci/engines-script plays in Godot and in C#.

import {
  anyOf, command, float, input, int32, json, map, ref, rules, set, string, struct, uint32,
} from 'overtime/game';

class Entity extends struct('Entity', {
  id: uint32.show('id'),
  owner: uint32.show('owner'),
  x: float.show('linear'),
}) {}
class Rat extends Entity.extend('Rat', { hp: int32.show('all') }) {}
class Ghost extends Entity.extend('Ghost', {}) {}
class Hero extends Entity.extend('Hero', {
  pet: ref(() => Rat, 'entities').show('all'),
  visited: set(string).show('own'),
  preferences: json.show('own'),
}) {}

class Den extends struct('Den', {
  entities: map(uint32, anyOf(Hero.player(), Ghost.player(), Rat)).show('predict'),
}) {
  hero(player: number): Hero | undefined {
    for (const e of this.entities.values()) if (e instanceof Hero && e.owner === player) return e;
    return undefined;
  }
}

const Visit = struct('Visit', { place: string, preferences: json });

export default rules(Den, {
  def: { name: 'den', version: 1 },
  join(m, t, { number }) {
    const pet = new Rat({ id: t.newID(), owner: number, hp: 7 }); // owned, but not the player's own element
    const hero = new Hero({ id: t.newID(), owner: number, pet });
    m.entities.set(pet.id, pet).set(hero.id, hero);
  },
  leave(m, _, number) {
    for (const e of m.entities.values()) if (e.owner === number) m.entities.delete(e.id);
  },
  input: input(struct('Input', { x: float }), (m, _, number, { x }) => {
    const hero = m.hero(number);
    if (!hero) return;
    hero.x += x;
    if (hero.x >= 30 && hero.visited.size > 0) m.entities.set(hero.id, new Ghost({ id: hero.id, owner: number }));
  }),
  commands: {
    visit: command(Visit, (m, _, number, { place, preferences }) => {
      const hero = m.hero(number);
      if (!hero) return;
      hero.visited.add(place).add('attic');
      hero.preferences = preferences;
    }),
  },
});
