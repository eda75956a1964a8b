import { int32, ref } from 'overtime/game';
import { Creature } from './creature.ts';
import { Burn } from './effects.ts';
import { Entity } from './entity.ts';
import { AnyItem } from './items.ts';

export class Loot extends Entity.extend('Loot', { item: AnyItem.show('all') }) {
  override focus() {
    return this.dungeon.heroes.find((hero) => this.distance(hero) <= 1) ?? null;
  }

  update() {
    if (this.focus()?.inventory.add(this.item)) this.remove();
  }
}

export class Projectile extends Entity.extend('Projectile', {
  from: ref(() => Creature, 'entities'),
  to: ref(() => Creature, 'entities'),
  flight: int32,
}) {
  constructor(from: Creature, to: Creature) {
    super({ from, to, x: from.x, y: from.y, flight: 3 });
  }

  hit(target: Creature) {
    return target.hurt(2, this.from).hp;
  }

  update() {
    if (--this.flight > 0) return;
    if (this.to) this.hit(this.to);
    this.remove();
  }
}

export class Arrow extends Projectile.extend('Arrow', {}) {}

export class Fireball extends Projectile.extend('Fireball', {}) {
  override hit(target: Creature) {
    target.effects.push(new Burn(this.from ?? this));
    return super.hit(target);
  }
}
