// Predicted messages. Prediction plays each tick many times, and the server's copy comes later, but the page gets each
// message once.

import type { SentAhead } from '../client/predict.js';

/** By how many seconds two sightings of one message may differ. */
const TOLERANCE = 0.2;
/** Keys from here on are the provisional ids of elements that prediction has created: predict.Made. */
const MADE = 2 ** 31;

/** What identifies a message; see structs.Tick.SendPredicted. */
export type Identity = Pick<SentAhead, 'type' | 'key' | 'tick'>;

/** A message that the page has, and the server has not sent. */
interface Open {
  identity: Identity;
  /** By how many ticks another sighting of it may differ. */
  tolerance: number;
  settle(value: unknown): void;
}

/** Whether a message, by how many ticks it is later, can be an open one. The likelier cases come first. */
const PAIRINGS: readonly ((open: Identity, m: Identity, later: number) => boolean)[] = [
  (open, m, later) => open.key === m.key && later === 0,
  (open, m) => open.key === m.key,
  (open, _, later) => open.key >= MADE && later === 0,
  (open) => open.key >= MADE,
];

export class PredictedMessages {
  /** In the order of their delivery. Prediction is at most some seconds ahead, which bounds it. */
  private open: Open[] = [];
  /** The newest state's tick, and the one before it on this connection, whose messages have arrived by now. */
  private newest = 0;
  private complete = 0;
  private tolerance = 1;

  /**
   * A new connection begins. The messages that are still owed follow its first state frame. The input that has waited
   * for it is applied at other ticks than predicted, as the match's clock may have stood still.
   */
  resumed(hz: number): void {
    this.newest = this.complete = 0;
    for (const o of this.open) o.tolerance = Infinity;
    this.tolerance = Math.max(1, Math.round(TOLERANCE * hz));
  }

  /** Takes all that a prediction has sent, and delivers what is new. */
  predicted<M extends Identity>(sent: readonly M[], deliver: (message: M, confirmed: Promise<unknown>) => void): void {
    const candidates = new Set(this.open);
    let fresh = sent;
    for (const pairing of PAIRINGS) {
      fresh = fresh.filter((m) => {
        const known = find(candidates, m, pairing);
        if (known) known.identity = m;
        return !(known && candidates.delete(known));
      });
    }
    const { tolerance } = this;
    for (const m of fresh) deliver(m, new Promise((settle) => this.open.push({ identity: m, tolerance, settle })));
  }

  /** Takes the server's copy of a message. Returns whether the page has it already. */
  confirm(identity: Identity, value: unknown): boolean {
    // A provisional key fits any key, but its element is still to come: an earlier message is about another one.
    const candidates = this.open.filter(({ identity: { key, tick } }) =>
      key < MADE || key === identity.key || tick <= identity.tick);
    let known: Open | undefined;
    for (const pairing of PAIRINGS) known ??= find(candidates, identity, pairing);
    this.open = this.open.filter((o) => o !== known);
    known?.settle(value);
    return known !== undefined;
  }

  /** Takes the tick of the newest state, and withdraws the messages that the server would have sent by now. */
  advance(tick: number): void {
    if (tick !== this.newest) [this.complete, this.newest] = [this.newest, tick];
    this.withdraw(this.complete - this.tolerance);
  }

  /** Withdraws the messages up to a tick. */
  withdraw(upTo = Infinity): void {
    for (const o of this.open) if (o.identity.tick <= upTo) o.settle(undefined);
    this.open = this.open.filter((o) => o.identity.tick > upTo);
  }
}

/** The first of some open messages that can be the same as another. */
function find(list: Iterable<Open>, m: Identity, pairing: (typeof PAIRINGS)[number]): Open | undefined {
  for (const o of list) {
    const later = m.tick - o.identity.tick;
    if (o.identity.type === m.type && Math.abs(later) <= o.tolerance && pairing(o.identity, m, later)) return o;
  }
  return undefined;
}
