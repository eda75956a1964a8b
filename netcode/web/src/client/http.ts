// HTTP calls to a server, with errors that name their cause.

import { stringify } from './json.js';
import { serverAt } from './portal.js';
import { type Fetch, isType, nobody, type Problem, problem } from './reach.js';

/** How long an answer may take to begin, ms: a connection that a change of network has left behind says nothing at all. */
const PATIENCE_MS = 10_000;

/** How long a call waits out rate limits, ms. */
const LIMITED_MS = 60_000;

/** What a server refused, or that it did not answer. */
export class ServerError extends Error {
  override readonly name = 'ServerError';

  constructor(
    /** In words that a page may show. */
    message: string,
    /** HTTP status; 0: there was no answer. */
    readonly status: number,
    /** What the problem is, as a word that never changes (not-found, full, ...); '' if the server named none. */
    readonly type: string,
    /** When to ask again, ms; 0 if asking again is no use, or the server did not say. */
    readonly retryMs: number,
    /** With the type ticket-expired: why, as a code such as timeout, declined or not_accepted. */
    readonly reason?: string | undefined,
  ) {
    super(message);
  }

  /** Whether this page is too old for the game. Only a reload helps. */
  get outdated(): boolean {
    return this.type === 'outdated';
  }
}

/** The place in line that has come with an error. */
export const lines = new WeakMap<ServerError, Problem['line']>();

export interface Call {
  /** By default POST with a body, and GET without. */
  method?: string;
  /** Sent as JSON, with POST. */
  body?: object;
  /** A guest's token. */
  token?: string | undefined;
  signal?: AbortSignal | undefined;
  /** Status 429 is thrown at once, for a caller that retries by itself. */
  once?: boolean;
  /** For a route of the game's own, whose errors need not be problem documents. */
  own?: boolean;
}

/** Waits, or rejects as soon as the signal is aborted. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      if (signal?.aborted) reject(signal.reason);
      else resolve();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}

/** Asks a server, given by its base address; a path like v1/quickplay is below that, or below its host. It waits out status 429. */
export async function call(fetcher: Fetch, base: string | URL, path: string, c: Call = {}): Promise<Response> {
  for (let waited = 0; ; ) {
    try {
      return await attempt(fetcher, serverAt(base), path, c);
    } catch (err) {
      if (c.once || !(err instanceof ServerError) || err.status !== 429) throw err;
      const ms = err.retryMs + Math.random() * (1000 + waited / 4); // so that a crowd does not return all at once
      if ((waited += ms) > LIMITED_MS) throw err;
      await pause(ms, c.signal);
    }
  }
}

/** By fetcher, and by the address of a probe: whether the server is there. */
const probed = new WeakMap<Fetch, Map<string, boolean>>();

/** Whether the server is below a base address, and not at the top of its host. It asks once, without side effects. */
async function isBelow(fetcher: Fetch, base: string | URL, signal?: AbortSignal): Promise<boolean> {
  const url = new URL('v1/features', base);
  const known = probed.get(fetcher) ?? new Map<string, boolean>();
  probed.set(fetcher, known);
  let below = known.get(url.href);
  if (below === undefined) {
    const r = await send(fetcher, url, { signal });
    below = isType(r, 'application/problem+json') || (r.ok && isType(r, 'application/json'));
    void r.body?.cancel().catch(() => undefined);
    // A proxy's failure says nothing about where the server is.
    if (!below && (r.status >= 500 || r.status === 429)) {
      throw new ServerError(nobody(url.host, r.status), r.status, '', 1000);
    }
    known.set(url.href, below);
  }
  return below;
}

async function attempt(fetcher: Fetch, base: string | URL, path: string, c: Call): Promise<Response> {
  // A page that is not at the top of its server gives its own address as the base.
  const top = new URL(`/${path}`, base);
  let url = new URL(path, base);
  // A route of the game's own may act and still answer 404, so its request is never repeated elsewhere.
  if (c.own && url.href !== top.href && !(await isBelow(fetcher, base, c.signal))) url = top;
  let r = await send(fetcher, url, c);
  if (!c.own && url.href !== top.href && r.status >= 400 && !isType(r, 'application/problem+json')) {
    r = await send(fetcher, top, c);
  }
  if (r.ok) return r;
  const { text, type, line } = await problem(r);
  const transient = (r.status >= 500 && type !== 'start-failed') || r.status === 429;
  const after = Number(r.headers.get('Retry-After')) * 1000 || (transient ? 1000 : 0);
  const fallback = c.own ? `${url.pathname} responded with HTTP ${r.status}` : nobody(url.host, r.status);
  const err = new ServerError(text || fallback, r.status, type, after);
  lines.set(err, line);
  throw err;
}

/** Adds a client's version to a path of the player API. */
export function stating(path: string, version: number | undefined): string {
  return version && path.startsWith('v1/') ? `${path}${path.includes('?') ? '&' : '?'}client_version=${version}` : path;
}

/** What a body says; what is empty is left out. */
export type Fields = Readonly<Record<string, unknown>>;

/** Posts a body, and returns the answer. */
export async function post<T>(
  fetcher: Fetch, base: string | URL, path: string, fields: Fields, token?: string, signal?: AbortSignal,
  once?: boolean,
): Promise<T> {
  const body = Object.fromEntries(Object.entries(fields).filter(([, v]) => v));
  return (await call(fetcher, base, path, { body, token, signal, once })).json() as Promise<T>;
}

/** Where a match is played. */
export async function find(fetcher: Fetch, base: string | URL, match: string): Promise<string> {
  const r = await call(fetcher, base, `v1/route?match=${encodeURIComponent(match)}`);
  return ((await r.json()) as { url: string }).url;
}

async function send(fetcher: Fetch, url: URL, { method, body, token, signal, own }: Call): Promise<Response> {
  const given = new AbortController();
  const giveUp = () => given.abort(signal?.reason);
  const held = own ? 0 : parseInt(url.searchParams.get('wait') ?? '') || 0; // seconds of a long poll
  const late = setTimeout(giveUp, PATIENCE_MS + held * 1000);
  signal?.addEventListener('abort', giveUp);
  if (signal?.aborted) giveUp();
  try {
    return await fetcher(url.href, {
      method: method ?? (body ? 'POST' : 'GET'),
      headers: { ...(body && { 'Content-Type': 'application/json' }), ...(token && { Authorization: `Bearer ${token}` }) },
      body: body ? stringify(body) : null,
      signal: given.signal,
    });
  } catch (err) {
    if (signal?.aborted) throw err;
    const page = typeof location === 'object' ? (globalThis.origin ?? location.origin) : url.origin;
    const hint = page === url.origin ? '' : `, or does not allow the origin ${page} (see --origins)`;
    throw new ServerError(`${url.host} is not responding${hint}`, 0, '', 1000);
  } finally {
    clearTimeout(late);
  }
}

/** Settles like a request, or rejects as soon as the signal is aborted. */
export function unlessAborted<T>(request: Promise<T>, signal?: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal!.reason);
    signal?.addEventListener('abort', abort);
    void request.then(resolve, reject).finally(() => signal?.removeEventListener('abort', abort));
  });
}
