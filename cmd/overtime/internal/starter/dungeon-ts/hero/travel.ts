// What passes between the town and the crypt.
import { bool, grant, own, type Refusal, string, struct, type Tick, transfer, uint32 } from 'overtime/game';
import { Item, type Sheet } from './sheet.ts';

/** The most players who go into the crypt together. */
export const partySize = 4;

/** Takes a party into the crypt, with its code, so that it is still a party when it returns. Items are in the saves. */
export const Descend = transfer('descend', struct('Trip', { party: string }));

/** Brings players back to the town. */
export const Return = transfer('return', struct('Report', { party: string, floor: uint32, victory: bool }));

/** Delivers an item to a player, in whichever game they are or enter next. It waits while the item does not fit. */
export const Parcel = grant('parcel', Item, { refund: true });

/** A message that a player's screen shows for a moment. */
export const Notice = struct('Notice', { text: string });

/** Adds the item of a parcel if it fits, and tells the player. */
export function openParcel(t: Tick, to: { number: number; sheet: Sheet }, item: Item): Refusal | void {
  const refusal = to.sheet.add(item);
  if (refusal) return refusal;
  t.send(own(to.number), Notice, { text: `You have received ${item.noun}` });
}
