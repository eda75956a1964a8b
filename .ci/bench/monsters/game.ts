// The game of ../subject/collection.go with 100 monsters and 2,000 objects, in TypeScript.
import { collection, input, int32, int8, list, rules, struct, type Tick, uint16, uint32, uint8 } from 'overtime/game';

const [hz, side, monsters, objects] = [30, 1 << 16, 100, 2000];

const body = { x: int32.show('linear'), y: int32.show('linear'), hp: uint8.show('all'), dx: int32, dy: int32 };
const Hero = struct('Hero', { number: uint32.show('player'), angle: uint8.show('all'), ...body });
const Monster = struct('Monster', { id: uint32.show('id'), ...body });
const Thing = struct('Thing', {
  id: uint32.show('id'), x: uint16.show('all'), y: uint16.show('all'), kind: uint8.show('all'), hp: uint8.show('all'),
});
const World = struct('World', {
  players: list(Hero).show('all'),
  monsters: list(Monster).show('all'),
  objects: collection(uint32, Thing).show('all'),
});

const anywhere = (t: Pick<Tick, 'rand'>) => ({ x: t.rand.intN(side), y: t.rand.intN(side), hp: 100 });

function move(it: { x: number; y: number; dx: number; dy: number }): void {
  it.x = (it.x + it.dx) & (side - 1);
  it.y = (it.y + it.dy) & (side - 1);
}

export default rules(World, {
  def: { name: 'monsters', version: 1, seats: 16 },
  start(m, t) {
    for (let id = 1; id <= objects; id++) m.objects.set(id, { id, kind: t.rand.intN(8), ...anywhere(t) });
    for (let id = 1; id <= monsters; id++) m.monsters.push({ id, ...anywhere(t), dx: 20, dy: 20 });
  },
  join(m, t, { number }) {
    m.players.push(Hero({ number, ...anywhere(t), dx: 100, dy: 60 }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  input: input(struct('Steering', { x: int8, y: int8 }), (m, _, number, { x, y }) => {
    const hero = m.players.find((p) => p.number === number);
    if (!hero || (x === 0 && y === 0)) return;
    hero.dx = x;
    hero.dy = y;
    hero.angle = x & 0xff;
  }),
  step(m, t) {
    if (t.n % hz === 0) m.objects.update(t.rand.range(1, objects), (it) => void (it.hp = (it.hp - 1) & 0xff));
    m.players.forEach(move);
    for (const monster of m.monsters) {
      if (t.rand.intN(hz) === 0) {
        monster.dx = t.rand.range(-50, 50);
        monster.dy = t.rand.range(-50, 50);
      }
      move(monster);
    }
  },
});
