import type { Handler } from './handlers.ts';
import { checkKind, handler, type Sender } from './internal.ts';
import type { Tick } from './tick.ts';
import type { Type } from './types.ts';

/** The match that receives a transfer. */
export interface Destination {
  /** The name of its game. The default is the sender's. */
  game?: string;
  /** Selects a named match, which is created or woken if necessary. Without it, the transfer goes to a new match. */
  name?: string;
  /** The settings of a new match that differ from the defaults. A named match gets its own from `named`. */
  settings?: object;
  /** Refuses the transfer if no match has the name, so that a mistyped one creates nothing. */
  existing?: boolean;
}

/** A kind of transfer, which moves players and a value of the type `T` to another match. */
export interface Transfer<T> {
  /** 1 to 32 lower-case letters, digits and hyphens. */
  readonly name: string;
  /** The type of its data. */
  readonly type: Type<T>;
  /**
   * Starts a transfer and returns at once. Remove whatever the data stands for from the state in the same tick. The
   * players keep their seats until the {@link outcome}. Without players, the destination must have a name. In
   * prediction, it does nothing.
   */
  send(t: Tick, to: Destination, data: T, ...players: number[]): void;
}

/** Declares a kind of transfer. A game that sends it has a handler for it, or lists it in `transfers`. */
export function transfer<T>(name: string, type: Type<T>): Transfer<T> {
  checkKind('transfer', name, type);
  const kind: Transfer<T> = {
    name,
    type,
    send: (t, to, data, ...players) => (t as Tick & Sender).transfer(kind, to, data, players),
  };
  return kind;
}

/**
 * How a transfer has ended. If it is `ok`, the receiver has the data, and `leave` has run for the players. Otherwise
 * they are still here, and `error` says why in words for them. After `refused`, put the data back into the state. After
 * `unknown`, do not: the receiver was lost, and may have had it. `full` says that it has no seats for them, or that
 * its door has returned `worldFull`, so that another match may take them.
 */
export type TransferResult = {
  /** The destination, as it was passed to `send`, without its settings. */
  readonly to: Required<Omit<Destination, 'settings'>>;
  /** The numbers that the players have, or had, in this match. */
  readonly players: number[];
} & (
  | { readonly ok: true }
  | { readonly ok: false; readonly error: string; readonly kind: 'refused' | 'unknown'; readonly full: boolean }
);

/** Declares the handler for the outcomes of the transfers that the game sends, for `handlers`. Each has one. */
export function outcome<S, T>(
  of: Transfer<T>,
  run: (state: S, t: Tick, data: T, result: TransferResult) => void,
): Handler<S, 'outcome'> {
  return handler('outcome', run, { argument: of?.type, transfer: of });
}

/** The match that has sent a transfer. */
export interface Origin {
  /** Its id. */
  readonly match: string;
  /** The name of its game. */
  readonly game: string;
  /** Its name, or `''`. */
  readonly name: string;
}

/** A transfer that has come. */
export interface Arrival {
  /** Where it comes from. */
  readonly from: Origin;
  /** The numbers of its players in this match. Those who have just joined are offline until their clients connect. */
  readonly players: number[];
}

/**
 * Declares that the game accepts a kind of transfer, for `handlers`. The handler runs once for each, after `join` for
 * its players. A game with `named` needs none for a transfer of the type `nothing`.
 */
export function arrival<S, T>(
  of: Transfer<T>,
  run: (state: S, t: Tick, data: T, arrival: Arrival) => void,
): Handler<S, 'arrival'> {
  return handler('arrival', run, { argument: of?.type, transfer: of });
}
