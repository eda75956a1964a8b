// HTTP calls of the player listener, for pages that keep guest and seat themselves. Server does that for them.

import { call, find, post, stating } from './http.js';
import { unlessEmpty } from './json.js';
import { waitInLine, type WaitOptions } from './line.js';
import { isType } from './reach.js';

/** Where to play, and the right to. */
export interface Ticket {
  /** WebSocket address. */
  readonly url: string;
  /** Player token. */
  readonly token: string;
  readonly matchId: string;
  readonly clientVersion?: number;
}

export interface QuickplayOptions extends WaitOptions {
  /** Which game; the server's first by default. */
  game?: string;
  /** A guest's token from an earlier call; without one the server makes a guest. */
  token?: string;
  /** Name to show, if the server lets guests choose. */
  name?: string;
  /** See SeatOptions.options. */
  options?: object | undefined;
  /** See PlayOptions.settings. */
  settings?: unknown;
  /** The version of the game that this page was built for; see ServerOptions. */
  clientVersion?: number;
}

/** Asks a server (its base URL) for a place in any match, and waits in line if it is full. Throws a ServerError. */
export async function quickplay(base: string | URL, o: QuickplayOptions = {}): Promise<Ticket> {
  const { game, name, token, clientVersion, signal } = o;
  const body = { game, name, options: unlessEmpty(o.options), settings: unlessEmpty(o.settings) };
  type Answer = { match_id: string; url: string; token: string };
  const request = (query: string, repeat?: AbortSignal, guest = token) => {
    const path = stating(`v1/quickplay?${query}`, clientVersion);
    return post<Answer>(fetch, base, path, body, { token: guest, signal: repeat ?? signal, once: !!repeat });
  };
  const t = await waitInLine(request, o);
  return { url: t.url, token: t.token, matchId: t.match_id, ...(clientVersion && { clientVersion }) };
}

/** Asks a server, any of a cluster, where a match is played. Throws a ServerError. */
export function route(base: string | URL, matchId: string): Promise<string> {
  return find(fetch, base, matchId);
}

/** Fetches the part of a match that never changes: JSON as its value, anything else as bytes; undefined if it has none. Throws a ServerError. */
export async function fetchMap(base: string | URL, hash: string): Promise<unknown> {
  if (!hash) return undefined;
  const r = await call(fetch, base, `v1/maps/${hash}`, { about: hash });
  return isType(r, 'application/json') ? r.json() : new Uint8Array(await r.arrayBuffer());
}
