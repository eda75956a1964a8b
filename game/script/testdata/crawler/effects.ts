import { anyOf, int32, ref, struct } from 'overtime/game';
import type { Creature } from './creature.ts';
import { Entity } from './entity.ts';

export class Effect extends struct('Effect', { left: int32.show('all'), source: ref(() => Entity, 'entities') }) {
  protected constructor(source: Entity, left: number) {
    super({ source, left });
  }

  apply(to: Creature) {
    return --this.left > 0 && to.alive;
  }

  slows(holder: Creature) {
    return holder.effects.length > 3;
  }
}

export class Wound extends Effect.extend('Wound', { damage: int32 }) {
  constructor(source: Entity, damage = 1) {
    super(source, 3);
    this.damage = damage;
  }

  override apply(to: Creature) {
    to.hurt(this.damage, this.source);
    return super.apply(to);
  }
}

export class Poison extends Wound.extend('Poison', {}) {
  override slows(holder: Creature) {
    return holder.hp < holder.maxHP / 2;
  }
}

export class Burn extends Wound.extend('Burn', {}) {
  override apply(to: Creature) {
    return !to.effects.some((e) => e instanceof Frost) && super.apply(to);
  }
}

export class Frost extends Effect.extend('Frost', {}) {
  constructor(source: Entity) {
    super(source, 10);
  }

  override slows(holder: Creature) {
    return holder !== this.source;
  }
}

export const AnyEffect = anyOf(Poison, Burn, Frost);
