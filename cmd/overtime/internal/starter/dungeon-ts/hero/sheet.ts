// What a hero owns.
import { int32, list, oneOf, type Player, type Refusal, refuse, struct, time } from 'overtime/game';

export const bagSize = 8;
export const maxPotions = 5;
export const maxTier = 6;

/** A piece of equipment, or a potion if it is zero. Commands name an item by its value. */
export class Item extends struct('Item', {
  slot: oneOf('', 'sword', 'armor').show('all'),
  tier: int32.show('all'), // from 1 to maxTier
}) {
  get isPotion(): boolean {
    return this.slot === '' && this.tier === 0;
  }

  /** What the shop asks for it, in gold. */
  get price(): number {
    return Math.max(10, 20 * this.tier * this.tier);
  }

  /** Names it in a sentence. */
  get noun(): string {
    return { '': 'a potion', sword: 'a sword', armor: 'armor' }[this.slot];
  }

  equals(other: Item): boolean {
    return this.slot === other.slot && this.tier === other.tier;
  }
}

/** A player's save. Both games declare it with playerSave, so every change of it is stored. */
export class Sheet extends struct('Sheet', {
  gold: int32.show('all'),
  potions: int32.show('all'),
  bag: list(Item).show('all'),
  nextReward: time.show('all'),
}) {
  /** Returns the highest tier in the bag for a slot, or 0. A hero always uses that item. */
  best(slot: Item['slot']): number {
    return Math.max(0, ...this.bag.filter((item) => item.slot === slot).map((item) => item.tier));
  }

  /** Returns why the hero cannot take an item, or nothing. */
  whyNot(item: Item): Refusal | undefined {
    if (item.isPotion) return this.potions < maxPotions ? undefined : refuse('you cannot carry more potions');
    if (!item.slot || item.tier < 1 || item.tier > maxTier) return refuse('there is no such item'); // a mistyped parcel
    return this.bag.length < bagSize ? undefined : refuse('the bag is full');
  }

  /** Gives the hero an item, if it fits. */
  add(item: Item): Refusal | void {
    const refusal = this.whyNot(item);
    if (refusal) return refusal;
    if (item.isPotion) this.potions++;
    else this.bag.push(item);
  }

  /** Takes an item out of the bag, and returns whether it was there. */
  remove(item: Item): boolean {
    const i = this.bag.findIndex((other) => other.equals(item));
    if (i >= 0) this.bag.splice(i, 1);
    return i >= 0;
  }
}

/** Returns the color of a player's hero, in degrees. */
export function hueOf({ id }: Player): number {
  let hash = 0;
  for (const character of id) hash = Math.imul(hash ^ character.charCodeAt(0), 16_777_619) >>> 0;
  return hash % 360;
}
