// The state of a crypt.
import { bool, float, int32, list, type Of, oneOf, ref, string, struct, uint32 } from 'overtime/game';
import { Item, Sheet } from '../hero/sheet.ts';
import { grid, inSight, type Point, position } from '../level/level.ts';

/** How far heroes and monsters see, in tiles. */
export const sight = 7.5;

// Durations in ticks, of which a second has 30.
export const swingTicks = 13;
export const safeTicks = 10; // after a blow, in which no other one hurts
export const dodgeTicks = 27; // until the next dodge
export const rollTicks = 7; // the first of those, in which the hero is fast and cannot be hit

export const baseHealth = 12;

/** A point that no player is sent. */
const Spot = struct('Spot', { x: float, y: float });

/** What heroes and monsters have in common. */
class Fighter extends struct('Fighter', { ...position, health: int32.show('all'), maxHealth: int32.show('all') }) {
  get alive(): boolean {
    return this.health > 0;
  }

  wound(damage: number): void {
    this.health = Math.max(0, this.health - damage);
  }
}

/** A player in the crypt. Whatever their input reads is shown, so that their browser can predict it. */
export class Hero extends Fighter.extend('Hero', {
  number: uint32.show('player'),
  faceX: float.show('scale=100'),
  faceY: float.show('scale=100'),
  swing: int32.show('all'), // ticks until the next one
  dodge: int32.show('all'), // likewise

  name: string.show('all'),
  hue: uint32.show('all'),
  score: int32.show('all'),
  online: bool.show('all'),
  leaving: bool.show('all'),

  sheet: Sheet.show('own'),

  playerID: string,
  safeUntil: uint32, // a tick
  cleared: uint32, // the last floor whose stairs have scored
  talksUntil: uint32, // a tick; each line of chat adds a second
}) {
  /** Whether they can act and be attacked. */
  get active(): boolean {
    return this.alive && this.online && !this.leaving;
  }

  get rolling(): boolean {
    return this.dodge > dodgeTicks - rollTicks;
  }

  /** Adds some thirds of the full health. */
  heal(thirds: number): void {
    this.health = Math.min(this.maxHealth, this.health + Math.floor((thirds * this.maxHealth) / 3));
  }

  /** Sets maxHealth, and adds what it has risen by to health, unless they have fallen. */
  wearArmor(): void {
    if (!this.alive) return;
    const most = baseHealth + 4 * this.sheet.best('armor');
    this.health += most - this.maxHealth;
    this.maxHealth = most;
  }
}

/** By the class of a monster's object in Tiled. */
const breeds = {
  // health and damage are those of the first floor, speed is in tiles per second, and reach in tiles. windUp is the
  // ticks before a blow, in which a hero can get away. A monster without bolts strikes.
  slime: { health: 7, damage: 2, speed: 1.9, reach: 1.3, windUp: 13, bolts: 0, boss: false },
  bat: { health: 3, damage: 1, speed: 4.2, reach: 1.1, windUp: 7, bolts: 0, boss: false },
  archer: { health: 5, damage: 2, speed: 1.8, reach: 6, windUp: 22, bolts: 1, boss: false },
  ogre: { health: 30, damage: 4, speed: 2.4, reach: 2, windUp: 22, bolts: 0, boss: true },
  lich: { health: 110, damage: 2, speed: 1.5, reach: 7, windUp: 26, bolts: 12, boss: true },
};

/** Chases the nearest hero that it sees, and attacks after a warning. */
export class Monster extends Fighter.extend('Monster', {
  id: uint32.show('id'),
  kind: oneOf('slime', 'bat', 'archer', 'ogre', 'lich').show('all'),
  windUp: int32.show('all'), // ticks until its blow lands; 0 if it is not attacking
  reach: float.show('scale=100'), // of that blow; 0 if it shoots

  rest: int32,
  goal: Spot, // where it last saw a hero
  struckBy: ref(() => Hero, 'heroes'), // the last to hit it, who scores if it dies; null once they have left
}) {
  get breed() {
    return breeds[this.kind];
  }
}

/** A missile. */
export const Bolt = struct('Bolt', { id: uint32.show('id'), ...position, dx: float, dy: float, damage: int32 });

/** Goes to the first hero who touches it and has room for it. */
export const Loot = struct('Loot', {
  id: uint32.show('id'),
  ...position,
  kind: oneOf('chest', 'gold', 'potion', 'gear').show('all'),
  amount: int32.show('all'), // of gold
  item: Item.show('all'), // of gear
});
export type Loot = Of<typeof Loot>;

/** What the crypt remembers of a hero who has left, so that they come back as they were. */
const Leaver = struct('Leaver', { playerID: string, health: int32, maxHealth: int32, score: int32, cleared: uint32 });

/** An object of the floor's map. */
const Spawn = struct('Spawn', { x: float, y: float, kind: oneOf('chest', 'slime', 'bat', 'archer', 'ogre', 'lich') });

/** Each round starts with a new one, except for the fields that are kept. */
export class Crypt extends struct('Crypt', {
  ...grid,
  floor: uint32.show('all'),
  sealed: bool.show('all'), // the stairs open when the floor's boss is dead

  heroes: list(Hero).show('predict').keep(),
  monsters: list(Monster).show('past'),
  bolts: list(Bolt).show('all'),
  loot: list(Loot).show('all'),

  town: string.keep(), // where the party came from
  party: string.keep(),

  leavers: list(Leaver).keep(), // the latest
  defeat: uint32, // the id of the latest Defeat timer
  entrance: Spot,
  unplaced: list(Spawn), // until step can give them ids, and knows the size of the party
}) {
  hero(number: number): Hero | undefined {
    return this.heroes.find((h) => h.number === number);
  }

  get activeHeroes(): Hero[] {
    return this.heroes.filter((h) => h.active);
  }

  isVisible(player: number, p: Point): boolean {
    const h = this.hero(player);
    return h !== undefined && inSight(this, h, p, sight);
  }

  /** Scales a monster's health or damage. */
  onThisFloor(n: number): number {
    return Math.floor((n * (2 + this.floor)) / 3);
  }
}
