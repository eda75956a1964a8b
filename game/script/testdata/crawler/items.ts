import { anyOf, int32, list, optional, string, struct } from 'overtime/game';
import type { Creature } from './creature.ts';
import { Burn, Frost } from './effects.ts';
import type { Hero } from './heroes.ts';

export class Gem extends struct('Gem', { grade: int32.show('all') }) {
  effect(by: Creature) {
    return by.effects.at(0) ?? null;
  }
}

export class Ruby extends Gem.extend('Ruby', {}) {
  override effect(by: Creature) {
    return new Burn(by, this.grade);
  }
}

export class Sapphire extends Gem.extend('Sapphire', {}) {
  override effect(by: Creature) {
    return by.slowed ? null : new Frost(by);
  }
}

export class Item extends struct('Item', { _id: string.show('all') }) {
  /** Returns whether that has used it up. */
  use(hero: Hero) {
    return !hero.alive;
  }
}

export class Potion extends Item.extend('Potion', { heals: int32.show('all') }) {
  override use(hero: Hero) {
    hero.hp = Math.min(hero.maxHP, hero.hp + this.heals);
    return hero.inventory.items.includes(this);
  }
}

export abstract class Equipment extends Item.extend('Equipment', { gems: list(anyOf(Ruby, Sapphire)).show('all') }) {
  get bonus() {
    return this.gems.reduce((sum, gem) => sum + gem.grade, 0);
  }

  abstract get slot(): string;

  override use(hero: Hero) {
    return hero.inventory.equip(this);
  }
}

export class Armor extends Equipment.extend('Armor', { defense: int32.show('all') }) {
  get slot() {
    return 'body';
  }
}

export class Weapon extends Equipment.extend('Weapon', { damage: int32.show('all') }) {
  constructor(fields?: Partial<Weapon>) {
    super({ damage: 2, ...fields });
  }

  get slot() {
    return 'hand';
  }

  reach(hero: Hero) {
    return hero.slowed ? 0 : 1 + this.bonus;
  }
}

export class Sword extends Weapon.extend('Sword', {}) {}

export class Bow extends Weapon.extend('Bow', { arrows: int32.show('all') }) {
  override reach(hero: Hero) {
    return this.arrows > 0 ? 5 + hero.level : super.reach(hero);
  }
}

const equipment = [Armor, Sword, Bow] as const;
export const AnyEquipment = anyOf(...equipment);
export const AnyItem = anyOf(Potion, ...equipment);

/** What the map has at one place. */
export class Tile extends struct('Tile', { visits: int32.show('all') }) {
  enter(hero: Hero) {
    return hero.alive && ++this.visits > 0;
  }
}

export class Fountain extends Tile.extend('Fountain', {}) {
  override enter(hero: Hero) {
    hero.hp = hero.maxHP;
    return hero.dungeon.tiles.size > 0 && super.enter(hero);
  }
}

export class Chest extends Tile.extend('Chest', { item: optional(AnyItem) }) {
  override enter(hero: Hero) {
    if (this.item && hero.inventory.add(this.item)) this.item = null;
    return super.enter(hero);
  }
}
