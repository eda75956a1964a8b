// A server as a game's page knows it: who the player is there, and which seat this tab has.

import type { Options } from './options.js';
import { type Fields, find, post, ServerError } from './http.js';
import { browser, type Guest, Kept, type Seat, type Store, tab } from './keep.js';
import type { Fetch } from './reach.js';

/** How long a resume token is good for, ms. */
const SEAT_MS = 3600_000;
/** Name of the match in an invite link. */
const LINK = 'match';
/** Problem types of a match that will not take the player, however long they wait. */
const SHUT_OUT = ['match-over', 'match-locked', 'player-removed'];

export interface ServerOptions {
  /** Where the player is remembered; localStorage by default. */
  players?: Store;
  /** Each tab is a player of its own, so that one can try a game alone. Otherwise two tabs are one player, and the newer takes the seat. */
  playerPerTab?: boolean;
  /** Where the seat is; sessionStorage by default, so that each tab has its own. */
  seats?: Store;
  fetch?: Fetch;
}

export interface PlayOptions {
  /** Which game; the server's first by default. */
  game?: string;
  /** Name to show. */
  name?: string;
  signal?: AbortSignal;
}

export interface JoinOptions {
  /** Id of the match. */
  match: string;
  /** Name to show. */
  name?: string;
  signal?: AbortSignal;
}

/** A place in a match, for connect. */
export interface Place extends Options {
  readonly matchId: string;
  /** Invites others into this match: the page's address with the match in it; '' outside of a page. */
  readonly link: string;
}

interface Answer {
  match_id: string;
  url: string;
  token: string;
  player_id?: string;
  /** A renewed token for the same guest. */
  guest_token?: string;
}

/** All calls throw a ServerError, whose message may be shown, when the server refuses or does not answer. */
export class Server {
  private readonly guest: Kept<Guest>;
  private readonly seat: Kept<Seat>;
  private readonly fetcher: Fetch;

  /** The server's address: that of the page, if it serves it. */
  constructor(
    private readonly base: string | URL,
    o: ServerOptions = {},
  ) {
    const at = new URL('.', base).href;
    this.fetcher = o.fetch ?? ((url, init) => fetch(url, init));
    const players = () => o.players ?? (o.playerPerTab ? tab() : browser());
    const hasToken = (v: Guest | Seat) => typeof v.token === 'string';
    this.guest = new Kept<Guest>(players, `overtime.player ${at}`, hasToken);
    this.seat = new Kept<Seat>(() => o.seats ?? tab(), `overtime.seat ${at}`, hasToken);
  }

  /**
   * What a page does when it opens: into the match of an invite link, else back to the seat that the tab had in this
   * game, else into any match. It skips a match that is over, is locked or has kicked the player. Calls at the same
   * time, as in React's StrictMode, get the same guest and seat.
   */
  async enter(o: PlayOptions = {}): Promise<Place> {
    const invited = invitation();
    const backFirst = !invited || invited === this.seat.get()?.match;
    return (
      (backFirst ? await this.back(o, invited ? undefined : o.game) : undefined) ??
      (await this.joinLink(undefined, o)) ??
      (backFirst ? undefined : await this.back(o, o.game)) ??
      (await this.quickplay(o))
    );
  }

  /** As resume, but only for a seat in this game whose match still takes the player. */
  private async back({ name, signal }: PlayOptions, game: string | undefined): Promise<Place | undefined> {
    const seat = this.seat.get();
    if (!seat || Date.now() - seat.at > SEAT_MS || (game && seat.game && game !== seat.game)) return undefined;
    const guest = this.guest.get();
    if (!guest || guest.id !== seat.player) return this.resume(); // the game's own handler has named the player
    try {
      const fields = { match_id: seat.match, name };
      const a = await post<Answer>(this.fetcher, this.base, 'v1/join', fields, guest.token, signal);
      this.renewGuest(guest.token, a);
      // The first token may have the team and claims that a handler gave; renew gets another one if it has expired.
      return this.place({ ...seat, url: a.url });
    } catch (err) {
      if (signal?.aborted) throw err;
      if (!(err instanceof ServerError) || ![...SHUT_OUT, 'match-full'].includes(err.type)) return this.resume();
      this.seat.set(undefined);
      return undefined;
    }
  }

  /** A place in a match that has room, or in a new one. */
  quickplay(o: PlayOptions = {}): Promise<Place> {
    return this.ask('v1/quickplay', { game: o.game, name: o.name }, o);
  }

  /** A place in a match that quickplay made, or in which the player has a seat. */
  join(o: JoinOptions): Promise<Place> {
    return this.ask('v1/join', { match_id: o.match, name: o.name }, o);
  }

  /**
   * A place from a handler of the game's own (Config.Handler), which answers a POST to this path with what Node.Place returned. The same player asks
   * every time, so that they have the same seat after a reload.
   */
  from(path: string, o: Omit<PlayOptions, 'game'> = {}): Promise<Place> {
    return this.ask(path, { name: o.name }, o);
  }

  /**
   * A place in the match of an invite link, by default the page's address. Undefined if that is no invite link, or if
   * its match is over, is locked or has kicked the player.
   */
  async joinLink(href?: string, o: Omit<PlayOptions, 'game'> = {}): Promise<Place | undefined> {
    const match = invitation(href);
    return match ? this.join({ ...o, match }).catch(unlessOver) : undefined;
  }

  /** The seat that this tab had before it was loaded anew; undefined if it had none, gave it up, or the match is over. */
  async resume(): Promise<Place | undefined> {
    const seat = this.seat.get();
    if (!seat || Date.now() - seat.at > SEAT_MS) return undefined;
    try {
      const url = await this.route(seat.match).catch(unlessOver);
      if (url) return this.place({ ...seat, url });
      this.seat.set(undefined);
      return undefined;
    } catch {
      return this.place(seat); // it may be there still
    }
  }

  /** Where a match is played now. */
  route(match: string): Promise<string> {
    return find(this.fetcher, this.base, match);
  }

  /** Asks for a place as the player whom this browser knows, or as a new guest. */
  private async ask(path: string, body: Fields, { name, signal }: Omit<PlayOptions, 'game'>): Promise<Place> {
    signal?.throwIfAborted();
    // The request is shared, so one caller's signal must not cancel it.
    const request = this.guest.once(JSON.stringify([path, body]), async () => {
      const send = async (token: string) => {
        const a = await post<Answer>(this.fetcher, this.base, path, body, token);
        this.renewGuest(token, a);
        return a;
      };
      const known = this.guest.get()?.token;
      return send(known ?? (await this.newGuest(name))).catch(async (err) => {
        if (!known || !(err instanceof ServerError) || err.status !== 401) throw err;
        return send(await this.newGuest(name, known));
      });
    });
    const a = await unlessAborted(request, signal);
    const seat = { match: a.match_id, url: a.url, token: a.token, player: a.player_id };
    return this.place({ ...seat, resume: '', at: Date.now() });
  }

  /** Returns the token of a new guest, or of the one that another call or tab has just stored. */
  private newGuest(name: string | undefined, expired?: string): Promise<string> {
    const stored = () => [this.guest.get()?.token].find((token) => token !== expired);
    return this.guest.once('guest', async () => {
      if (stored()) return stored()!;
      const a = await post<{ player_id: string; token: string }>(this.fetcher, this.base, 'v1/guest', { name });
      if (!stored()) this.guest.set({ id: a.player_id, token: a.token });
      return stored()!;
    });
  }

  /** Stores the renewed token of an answer, unless the guest who asked has been replaced. */
  private renewGuest(used: string, a: Answer): void {
    const guest = this.guest.get();
    if (a.guest_token && guest?.token === used) this.guest.set({ id: guest.id, token: a.guest_token });
  }

  private place(seat: Seat): Place {
    const { match, url, token, resume } = seat;
    return {
      url,
      token,
      resume,
      matchId: match,
      link: linkTo(match),
      locate: () => this.route(match),
      renew: () => this.join({ match }),
      keep: (newest, game) => {
        if (newest) this.seat.set({ ...seat, game: game ?? seat.game, resume: newest, at: Date.now() });
        else if (this.seat.get()?.match === match) this.seat.set(undefined); // the tab may have another seat by now
      },
    };
  }
}

/** Passes every error on but that a match is unknown or will not take the player. */
function unlessOver(err: unknown): undefined {
  if (!(err instanceof ServerError) || (err.status !== 404 && !SHUT_OUT.includes(err.type))) throw err;
}

/** Settles like a request, or rejects as soon as the signal is aborted. */
function unlessAborted<T>(request: Promise<T>, signal?: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal!.reason);
    signal?.addEventListener('abort', abort);
    void request.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}

/** The match that an address invites to, or null. */
function invitation(href = typeof location === 'object' ? location.href : ''): string | null {
  return new URLSearchParams(/\?([^#]*)/.exec(href)?.[1]).get(LINK);
}

/** The page's address with a match in it. Other parameters and the fragment stay exactly as they are. */
function linkTo(match: string): string {
  if (typeof location !== 'object') return '';
  const u = new URL(location.href);
  const others = u.search.slice(1).split('&').filter((p) => p !== '' && p.split('=')[0] !== LINK);
  u.search = [...others, `${LINK}=${encodeURIComponent(match)}`].join('&');
  return u.href;
}
