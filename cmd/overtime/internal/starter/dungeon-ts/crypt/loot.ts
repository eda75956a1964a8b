import { own, receive, struct, type Tick } from 'overtime/game';
import { Item, maxTier } from '../hero/sheet.ts';
import { openParcel, Parcel } from '../hero/travel.ts';
import { move, type Point, within } from '../level/level.ts';
import { type Crypt, type Hero, Loot } from './state.ts';

/** A message to the player who has picked something up. */
export const Found = struct('Found', { loot: Loot });

export function drop(m: Crypt, t: Tick, { x, y }: Point, what: Partial<Loot>): void {
  const loot = Loot({ ...what, id: t.newID(), x, y });
  if (loot.kind !== 'chest') move(m, loot, t.rand.range(-9, 9) / 10, t.rand.range(-9, 9) / 10);
  m.loot.push(loot);
}

/** Drops what a monster or a chest holds. Bosses and chests are rich. */
export function scatter(m: Crypt, t: Tick, at: Point, rich: boolean): void {
  const piles = rich ? 4 : 1;
  for (let i = 0; i < piles; i++) drop(m, t, at, { kind: 'gold', amount: m.floor + t.rand.intN(3) });
  if (t.rand.chance(piles, 10)) drop(m, t, at, { kind: 'potion' });
  if (rich && t.rand.chance(1, 2)) {
    const slot = t.rand.chance(1, 2) ? 'sword' : 'armor';
    drop(m, t, at, { kind: 'gear', item: new Item({ slot, tier: Math.min(m.floor + t.rand.intN(2), maxTier) }) });
  }
}

const hasRoom = (h: Hero, { kind, item }: Loot) => kind === 'chest' || kind === 'gold' || !h.sheet.whyNot(item);

export function pickUp(m: Crypt, t: Tick, h: Hero): void {
  const loot = m.loot.find((l) => h.active && within(h, l, 0.8) && hasRoom(h, l));
  if (!loot) return;
  m.loot = m.loot.filter((other) => other !== loot);
  if (loot.kind === 'chest') return scatter(m, t, loot, true);
  if (loot.kind === 'gold') {
    h.sheet.gold += loot.amount;
    h.score += loot.amount;
  } else {
    h.sheet.add(loot.item);
  }
  t.send(own(h.number), Found, { loot });
}

export const unpack = receive(Parcel, (m: Crypt, t, player, item) => openParcel(t, m.hero(player)!, item));
