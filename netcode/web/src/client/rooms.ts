// Rooms, and the player's own matches.

import type { WaitOptions } from './line.js';

export interface RoomOptions extends WaitOptions {
  /** Which game; the server's first by default. */
  game?: string;
  /** The player's name. */
  name?: string;
  /** Whether the room shows in Server.rooms. */
  public?: boolean;
  /** At most the game's own number, which is the default. */
  seats?: number;
  /** Sent as JSON; the game's Def.Room must accept them. */
  settings?: unknown;
}

export interface JoinCodeOptions extends WaitOptions {
  /** A room's code or invite link, as the player typed or pasted it. */
  code: string;
  /** Name to show. */
  name?: string;
}

/** A public room with a free seat. */
export interface Room {
  readonly code: string;
  readonly game: string;
  /** Name of the player who has been there longest: show it as text, never as HTML. */
  readonly host: string;
  readonly players: number;
  readonly seats: number;
  readonly settings?: unknown;
  /** Absent if the room's node has none. */
  readonly region?: string;
}

export interface RoomPage {
  readonly rooms: readonly Room[];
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
