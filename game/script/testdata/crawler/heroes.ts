import { anyOf, current, int32, list, map, ref, string, struct, uint32 } from 'overtime/game';
import { Creature } from './creature.ts';
import { AnyEquipment, AnyItem, Armor, Bow, type Equipment, type Item, Ruby, Sword, Weapon } from './items.ts';
import { Monster, Wolf } from './monsters.ts';
import { Arrow, Fireball } from './things.ts';

export class Inventory extends struct('Inventory', {
  hero: ref(() => Hero, 'entities'),
  items: list(AnyItem).show('all'),
  worn: map(string, AnyEquipment).show('all'),
}) {
  constructor(hero: Hero) {
    super({ hero });
  }

  get weapon() {
    const held = this.worn.get('hand');
    return held instanceof Weapon ? held : null;
  }

  get room() {
    return (this.hero?.level ?? 0) + 3 - this.items.length;
  }

  add(item: Item) {
    return this.room > 0 && this.items.push(item) > 0;
  }

  equip(item: Equipment) {
    return this.worn.set(item.slot, item).size > 0;
  }

  best() {
    return this.weapon ?? this.worn.get('body') ?? this.items.at(0) ?? null;
  }
}

export class Ability extends struct('Ability', { ready: uint32.show('all'), caster: ref(() => Hero, 'entities') }) {
  constructor(caster: Hero) {
    super({ caster });
  }

  cast() {
    if (!this.caster?.alive || current.tick.n < this.ready) return false;
    this.ready = current.tick.n + 10;
    return this.perform(this.caster);
  }

  protected perform(hero: Hero) {
    return hero.abilities.includes(this);
  }
}

export class Strike extends Ability.extend('Strike', {}) {
  protected override perform(hero: Hero) {
    const { weapon } = hero.inventory;
    const foe = hero.foe(weapon?.reach(hero) ?? 1);
    if (!foe) return false;
    foe.effects.push(...(weapon?.gems ?? []).flatMap((gem) => gem.effect(hero) ?? []));
    return foe.hurt(weapon?.damage ?? 1, hero) === foe;
  }
}

export class Shoot extends Ability.extend('Shoot', {}) {
  protected override perform(hero: Hero) {
    const foe = hero.foe(8);
    return !!foe && hero.dungeon.add(hero instanceof Mage ? new Fireball(hero, foe) : new Arrow(hero, foe)).id > 0;
  }
}

export class Summon extends Ability.extend('Summon', {}) {
  protected override perform(hero: Hero) {
    return (hero.pet ??= hero.dungeon.add(new Wolf(hero))).master === hero;
  }
}

export abstract class Hero extends Creature.extend('Hero', {
  level: int32.show('all'),
  strength: int32.show('own'),
  inventory: Inventory.show('own'),
  abilities: list(anyOf(Strike, Shoot, Summon)).show('own'),
  pet: ref(() => Wolf, 'entities').show('all'),
}) {
  constructor(owner: number) {
    super({ owner, x: 1, y: 1, level: 1 });
    this.inventory = new Inventory(this);
    this.abilities.push(new Strike(this));
  }

  get party() {
    return this.dungeon.heroes.filter((hero) => hero !== this);
  }

  foe(reach: number) {
    return this.near(reach).filter((e) => e instanceof Monster).find((monster) => monster !== this.pet) ?? null;
  }

  override focus() {
    return this.foe(3) ?? this.pet ?? this.party.at(0) ?? super.focus();
  }

  protected die() {
    [this.x, this.y, this.hp] = [1, 1, this.maxHP];
  }
}

export class Warrior extends Hero.extend('Warrior', { rage: int32.show('all') }) {
  constructor(owner: number) {
    super(owner);
    this.inventory.add(new Sword({ _id: 'sword', gems: [new Ruby({ grade: 1 })] }));
    this.inventory.add(new Armor({ _id: 'mail', defense: 1 }));
  }

  override hurt(damage: number, by: Creature | null) {
    this.rage = Math.min(100, this.rage + damage);
    return super.hurt(damage, by);
  }
}

export class Ranger extends Hero.extend('Ranger', {}) {
  constructor(owner: number) {
    super(owner);
    this.inventory.add(new Bow({ _id: 'bow', arrows: 20 }));
    this.abilities.push(new Shoot(this), new Summon(this));
  }
}

export class Mage extends Hero.extend('Mage', { mana: int32.show('own') }) {
  constructor(owner: number) {
    super(owner);
    this.abilities.push(new Shoot(this));
  }
}
