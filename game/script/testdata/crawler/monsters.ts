import { all, anyOf, current, int32, list, ref, struct, uint32 } from 'overtime/game';
import { Creature } from './creature.ts';
import { Poison } from './effects.ts';
import { Hero } from './heroes.ts';
import { AnyItem, Potion } from './items.ts';
import { Loot } from './things.ts';

export const Slain = struct('monster-slain', { id: uint32 });

export class Behavior extends struct('Behavior', { ticks: int32 }) {
  /** Returns the next one. */
  run(monster: Monster): Behavior {
    return monster.behavior;
  }

  goal(monster: Monster) {
    return monster.focus();
  }
}

export class Idle extends Behavior.extend('Idle', {}) {
  override run(monster: Monster) {
    const prey = monster.prey();
    return prey ? new Chase({ prey }) : this;
  }
}

export class Chase extends Behavior.extend('Chase', { prey: ref(() => Hero, 'entities') }) {
  override goal(monster: Monster) {
    return monster.alive ? this.prey : monster.attacker;
  }

  override run(monster: Monster) {
    if (!this.prey) return new Idle();
    if (monster.distance(this.prey) > 1) monster.movement.toward(this.prey);
    else if (++this.ticks % 10 === 0) monster.bite(this.prey);
    return monster.hp < 2 ? new Flee() : this;
  }
}

export class Flee extends Behavior.extend('Flee', {}) {
  override run(monster: Monster) {
    return monster.movement.by(1, 0) ? this : new Idle();
  }
}

export abstract class Monster extends Creature.extend('Monster', {
  behavior: anyOf(Idle, Chase, Flee),
  drops: list(AnyItem),
}) {
  constructor(fields?: Partial<Monster>) {
    super({ hp: 4, drops: [new Potion({ _id: 'potion', heals: 5 })], ...fields });
  }

  prey() {
    return this.near(4).find((e) => e instanceof Hero) ?? null;
  }

  bite(hero: Hero) {
    return hero.hurt(1, this).alive;
  }

  override update() {
    super.update();
    if (this.alive) this.behavior = this.behavior.run(this);
  }

  protected die() {
    if (this.attacker instanceof Hero) this.attacker.level++;
    for (const item of this.drops) this.dungeon.add(new Loot({ x: this.x, y: this.y, item }));
    current.tick.send(all, Slain, { id: this.id });
    this.remove();
  }
}

export class Rat extends Monster.extend('Rat', { king: ref(() => RatKing, 'entities') }) {
  override prey() {
    return this.king?.victim ?? super.prey();
  }
}

export class RatKing extends Rat.extend('RatKing', { victim: ref(() => Hero, 'entities'), brood: int32 }) {
  get subjects() {
    return this.near(20).filter((e) => e instanceof Rat).filter((rat) => rat.king === this);
  }

  override update() {
    super.update();
    if (!this.alive || this.subjects.length >= this.brood) return;
    this.dungeon.add(new Rat({ x: this.x, y: this.y, king: this }));
  }
}

export class Spider extends Monster.extend('Spider', {}) {
  override bite(hero: Hero) {
    return hero.effects.push(new Poison(this)) > 0;
  }
}

export class Wolf extends Monster.extend('Wolf', { master: ref(() => Hero, 'entities').show('all') }) {
  constructor(master: Hero) {
    super({ master, x: master.x, y: master.y, drops: [] });
  }

  override prey() {
    return this.master ? null : super.prey();
  }

  override update() {
    super.update();
    if (!this.master) this.remove();
  }
}
