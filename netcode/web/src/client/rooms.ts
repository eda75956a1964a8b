// Rooms, and the player's own matches.

import type { ServerError } from './http.js';
import { stringify, unlessEmpty } from './json.js';
import type { WaitOptions } from './line.js';
import { type PageOptions, query } from './progress.js';

/** What a player brings to any match. */
export interface SeatOptions extends WaitOptions {
  /** Name to show. */
  name?: string;
  /**
   * The player's options, of the type that the game declares, such as a character or a room's password. They have up
   * to 256 bytes as JSON. A player who returns to a held seat keeps the first ones. The client holds them in memory
   * only, so pass them again after a reload.
   */
  options?: object | undefined;
}

export interface RoomOptions extends SeatOptions {
  /** Which game; the server's first by default. */
  game?: string;
  /** Whether the room shows in Server.rooms. */
  public?: boolean;
  /** At most the game's own number, which is the default. */
  seats?: number;
  /** Sent as JSON; the game's Def.Room must accept them. */
  settings?: unknown;
}

export interface JoinCodeOptions extends SeatOptions {
  /** A room's code or invite link, as the player typed or pasted it. */
  code: string;
}

/** Selects a page of the public rooms. L is the type of the game's listing, and S that of its public settings. */
export interface RoomQuery<L = unknown, S = unknown> extends PageOptions {
  /** All games by default. */
  game?: string;
  /** Keeps the rooms whose listing has these values, such as { phase: 'lobby' }. */
  listing?: Partial<NoInfer<L>> | undefined;
  /** Keeps the rooms whose public settings have these values. */
  settings?: Partial<NoInfer<S>> | undefined;
}

export interface FollowOptions<L = unknown, S = unknown> extends RoomQuery<L, S> {
  /** Is told of each failed request. The next page is then reported even if it is unchanged. */
  onError?: (error: ServerError) => void;
}

/** The path of a page of the list. */
export function roomsPath<L, S>({ game, after, limit, listing, settings }: RoomQuery<L, S>): string {
  const json = (filter: unknown) => (unlessEmpty(filter) ? stringify(filter) : undefined);
  return `v1/rooms${query({ game, after, limit, listing: json(listing), settings: json(settings) })}`;
}

/** A public room with a free seat. */
export interface Room<L = unknown, S = unknown> {
  readonly code: string;
  readonly game: string;
  /** Name of the player who has been there longest: show it as text, never as HTML. */
  readonly host: string;
  readonly players: number;
  readonly seats: number;
  /** The settings that are shown to all; absent if there are none, or more than 256 bytes. */
  readonly settings?: S;
  /** What the game's function listing has returned; absent if it has none. */
  readonly listing?: L;
  /** Absent if the room's node has none. */
  readonly region?: string;
}

export interface RoomPage<L = unknown, S = unknown> {
  readonly rooms: readonly Room<L, S>[];
  /** Absent after the last page. */
  readonly next?: string;
}

/** A match in which the player has a seat; join({ match }) leads back to it. */
export interface OwnMatch {
  readonly match: string;
  /** If it is a room. */
  readonly code?: string;
  readonly game: string;
  readonly players: number;
  readonly seats: number;
}

/** A match in which the player had a seat when it ended. */
export interface OwnResult<R = unknown> {
  readonly match: string;
  /** If it was a room. */
  readonly code?: string;
  readonly game: string;
  /** 'finished', or why there is no result: 'failed', 'shutdown' or 'lost'. */
  readonly outcome: string;
  /** When it ended, in RFC 3339. */
  readonly ended: string;
  /** The player's number in a finished match. */
  readonly player?: number;
  readonly team?: number;
  /** The game's result as plain JSON, without bigints; a base64 string if it is not JSON. */
  readonly result?: R;
}

/** An entry of a list as the server sends it. */
export type Listed<T> = Omit<T, 'match'> & { match_id: string };

export function readListed<T extends { match: string }>(list: Listed<T>[]): T[] {
  return list.map(({ match_id: match, ...rest }) => ({ ...rest, match }) as unknown as T);
}
