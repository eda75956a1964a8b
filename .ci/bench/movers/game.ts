// The game of ../subject/world.go without monsters and objects, in TypeScript.
import { input, int32, int8, list, rules, struct, uint32, uint8 } from 'overtime/game';

const side = 1 << 16;

const Hero = struct('Hero', {
  number: uint32.show('player'),
  x: int32.show('linear'),
  y: int32.show('linear'),
  angle: uint8.show('all'),
  hp: uint8.show('all'),
  dx: int32,
  dy: int32,
});

const World = struct('World', { players: list(Hero).show('all') });
const Steering = struct('Steering', { x: int8, y: int8 });

export default rules(World, {
  def: { name: 'movers', version: 1, seats: 16 },
  join(m, t, { number }) {
    m.players.push(Hero({ number, x: t.rand.intN(side), y: t.rand.intN(side), hp: 100, dx: 100, dy: 60 }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  input: input(Steering, (m, _, number, { x, y }) => {
    const hero = m.players.find((p) => p.number === number);
    if (!hero || (x === 0 && y === 0)) return;
    hero.dx = x;
    hero.dy = y;
    hero.angle = x & 0xff;
  }),
  step(m) {
    for (const p of m.players) {
      p.x = (p.x + p.dx) & (side - 1);
      p.y = (p.y + p.dy) & (side - 1);
    }
  },
});
