// A dungeon crawler as it is written for Colyseus: classes that hold and refer to each other, in modules that import
// each other. The compiler must accept it without casts, and almost without return types.
import {
  anyOf, collection, command, float, input, list, map, nothing, refuse, rules, struct, uint32, uint8,
} from 'overtime/game';
import type { Entity } from './entity.ts';
import { gridOf, size } from './grid.ts';
import { Hero, Mage, Ranger, Warrior } from './heroes.ts';
import { Bow, Chest, Fountain, Sapphire } from './items.ts';
import { Rat, RatKing, Slain, Spider, Wolf } from './monsters.ts';
import { Arrow, Fireball, Loot } from './things.ts';

const heroes = [Warrior.player(), Ranger.player(), Mage.player()] as const;

export class Dungeon extends struct('Dungeon', {
  seed: uint32.show('all'),
  entities: map(uint32, anyOf(...heroes, Rat, RatKing, Spider, Wolf, Loot, Arrow, Fireball)).show('all'),
  tiles: collection(uint32, anyOf(Fountain, Chest)).show('all'),
  ambush: list(anyOf(RatKing, Spider)), // hidden until it springs
}) {
  get grid() {
    return gridOf(this.seed);
  }

  get heroes() {
    return [...this.entities.values()].filter((e) => e instanceof Hero);
  }

  hero(player: number) {
    return this.heroes.find((hero) => hero.owner === player);
  }

  add<E extends Entity>(entity: E) {
    this.entities.set(entity.id, entity);
    return entity;
  }
}

declare module 'overtime/game' {
  interface Current {
    readonly state: Dungeon;
  }
}

export default rules(Dungeon, {
  def: { name: 'crawler', version: 1 },
  messages: [Slain],
  start(m, { rand }) {
    m.seed = rand.intN(2 ** 30);
    m.tiles.set(0, new Fountain());
    m.tiles.set(size + 2, new Chest({ item: new Bow({ _id: 'icy', gems: [new Sapphire()] }) }));
  },
  join(m, _, { number }) {
    m.add(new [Mage, Warrior, Ranger][number % 3]!(number));
  },
  leave: (m, _, number) => void m.hero(number)?.remove(),
  input: input(struct('Input', { x: float, y: float }), (m, _, number, { x, y }) => {
    const hero = m.hero(number);
    if (hero?.movement.by(x, y)) m.tiles.update(Math.floor(hero.y) * size + Math.floor(hero.x), (t) => t.enter(hero));
  }),
  commands: {
    cast: command(uint8, (m, _, number, i) => {
      if (!m.hero(number)?.abilities[i]?.cast()) return refuse('not now');
    }),
    'use-item': command(uint8, (m, _, number, i) => {
      const hero = m.hero(number);
      if (hero?.inventory.items[i]?.use(hero)) hero.inventory.items.splice(i, 1);
    }),
    'distribute-point': command(nothing, (m, _, number) => {
      const hero = m.hero(number);
      if (!hero || hero.strength >= hero.level) return refuse('no point is left');
      hero.strength++;
    }),
  },
  step(m, t) {
    if (t.n % 100 === 1) m.ambush = [new Spider({ x: 3, y: 1 }), new RatKing({ x: 9, y: 1, brood: 2 })];
    if (t.n % 100 === 10 && m.entities.size < 30) {
      for (const monster of m.ambush.splice(0)) m.add(monster).movement.unit = monster; // it was null in the ambush
    }
    for (const entity of m.entities.values()) entity.update();
  },
});
