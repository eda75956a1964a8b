// ../../wilds/crates.server.ts with a world that lasts as long as its room. So resting crates sleep.
import type { Tick } from 'overtime/game';
import { type Body, Box, Circle, type Fixture, World } from 'planck';
import { freePlace, isSolid, middleOf, size } from '../../wilds/level.ts';
import { Crate, type Match, type Player } from '../../wilds/state.ts';

export class Physics {
  private readonly world = new World();
  private readonly ground = this.world.createBody(); // a step would visit each further body
  private readonly tiles = new Map<number, Fixture>();
  private readonly players = new Map<Player, Body>();
  private readonly crates: Body[] = [];

  constructor(private readonly m: Match, t: Tick) {
    for (let tile = 0; tile < size * size; tile++) this.updateTile(tile);
    while (m.crates.length < 40) {
      const position = freePlace(m, t, 14);
      m.crates.push(Crate({ id: t.newID(), ...position }));
      const body = this.world.createDynamicBody({ position, linearDamping: 4, angularDamping: 4 });
      body.createFixture(new Box(0.45, 0.45), { density: 1 });
      this.crates.push(body);
    }
  }

  updateTile(tile: number): void {
    const fixture = this.tiles.get(tile);
    if (isSolid(this.m, tile)) {
      if (!fixture) this.tiles.set(tile, this.ground.createFixture(new Box(0.5, 0.5, middleOf(tile))));
    } else if (fixture) {
      this.ground.destroyFixture(fixture);
      this.tiles.delete(tile);
    }
  }

  add(player: Player): void {
    const body = this.world.createKinematicBody({ position: player });
    body.createFixture(new Circle(0.4));
    this.players.set(player, body);
  }

  remove(player: Player): void {
    this.world.destroyBody(this.players.get(player)!);
    this.players.delete(player);
  }

  step(dt: number): void {
    for (const [player, body] of this.players) {
      const { x, y } = body.getPosition();
      if (x !== player.x || y !== player.y) body.setPosition(player); // which wakes it
    }
    this.world.step(dt, 6, 3);
    for (const [i, body] of this.crates.entries()) {
      if (!body.isAwake()) continue;
      const crate = this.m.crates[i]!;
      ({ x: crate.x, y: crate.y } = body.getPosition());
      crate.angle = body.getAngle();
    }
  }
}
