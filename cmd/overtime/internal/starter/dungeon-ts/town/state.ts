// The state of the town.
import { bool, int32, list, type Of, string, struct, type Tick, time, uint32 } from 'overtime/game';
import { Item, Sheet } from '../hero/sheet.ts';
import { grid, move, Point, position, within } from '../level/level.ts';

/** The number of tiles within which one can use the shop, the gate or another player. */
const reach = 2.5;

/** A player in the town. */
export class Villager extends struct('Villager', {
  number: uint32.show('player'),
  ...position,
  name: string.show('all'),
  hue: uint32.show('all'),
  online: bool.show('all'),
  partyID: uint32.show('all'), // equal for the members of a party

  party: string.show('own'), // the code in the party's invite link
  sheet: Sheet.show('own'),
  leaving: bool.show('own'), // a transfer to the crypt is pending

  playerID: string,
  talksUntil: uint32, // a tick; each line of chat adds a second
}) {
  reaches(p: Point): boolean {
    return within(this, p, reach);
  }

  /** Makes them the only member of a new party. */
  foundParty(t: Tick): void {
    // The code is secret, and players could predict t.rand.
    this.party = t.shuffle([...'0123456789abcdefghijklmnopqrstuvwxyz']).slice(0, 8).join('');
    this.partyID = t.newID();
  }
}

/** What the shop sells. */
export const Offer = struct('Offer', { item: Item.show('all'), price: int32.show('all') });
export type Offer = Of<typeof Offer>;

/** An entry of the chat. The town's own lines have no name. */
export const Line = struct('Line', {
  id: uint32.show('id'),
  player: uint32.show('all'),
  name: string.show('all'),
  text: string.show('all'),
  time: time.show('all'), // so that a page can sort its whispers in

  timer: uint32, // that removes it
  about: list(string), // the ids of the players whom it names
});
export type Line = Of<typeof Line>;

export class Town extends struct('Town', {
  ...grid,
  shop: Point.show('all'),
  gate: Point.show('all'),

  villagers: list(Villager).show('predict'),
  stock: list(Offer).show('all'),
  chat: list(Line).show('all'),
  victories: int32.show('all'),
}) {
  villager(number: number): Villager | undefined {
    return this.villagers.find((v) => v.number === number);
  }

  members(party: string): Villager[] {
    return this.villagers.filter((v) => v.party === party);
  }

  /** Returns a point near another, at which nobody stands unless it is crowded there. */
  freeSpot(t: Tick, near: Point): Point {
    for (let tries = 1; ; tries++) {
      const p = Point(near);
      move(this, p, t.rand.range(-9, 9) / 10, t.rand.range(-9, 9) / 10);
      if (tries === 50 || !this.villagers.some((v) => within(v, p, 0.7))) return p;
    }
  }
}
