// What the compiler must accept of classes that extend and refer to each other, and what it must refuse.
import { int32, list, map, type Of, ref, string, struct, uint32, union } from 'overtime/game';

abstract class Entity extends struct('Entity', { hp: int32, foe: ref(() => Hero, 'heroes').show('all') }) {
  static speed = 2;
  constructor(fields?: Partial<Entity>) {
    super({ hp: 10, ...fields });
  }
  get alive() {
    return this.hp > 0;
  }
  protected attacker() {
    return this.foe;
  }
  describe() {
    return `hp ${this.hp}`;
  }
  abstract think(): void;
}

const Brain = struct('Brain', { pack: ref(() => Rat, 'rats').keep().savedAs('leader') });

class Hero extends Entity.extend('Hero', { name: string, pet: ref(() => Rat, 'rats'), by: ref(() => Hero, 'heroes') }) {
  override get alive() {
    return true;
  }
  override describe() {
    return this.name + super.describe();
  }
  think() {
    this.attacker()?.pet?.target?.by?.think();
  }
}

class Rat extends Entity.extend('Rat', { target: ref(() => Hero, 'heroes'), brain: Brain.keep(), old: list(Brain) }) {
  think() {
    return this.brain.pack?.old[0]?.pack?.hp;
  }
}

class Boss extends Rat.extend('Boss', { title: string }) {
  constructor(title: string, target: Hero) {
    super({ title, target, hp: 3 });
  }
}

class King extends Boss.extend('King', { crowns: int32 }) {
  constructor(target: Hero) {
    super('king', target);
    this.crowns = King.speed;
  }
}

class Unit extends struct('Unit', { x: int32 }) {
  constructor(lord: Lord | null, at: { x: number }) {
    super({ x: lord?.land ?? at.x });
  }
}

class Lord extends Unit.extend('Lord', { land: int32 }) {}

const Point = struct('X', { x: int32 }).extend('XY', { y: int32 }).extend('Point', { z: int32 });
const Squire = Hero.extend('Squire', { age: int32 });

export const World = struct('World', {
  heroes: map(uint32, Squire).show('all'),
  rats: list(King),
  thing: union('Thing', {}, { boss: Boss }),
});

const hero = new Hero({ name: 'Ada', hp: 3 });

export const accepted = (world: Of<typeof World>): number[] => [
  world.rats[0]!.crowns,
  world.heroes.get(1)!.age,
  Point({ x: 1, z: 2 }).y,
  new Lord(new Lord(null, { x: 1 }), { x: 2 }).land,
  ...[new King(hero), new Squire({ age: 9, hp: 1 })].map((e: Entity) => (e instanceof Rat ? e.target!.hp : e.hp)),
];

// @ts-expect-error: it lacks an abstract method
export class Idler extends Entity.extend('Idler', {}) {}

export const refused = (): unknown[] => [
  // @ts-expect-error: no such field
  new Hero({ nmae: 'Ada' }),
  // @ts-expect-error: the field has another type
  new Hero({ name: 1 }),
  // @ts-expect-error: its constructor takes a title
  new Boss({}),
  // @ts-expect-error: the constructor of its base would drop the field
  new Lord(null, { x: 1, land: 2 }),
  // @ts-expect-error: a hero is no rat
  (hero.pet = hero),
  // @ts-expect-error: it may be null
  hero.pet.hp,
];
