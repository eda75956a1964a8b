// Rats chase heroes. Both extend one class, and refer to each other.
import {
  all, command, current, float, input, int32, json, list, map, type Of, ref, refuse, rules, set, string, struct, timer,
  uint32,
} from 'overtime/game';

export const Bite = struct('Bite', { by: uint32 });

export class Entity extends struct('Entity', { x: float.show('linear'), hp: int32.show('all') }) {
  constructor(fields?: Partial<Entity>) {
    super({ hp: 10, ...fields });
  }

  distance(to: Entity): number {
    return Math.abs(to.x - this.x);
  }
}

export class Hero extends Entity.extend('Hero', {
  number: uint32.show('player'),
  pet: ref(() => Rat, 'rats').show('all'),
  visited: set(string).show('own'),
  preferences: json.show('own'),
}) {}

export class Rat extends Entity.extend('Rat', {
  id: uint32.show('id'),
  target: ref(() => Hero, 'heroes').show('all'),
}) {
  think(): void {
    this.target ??= current.state.heroes.find((hero) => hero.pet !== this) ?? null;
    if (!this.target) return;
    if (this.distance(this.target) >= 1) this.x += Math.sign(this.target.x - this.x);
    else if (current.tick.n % 30 === 0) current.tick.send(all, Bite, { by: this.id });
  }
}

const Zone = struct('Zone', {
  heroes: list(Hero).show('predict'),
  rats: map(uint32, Rat).show('all'),
  leader: ref(() => Hero, 'heroes').show('all'),
});

declare module 'overtime/game' {
  interface Current {
    readonly state: Of<typeof Zone>;
  }
}

const Starve = struct('Starve', { rat: ref(() => Rat, 'rats') });

export default rules(Zone, {
  def: { name: 'zone', version: 1 },
  messages: [Bite],
  join(m, t, { number }) {
    const rat = new Rat({ id: t.newID(), x: 5, hp: 3 });
    m.rats.set(rat.id, rat);
    m.heroes.push(new Hero({ number }));
    m.leader ??= m.heroes.at(-1)!;
    t.after(60, Starve, { rat });
  },
  leave(m, _, number) {
    m.heroes = m.heroes.filter((hero) => hero.number !== number);
  },
  input: input(struct('Input', { x: float }), (m, _, number, { x }) => {
    const hero = m.heroes.find((h) => h.number === number);
    if (hero) hero.x += m.leader === hero ? x / 5 : x / 10;
  }),
  commands: {
    tame: command(uint32, (m, _, number, id) => {
      const hero = m.heroes.find((h) => h.number === number)!;
      hero.pet = m.rats.get(id) ?? null;
      if (!hero.pet || hero.distance(hero.pet) > 1) return refuse('no such rat is near');
      hero.pet.target = null;
    }),
    remember: command(struct('Memory', { places: set(string), preferences: json }), (m, _, number, memory) => {
      const hero = m.heroes.find((h) => h.number === number)!;
      hero.visited = memory.places;
      hero.preferences = memory.preferences;
    }),
  },
  handlers: [timer(Starve, (m, _, { rat }) => void (rat && m.rats.delete(rat.id)))],
  step(m) {
    for (const rat of m.rats.values()) rat.think();
  },
});
