// What the compiler must infer of classes whose methods read their holder, and what it must refuse.
import {
  anyOf, array, collection, float, int32, list, map, type Of, optional, ref, struct, uint32, union,
} from 'overtime/game';
import type { Dungeon } from './game.ts';
import { type Hero, Mage, Strike } from './heroes.ts';
import { Sword } from './items.ts';
import { Idle, type Monster, Rat } from './monsters.ts';

class Part extends struct('Part', { wear: float, ship: ref(() => Ship, 'ships') }) {
  static spare(ship: Ship) {
    return ship.parts.at(0) ?? null;
  }
  run(ship: Ship) {
    return ship.x > this.wear;
  }
  next() {
    return this.ship?.parts.find((part) => part.wear < this.wear) ?? this.ship?.main ?? null;
  }
}

class Engine extends Part.extend('Engine', {}) {
  override run(ship: Ship) {
    return ship.x > 1;
  }
  override next() {
    return this.ship?.main ?? this.ship?.pair[0] ?? null;
  }
}

class Gun extends Part.extend('Gun', { shots: int32 }) {
  override run(ship: Ship) {
    return ship.cargo.some((item) => item.kind === 'gun' && item.shots > 0);
  }
}

class Laser extends Gun.extend('Laser', { heat: float }) {}
class Cannon extends Gun.extend('Cannon', { balls: int32 }) {}
class Mortar extends Cannon.extend('Mortar', { arc: float }) {}

const Crew = struct('Crew', { age: int32 });
class Pilot extends Crew.extend('Pilot', { hours: int32 }) {
  fly(ship: Ship) {
    return ship.crew.length;
  }
}

class Ship extends struct('Ship', {
  x: float,
  parts: list(anyOf(Engine)),
  main: optional(anyOf(Engine, Gun)),
  pair: array(anyOf(Part, Mortar), 2),
  guns: map(uint32, anyOf(Laser, Mortar)).show('all'),
  heavy: collection(uint32, anyOf(Cannon, Mortar)),
  last: anyOf(Mortar),
  cargo: list(union('Cargo', { id: uint32 }, { gun: Gun, engine: Engine })),
  crew: list(anyOf(Pilot)),
}) {}

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

export const inferred: true[] = [
  true satisfies Same<Ship['parts'], Part[]>,
  true satisfies Same<Ship['main'], Part | null>,
  true satisfies Same<Ship['pair'], Part[]>,
  true satisfies Same<Ship['guns'], Map<number, Gun>>,
  true satisfies Same<ReturnType<Ship['heavy']['get']>, Readonly<Gun> | undefined>,
  true satisfies Same<Ship['last'], Cannon>,
  true satisfies Same<Ship['crew'], Of<typeof Crew>[]>,
  true satisfies Same<ReturnType<Engine['next']>, Part | null>,
  true satisfies Same<Hero['party'], Hero[]>,
  true satisfies Same<ReturnType<Rat['prey']>, Hero | null>,
];

export const refused = (m: Dungeon, monster: Monster): unknown[] => [
  // @ts-expect-error: not every entity has it
  m.entities.get(1)!.hp,
  // @ts-expect-error: it is no monster
  m.ambush.push(new Mage(1)),
  // @ts-expect-error: it is no item
  monster.drops.push(new Idle()),
  // @ts-expect-error: its constructor takes a hero
  new Strike(new Rat()),
  // @ts-expect-error: no such field
  new Sword({ arrows: 1 }),
];
