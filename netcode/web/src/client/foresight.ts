// What a client asks of prediction, whether a step function or the game's module does it.

import type { Entity } from './entity.js';
import type { View } from './view.js';

/** Shows the player's own rows ahead of the server. ahead is the tick, with fraction, that is drawn. */
export interface Foresight {
  /** Times that the server put a row elsewhere than it was foreseen. */
  readonly corrections: number;
  /** Whether it is the game's own rules, not what the page knows of them. */
  readonly whole: boolean;
  /** true shows the player's rows as the server had them, to feel the difference. */
  off: boolean;
  /** What is foreseen by the state of before; ask before samples are forgotten that the new one answers. */
  was(ahead: number): unknown;
  /** Takes a new state, with what was foreseen by the one before. */
  update(v: View, ahead: number, now: number, was: unknown): void;
  /**
   * The rows of a kind with the player's own where they are by now. Both lists ascend by id, and are read-only. at is
   * the moment that rows are from.
   */
  show(kind: string, rows: Entity[], ahead: number, now: number, at?: number): Entity[];
  /** The game's input delay in ticks. This member and the following exist if whole is true. */
  readonly inputDelay?: number;
  /** The buttons that tell the server what is on screen, for lag compensation. */
  readonly buttons?: number;
  /** As show, while the match does not run: the rows that were ahead return to where the server has them. */
  showPaused?(kind: string, rows: Entity[], now: number, at?: number): Entity[];
  /** The corrections so far. */
  sizes?(): CorrectionSizes[];
  /** The predicted messages between the newest state and what was last shown, if anything was since the last call. */
  sent?(): readonly SentAhead[];
  readonly messages?: PredictedMessages;
}

/** How much state frames have moved the predicted elements of a list, in the game's units. */
export interface CorrectionSizes {
  /** Its path in the state, such as 'players'; in a game on rows, the kind. */
  readonly list: string;
  /** Whether these are other players' elements, rather than the player's own and those without an owner. */
  readonly others: boolean;
  readonly count: number;
  readonly total: number;
  readonly largest: number;
  /** Corrections beyond a field's jump, which the other figures leave out. */
  readonly teleports: number;
}

/** A message that prediction has sent. */
export interface SentAhead {
  readonly type: string;
  readonly key: number;
  readonly tick: number;
  /** As the server would send it. */
  readonly data: Uint8Array;
}

/** The predicted messages that the server has not sent yet. bind uses it. */
export interface PredictedMessages {
  /** Delivers those that are new, as the server would send them. */
  take(deliver: (data: Uint8Array, confirmed: Promise<unknown>) => void): void;
  /** Takes a message from the server, and returns whether it was delivered already. That one resolves to value. */
  confirm(data: Uint8Array, value: unknown): boolean;
  /** Resolves all to undefined. */
  withdraw(): void;
}
