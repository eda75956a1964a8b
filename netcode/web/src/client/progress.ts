// Leaderboards and a player's progress, and how they are read from the server's JSON.

export interface PageOptions {
  /** The next of the previous page. */
  after?: string | undefined;
  /** Up to 100; 20 by default. */
  limit?: number;
  signal?: AbortSignal;
}

export interface BoardOptions extends PageOptions {
  /** The entries around the player's own, or the first page if they have none. Not together with after. */
  around?: 'me';
  /** A player token from your backend. The board is then read as that player, and shows the backend's other players. */
  token?: string;
}

export interface ReportOptions {
  /** The reporter's own words, up to 500 characters. */
  text?: string;
  /** A player token from your backend. The report is then that player's. */
  token?: string;
  signal?: AbortSignal;
}

export interface BoardEntry {
  /** From 1; 0 for the player's own entry beyond rank 10,000, and for those around it. */
  readonly rank: number;
  /** Empty, as is the name, for a backend's player who is not public. */
  readonly playerId: string;
  /** See Profile.stableId. */
  readonly stableId?: string;
  /** Chosen by the player: show it as text, never as HTML. */
  readonly name: string;
  readonly points: number;
  /** How many rounds have counted. */
  readonly rounds: number;
}

export interface Board {
  readonly entries: readonly BoardEntry[];
  /** The player's own entry, if they have one. */
  readonly me: BoardEntry | undefined;
  /** Undefined after the last page. */
  readonly next: string | undefined;
}

export interface Profile {
  readonly playerId: string;
  /** The same as playerId, except for an account of an earlier release. */
  readonly stableId: string;
  readonly name: string;
  /** False for a guest. */
  readonly account: boolean;
  /** By leaderboard. */
  readonly scores: Readonly<Record<string, number>>;
  /** By queue. */
  readonly ratings: Readonly<Record<string, number>>;
  /** By game. */
  readonly saves: Readonly<Record<string, Uint8Array>>;
}

/** What a match has done to the player's rating. */
export interface RatingChange {
  readonly queue: string;
  readonly state: 'rated' | 'unrated';
  /** The round that this is about, from 1. */
  readonly round?: number;
  /** Present, as is after, if the match is rated. */
  readonly before?: number;
  readonly after?: number;
  /** Why it is not rated, as a code such as no_show. */
  readonly reason?: string;
  /** The same in words for the player. */
  readonly text?: string;
}

type Sent<T> = Omit<T, 'playerId' | 'stableId' | 'saves'> & { player_id: string; stable_id?: string };
type SentProfile = Sent<Profile> & { saves: Record<string, string> };

export function readBoard(b: { entries: Sent<BoardEntry>[]; me?: Sent<BoardEntry>; next?: string }): Board {
  const entry = ({ player_id: playerId, stable_id: stableId, ...rest }: Sent<BoardEntry>) =>
    ({ ...rest, playerId, ...(stableId && { stableId }) });
  return { entries: b.entries.map(entry), me: b.me && entry(b.me), next: b.next };
}

export function readProfile({ player_id: playerId, stable_id: stableId, ...p }: SentProfile): Profile {
  const bytes = (base64: string) => Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
  const saves = Object.fromEntries(Object.entries(p.saves).map(([game, s]) => [game, bytes(s)]));
  return { ...p, playerId, stableId: stableId || playerId, saves };
}

/** A query string of the values that are set. */
export function query(values: Record<string, string | number | undefined>): string {
  const set = Object.entries(values).filter(([, v]) => v);
  return set.length > 0 ? `?${new URLSearchParams(set.map(([name, v]) => [name, String(v)]))}` : '';
}
