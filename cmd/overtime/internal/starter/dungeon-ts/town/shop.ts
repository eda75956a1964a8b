import { command, day, nextTime, nothing, own, receive, refuse, struct, uint32 } from 'overtime/game';
import { bagSize, Item } from '../hero/sheet.ts';
import { Notice, openParcel, Parcel } from '../hero/travel.ts';
import { Offer, type Town } from './state.ts';

export const dailyReward = 25;
export const baseResale = 5; // what the shop pays for an item, times the square of its tier

/** Returns a potion, and equipment up to tier 4. Better items are only found in the crypt. */
export function stock(): Offer[] {
  const gear = [1, 2, 3, 4].flatMap((tier) => [new Item({ slot: 'sword', tier }), new Item({ slot: 'armor', tier })]);
  return [new Item(), ...gear].map((item) => ({ item, price: item.price }));
}

// The date of the next reward is in the save, so it holds wherever the hero goes.
export const claim = command(nothing, (m: Town, t, player) => {
  const { sheet } = m.villager(player)!;
  if (t.now < sheet.nextReward) return refuse('come back tomorrow');
  sheet.gold += dailyReward;
  sheet.nextReward = nextTime(t.now, day); // midnight UTC
});

/** Takes the gold and sends the item in one tick. The buyer gets it even if they are in the crypt by then. */
export const buy = command(Offer, (m: Town, t, player, { item, price }) => {
  const v = m.villager(player)!;
  if (!v.reaches(m.shop)) return refuse('go to the shop first');
  if (!m.stock.some((offer) => offer.item.equals(item) && offer.price === price)) return refuse('that is not for sale');
  if (v.sheet.gold < price) return refuse('you do not have enough gold');
  const refusal = v.sheet.whyNot(item);
  if (refusal) return refusal;
  v.sheet.gold -= price;
  const { id } = t.player(player)!;
  Parcel.sendFrom(t, id, id, item);
});

export const unpack = receive(Parcel, (m: Town, t, player, item) => openParcel(t, m.villager(player)!, item));

export const sell = command(Item, (m: Town, _, player, item) => {
  const v = m.villager(player)!;
  if (!v.reaches(m.shop)) return refuse('go to the shop first');
  if (!v.sheet.remove(item)) return refuse('you have no such item');
  v.sheet.gold += baseResale * item.tier * item.tier;
});

/** Changes both saves in one tick. A world stores them together, so no fault loses or duplicates the item. */
export const give = command(struct('Gift', { to: uint32, item: Item }), (m: Town, t, player, gift) => {
  const from = m.villager(player)!;
  const to = m.villager(gift.to);
  if (!to || to === from || !from.reaches(to)) return refuse('stand next to somebody first');
  if (to.sheet.bag.length >= bagSize) return refuse('their bag is full');
  if (!from.sheet.remove(gift.item)) return refuse('you have no such item');
  to.sheet.bag.push(gift.item);
  t.send(own(to.number), Notice, { text: `${from.name} has given you ${gift.item.noun}` });
});
