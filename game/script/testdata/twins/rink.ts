// A predicted game with a level from a file and a physics engine. The manual quotes it.

import { float, input, list, type Of, rules, struct, type Tick, uint32 } from 'overtime/game';
import { Box, Circle, World } from 'planck';
import level from './rink.json';

const tiles = level.layers.find((layer) => layer.name === 'walls')!.data;
const walls = tiles.flatMap((tile, i) => (tile ? [{ x: i % level.width, y: Math.floor(i / level.width) }] : []));

class Skater extends struct('Skater', {
  number: uint32.show('player'),
  x: float.show('linear'),
  y: float.show('linear'),
  vx: float.show('scale=1000'),
  vy: float.show('scale=1000'),
}) {
  push(x: number, y: number, seconds: number): void {
    this.vx += 8 * x * seconds;
    this.vy += 8 * y * seconds;
  }
}

const Rink = struct('Rink', { skaters: list(Skater).show('predict') });

function step(m: Of<typeof Rink>, t: Tick): void {
  const world = new World();
  const ground = world.createBody();
  for (const wall of walls) ground.createFixture(new Box(0.5, 0.5, wall));
  const bodies = m.skaters.map(({ x, y, vx, vy }) => {
    const body = world.createDynamicBody({ position: { x, y }, linearVelocity: { x: vx, y: vy }, linearDamping: 1 });
    body.createFixture(new Circle(0.3), { density: 1, friction: 0 });
    return body;
  });
  world.step(t.dt);
  for (const [i, skater] of m.skaters.entries()) {
    ({ x: skater.x, y: skater.y } = bodies[i]!.getPosition());
    ({ x: skater.vx, y: skater.vy } = bodies[i]!.getLinearVelocity());
  }
}

export default rules(Rink, {
  def: { name: 'rink', version: 1, seats: 4 },
  join(m, _, { number }) {
    m.skaters.push(new Skater({ number, x: 1 + (number % 4), y: 1.5 }));
  },
  leave(m, _, number) {
    m.skaters = m.skaters.filter((s) => s.number !== number);
  },
  input: input(struct('Stick', { x: float, y: float }), (m, t, number, { x, y }) => {
    m.skaters.find((s) => s.number === number)?.push(x, y, t.dt);
  }),
  step,
});
