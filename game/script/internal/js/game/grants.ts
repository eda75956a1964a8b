import type { Handler, Outcome, Refusal } from './handlers.ts';
import { checkKind, handler, type Sender } from './internal.ts';
import type { Tick } from './tick.ts';
import type { Type } from './types.ts';

/** What becomes of a grant. */
export interface GrantOptions {
  /**
   * Has `send` name the command's player as the one who pays, as `sendFrom` does. Without it, `send` gives a reward,
   * which is not refunded. `sendFrom` ignores it.
   */
  readonly refund?: boolean;
}

/** A kind of value of the type `T` that can be given to a player, wherever they are or whenever they return. */
export interface Grant<T> extends GrantOptions {
  /** 1 to 32 lower-case letters, digits and hyphens. */
  readonly name: string;
  /** The type of its value, which has up to 4 KiB as JSON. */
  readonly type: Type<T>;
  /**
   * Gives a value to the player with the id `to`, and returns at once. `from` is the id of the player who pays for it,
   * or `''` for a reward. Take the value out of their save in the same tick. A refused grant goes back to them,
   * unless the game has a {@link grantOutcome} for it. In prediction, it does nothing.
   */
  sendFrom(t: Tick, from: string, to: string, value: T): void;
  /** Is `sendFrom` for the player whose command is running, who gets a refund only with `refund`. */
  send(t: Tick, to: string, value: T): void;
}

/** Declares a kind of grant. A game that sends it has a handler for it, or lists it in `grants`. */
export function grant<T>(name: string, type: Type<T>, { refund = false }: GrantOptions = {}): Grant<T> {
  checkKind('grant', name, type);
  const kind: Grant<T> = {
    name,
    type,
    refund,
    sendFrom(t, from, to, value) {
      if (typeof from !== 'string') throw new TypeError(`the sender's id must be a string, not ${typeof from}`);
      (t as Tick & Sender).grant(kind, from, to, value);
    },
    send: (t, to, value) => (t as Tick & Sender).grant(kind, null, to, value),
  };
  return kind;
}

/**
 * Declares that the game accepts a kind of grant, for `handlers`. The handler puts the value into the player's save,
 * which then has that effect exactly once. After a refusal, as for a full bag, its changes to the save are undone, and
 * the grant is delivered again later. It needs `def.saves`.
 */
export function receive<S, T>(
  of: Grant<T>,
  run: (state: S, t: Tick, player: number, value: T) => Refusal | void,
): Handler<S, 'receive'> {
  return handler('receive', run, { argument: of?.type, grant: of });
}

/**
 * Declares an optional handler for the grants that the game sends, for `handlers`. It runs once for each, and replaces
 * the refund. If the outcome is `ok`, the store has the grant. After `refused`, as for a deleted player, give the value
 * back. After any other failure, do not.
 */
export function grantOutcome<S, T>(
  of: Grant<T>,
  run: (state: S, t: Tick, to: string, value: T, outcome: Outcome<undefined>) => void,
): Handler<S, 'grantOutcome'> {
  return handler('grantOutcome', run, { argument: of?.type, grant: of });
}
