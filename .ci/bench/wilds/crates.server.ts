// Crates that players push. The world of the physics engine is built from the state in each tick.

import type { Tick } from 'overtime/game';
import { Box, Circle, World } from 'planck';
import { freePlace, isSolid, middleOf, tileAt } from './level.ts';
import { Crate, type Match } from './state.ts';

function solidTilesNear(m: Match): Set<number> {
  const tiles = new Set<number>();
  for (const crate of m.crates) {
    for (let i = 0; i < 9; i++) {
      const tile = tileAt(crate.x + (i % 3) - 1, crate.y + Math.floor(i / 3) - 1);
      if (isSolid(m, tile)) tiles.add(tile);
    }
  }
  return tiles;
}

export function stepCrates(m: Match, t: Tick): void {
  while (m.crates.length < 40) m.crates.push(Crate({ id: t.newID(), ...freePlace(m, t, 14) }));
  const world = new World();
  for (const tile of solidTilesNear(m)) world.createBody({ position: middleOf(tile) }).createFixture(new Box(0.5, 0.5));
  for (const { x, y } of m.players) world.createKinematicBody({ position: { x, y } }).createFixture(new Circle(0.4));
  const bodies = m.crates.map(({ x, y, angle, vx, vy, spin }) => {
    const motion = { linearVelocity: { x: vx, y: vy }, angularVelocity: spin, linearDamping: 4, angularDamping: 4 };
    const body = world.createDynamicBody({ position: { x, y }, angle, ...motion });
    body.createFixture(new Box(0.45, 0.45), { density: 1 });
    return body;
  });
  world.step(t.dt, 6, 3);
  for (const [i, crate] of m.crates.entries()) {
    const body = bodies[i]!;
    ({ x: crate.x, y: crate.y } = body.getPosition());
    ({ x: crate.vx, y: crate.vy } = body.getLinearVelocity());
    crate.angle = body.getAngle();
    crate.spin = body.getAngularVelocity();
  }
}
