// What passes between the town and the crypt.
import { bool, grant, string, struct, transfer, uint32 } from 'overtime/game';
import { Item } from './sheet.ts';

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
