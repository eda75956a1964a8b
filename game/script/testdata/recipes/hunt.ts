import {
  all, bool, command, float, int32, list, oneOf, ref, refuse, rules, struct, timer, uint32,
} from 'overtime/game';

class Entity extends struct('Entity', { x: float.show('linear') }) {
  distance(to: Entity): number {
    return Math.abs(to.x - this.x);
  }
}

class Hero extends Entity.extend('Hero', {
  number: uint32.show('player'),
  away: bool.show('all'),
  gold: int32.show('own'), // in place of a StateView
}) {}

class Wolf extends Entity.extend('Wolf', {
  id: uint32.show('id'),
  prey: ref(() => Hero, 'heroes'), // in place of a property that holds an entity
  mood: oneOf('chase', 'flee'), // in place of a callback
}) {
  chase(dt: number): void {
    if (this.prey && this.distance(this.prey) > 1) this.x += Math.sign(this.prey.x - this.x) * 2 * dt;
  }

  flee(dt: number): void {
    this.x += 4 * dt;
  }
}

const Hunt = struct('Hunt', { heroes: list(Hero).show('all'), wolves: list(Wolf).show('all') });
const Calm = struct('Calm', { wolf: ref(() => Wolf, 'wolves') });
export const Yelp = struct('Yelp', { x: float });

export default rules(Hunt, {
  def: { name: 'hunt', version: 1, hz: 20, seats: 4, seatHold: 30 },
  start(m) { // onCreate
    m.wolves.push(new Wolf({ id: 1, x: 5 }));
  },
  join(m, _, p) { // onJoin
    m.heroes.push(new Hero({ number: p.number }));
  },
  leave(m, _, player) { // onLeave
    m.heroes = m.heroes.filter((h) => h.number !== player);
  },
  commands: {
    scare: command(uint32, (m, t, player, id) => { // onMessage
      const hero = m.heroes.find((h) => h.number === player)!;
      const wolf = m.wolves.find((w) => w.id === id);
      if (wolf?.mood !== 'chase' || hero.distance(wolf) > 2) return refuse('no wolf is in reach');
      hero.gold++;
      wolf.mood = 'flee';
      t.send(all, Yelp, { x: wolf.x }); // broadcast
      t.after(2, Calm, { wolf }); // clock.setTimeout
    }),
  },
  handlers: [
    timer(Calm, (_m, _t, { wolf }) => {
      if (wolf) wolf.mood = 'chase';
    }),
  ],
  messages: [Yelp],
  step(m, t) { // setTimestep
    for (const hero of m.heroes) hero.away = !t.player(hero.number)?.online; // onDrop and onReconnect
    for (const wolf of m.wolves) {
      wolf.prey ??= m.heroes[0] ?? null;
      wolf[wolf.mood](t.dt);
    }
  },
});
