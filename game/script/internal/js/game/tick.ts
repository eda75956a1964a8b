import type { Refusal, Service } from './handlers.ts';
import type { TopicKey } from './topics.ts';
import type { Type } from './types.ts';

/** A player or a spectator. */
export interface Player {
  /** Identifies them within the match. Numbers start at 1 and are never reused. */
  readonly number: number;
  /** Their team, or 0 for none. */
  readonly team: number;
  /** The name to display. */
  readonly name: string;
  /** False while they are disconnected and their seat is held. */
  readonly online: boolean;
  /** True for a bot. */
  readonly bot: boolean;
  /** True for somebody who has no seat, and sends no input. */
  readonly spectator: boolean;
  /** Identifies them across matches. */
  readonly id: string;
  /** JSON that the issuer of their token has added, or `''`. */
  readonly claims: string;
}

/** Something other than input or a command that has happened since the last tick. */
export interface Event {
  /** `drop` is a lost connection whose seat is held, and `return` its end. `admin` comes from an operator. */
  readonly kind: 'join' | 'leave' | 'drop' | 'return' | 'admin' | 'rename';
  /** The player's number, or 0. */
  readonly player: number;
  /** What the operator has sent. For `return`, it is not empty if the client was restarted. */
  readonly data: string;
}

/** A player whom a queue has assigned to the match. */
export interface Entry {
  /** See {@link Player.id}. */
  readonly id: string;
  /** The name to display. */
  readonly name: string;
  /** Their role, if the queue has roles. */
  readonly role: string;
  /** What has become of them. */
  readonly status: 'expected' | 'absent' | 'playing' | 'away' | 'gone' | 'kicked';
  /** Of their latest seat; 0 until they come. */
  readonly number: number;
  /** Their team, or 0 for none. */
  readonly team: number;
  /** The same for players who queued together; 0 for one who queued alone. */
  readonly party: number;
  /** The tick in which they were assigned, connected or disconnected last. */
  readonly since: number;
  /** The tick in which they first had a seat, or 0. */
  readonly came: number;
  /** True for a bot. */
  readonly bot: boolean;
  /** True if they were added to the running match. */
  readonly replacement: boolean;
  /** True if they have a final score in the last round that they played. */
  readonly finished: boolean;
  /** True if they went during a round, or before the last one. */
  readonly early: boolean;
}

/** Who receives a message: {@link all}, {@link own}, {@link team}, {@link teamView} or {@link overview}. */
export type Channel = number & { readonly channel: true };

/** Everybody, spectators included. */
export const all = 0 as Channel;
/** One player. */
export const own = (player: number): Channel => (2 ** 31 + player) as Channel;
/** The players of a team. Team 0 is everybody without one. */
export const team = (number: number): Channel => (2 ** 30 + number) as Channel;
/** Those who watch the overview. */
export const overview = (2 ** 28) as Channel;
/** Those who watch from a team's viewpoint, but not its players. */
export const teamView = (number: number): Channel => (2 ** 28 + 1 + number) as Channel;

/** Random numbers that are the same on a standby node. In a handler, `Math.random` draws from them too. */
export interface Rand {
  /** Returns an integer from 0 to `n - 1`. */
  intN(n: number): number;
  /** Returns an integer from `low` to `high`, both included. */
  range(low: number, high: number): number;
  /** Returns true in `times` of `of` calls, on average. */
  chance(times: number, of: number): boolean;
  /** Returns a number from 0 up to, but not including, 1. */
  float(): number;
}

/** What a handler knows of its tick, and can do in it. It is valid only during that handler. */
export interface Tick {
  /** The number of the tick, from 1. It is not reset between rounds. */
  readonly n: number;
  /** Ticks per second. */
  readonly hz: number;
  /** Seconds per tick. */
  readonly dt: number;
  /** The date in milliseconds since 1970, which is the same on a standby node. It needs `def.clock`. */
  readonly now: number;
  /** True in the pause after a round. */
  readonly intermission: boolean;
  /** True in a client, which runs the handler on the part of the state that its player sees. */
  readonly predicting: boolean;
  /** True if the match resumes from its last checkpoint, so that what happened after that has been undone. */
  readonly revived: boolean;
  /** The match's random numbers. */
  readonly rand: Rand;
  /** All players and spectators, by number. */
  readonly players: readonly Player[];
  /** What has happened since the last tick, in order. */
  readonly events: readonly Event[];

  /** Returns the player or spectator with a number, if they are in the match. */
  player(number: number): Player | undefined;
  /** Returns the number of the connected person who has had a seat for the longest time, or 0. */
  roomHost(): number;
  /** Returns the players whom a queue has assigned, or else those with a seat. It needs `def.lineup`. */
  lineup(): Entry[];
  /** Returns by how many seconds the other figures on a player's screen were behind this tick. */
  lag(player: number): number;
  /**
   * Provides lag compensation. It returns a copy of an element with the numbers and bools that were on a player's
   * screen when they produced this tick's input. The element is of a list or struct that is shown as `'past'`. The copy
   * is unchanged if they did not see the element, if it has teleported since, and in prediction.
   */
  saw<T>(player: number, type: Type<T>, element: NoInfer<T>): T;
  /** Does the same for a list of elements, and is faster than a call for each. */
  saw<T>(player: number, type: Type<T>, elements: readonly NoInfer<T>[]): T[];
  /** Returns an id that it has not returned before in this match. */
  newID(): number;
  /** Puts an array into a random order, of which no part tells anything about another, and returns it. */
  shuffle<T>(array: T[]): T[];

  /** Sends a reliable message, whose type must be in `messages`. */
  send<T>(to: Channel, type: Type<T>, message: NoInfer<T>): void;
  /**
   * Is `send` for a sound or an effect, which a predicting client plays at once. `key` tells simultaneous ones apart.
   */
  sendPredicted<T>(to: Channel, key: number, type: Type<T>, message: NoInfer<T>): void;
  /** Starts a timer that outlasts a failover, and returns its id. `handlers` must have a `timer` for the type. */
  after<T>(seconds: number, type: Type<T>, event: NoInfer<T>): number;
  /** Is `after` for a date in milliseconds since 1970. It needs `def.clock`. */
  at<T>(date: number, type: Type<T>, event: NoInfer<T>): number;
  /** Stops a timer, and returns whether it was still running. */
  cancel(timer: number): boolean;
  /** Calls a service and returns at once. Its `answer` handler runs exactly once, in a later tick. */
  call<Q>(service: Service<Q, unknown>, request: NoInfer<Q>): void;

  /** Puts a player into a team, or into none with 0. */
  setTeam(player: number, team: number): void;
  /** Removes a player after this tick, tells them why, and keeps them out. */
  kick(player: number, why: string): void;
  /** Closes the match to new players, or opens it again. */
  lock(on: boolean): void;
  /** Says that a connected player of a queue's match is not playing, or is again. */
  setAbsent(player: number, absent: boolean): void;
  /** Ends the round after this tick. The result has the type `result` of the rules. */
  end(result?: object): void;
  /** Ends the match after this tick. The result has the type `result` of the rules. */
  finish(result?: object): void;
  /** Is `end` for a round that does not count. It needs `def.lineup`. */
  callOffRound(result?: object): void;
  /** Is `finish` for a match that does not count. It needs `def.lineup`. */
  callOffMatch(result?: object): void;

  /** Fixes a player's points for this round's leaderboards and ratings, even if they leave. */
  finalScore(player: number, points: number): void;
  /** Adds points to the entry of the player with an id on a leaderboard, exactly once. */
  addPoints(board: string, playerID: string, points: number): void;
  /** Sets that entry to the points, unless it is better already. */
  bestPoints(board: string, playerID: string, points: number): void;
  /**
   * Sends a value to the matches that hear a key, including this one. It leaves when this tick becomes visible to
   * players, and not at all if the handler is refused or throws. A refusal names the limit; a command can return it to
   * its player, and the server also logs it. In prediction, it does nothing.
   */
  publish<T>(to: TopicKey<T>, value: NoInfer<T>): Refusal | undefined;
  /** Sends an event with JSON data to the game's webhook. */
  emit(name: string, data?: unknown): void;
  /** Writes a line to the log of the node that runs the match. So does `console.log`. */
  log(text: string): void;
}

/** What controls one bot. */
export interface Bot {
  /** The bot's player number. */
  readonly player: number;
  /** The tick of the state that it sees. */
  readonly tick: number;
  /** Ticks per second. */
  readonly hz: number;
  /** From 0 (worst) to 100 (best). */
  readonly skill: number;
  /** The bot's own random numbers. */
  readonly rand: Rand;
  /** Any JSON value that it wants to keep until its next call. */
  memory: unknown;
  /** Sets the bot's input until the next call. Fields that are not given are zero. */
  input(input: object): void;
  /** Sends a command. A bot gets no reply. */
  send(command: string, argument?: unknown): void;
}
