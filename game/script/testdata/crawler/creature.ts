import { int32, list, ref, struct } from 'overtime/game';
import { AnyEffect } from './effects.ts';
import { Entity } from './entity.ts';

export class Movement extends struct('Movement', { unit: ref(() => Creature, 'entities'), speed: int32 }) {
  constructor(unit: Creature) {
    super({ unit });
    this.speed = this.unit?.owner ? 2 : 1;
  }

  by(dx: number, dy: number) {
    const { unit } = this;
    if (!unit || unit.slowed) return false;
    const [x, y] = [unit.x + (dx * this.speed) / 10, unit.y + (dy * this.speed) / 10];
    if (!unit.dungeon.grid.isOpen(x, y)) return false;
    [unit.x, unit.y] = [x, y];
    return true;
  }

  toward(goal: Entity) {
    return this.unit !== null && this.by(Math.sign(goal.x - this.unit.x), Math.sign(goal.y - this.unit.y));
  }
}

export abstract class Creature extends Entity.extend('Creature', {
  hp: int32.show('all'),
  maxHP: int32.show('all'),
  effects: list(AnyEffect).show('all'),
  movement: Movement,
  attacker: ref(() => Entity, 'entities'),
}) {
  constructor(fields?: Partial<Creature>) {
    super({ hp: 10, maxHP: 10, ...fields });
    this.movement = new Movement(this);
  }

  get alive() {
    return this.hp > 0;
  }

  get slowed() {
    return this.effects.some((effect) => effect.slows(this));
  }

  override focus() {
    return this.attacker ?? this.near(1).at(0) ?? null;
  }

  hurt(damage: number, by: Entity | null) {
    if (!this.alive) return this;
    this.attacker = by;
    this.hp = Math.max(0, this.hp - damage);
    if (!this.alive) this.die();
    return this;
  }

  update() {
    this.effects = this.effects.filter((effect) => effect.apply(this));
  }

  protected abstract die(): void;
}
