// Calls of the admin API, and what it answers. README.md beside the console describes them.

export interface NodeInfo {
  id: string;
  state: 'ready' | 'joining' | 'draining' | 'left' | 'dead';
  region: string;
  public_url: string;
  version: string;
  matches: number;
  players: number;
  load: number;
  zone?: string;
  not_ready?: string;
}

export interface NodeProblem {
  node: string;
  text: string;
}

export interface Lobby {
  available: boolean;
  cause?: string;
  voters: string[];
  reachable: number;
}

export interface Score {
  player?: number;
  id?: string;
  name?: string;
  team?: number;
  points: number;
}

export interface Participant {
  id: string;
  name: string;
  team: number;
  bot: boolean;
  spectator: boolean;
  online: boolean;
}

export interface Match {
  match_id: string;
  game: string;
  state: 'waiting' | 'running' | 'ended';
  failure?: string;
  paused: boolean;
  epoch: number;
  tick: number;
  tick_hz: number;
  round: number;
  seats: number;
  players: number;
  online: number;
  owner: string;
  standby: string;
  witness: string;
  protected: boolean;
  unprotected?: string;
  scores: Score[];
  labels?: Record<string, string>;
  started: string;
  ended?: string;
  result?: unknown;
  rounds?: { round: number; tick: number; result: unknown }[];
  outcome?: string;
  tick_ms?: number;
  tick_max_ms?: number;
  roster?: Participant[];
}

export interface MatchList {
  matches: Match[];
  next?: string;
  missing?: string[];
}

export interface ResultList {
  results: Match[];
  next?: string;
  last: string;
  missing?: string[];
}

export interface Queue {
  queue: string;
  game: string;
  waiting: number;
  players: number;
  proposed: number;
  filling: number;
  longest_s: number;
  problem?: string;
}

export interface Ticket {
  ticket_id: string;
  state: string;
  game: string;
  layout: number[];
  players: string[];
  waited_s: number;
}

export interface Explanation {
  state: string;
  text: string;
  excluded: Record<string, number>;
  excluded_matches: Record<string, number>;
}

export interface Delivery {
  match_id: string;
  node: string;
  tries: number;
  reason: string;
  next_try: string;
}

/** An answer that is no success, in the words of the server. */
export class Refusal extends Error {
  constructor(
    /** The end of the problem's type, such as "forbidden"; "" where the server did not answer. */
    readonly kind: string,
    detail: string,
  ) {
    super(detail);
  }
}

/** How long an answer may take, ms: of what is only read, and of orders, which may wait for another node for 10 s. */
const READ_MS = 5000;
const ORDER_MS = 15_000;
const KEY = 'key';

export const hasKey = (): boolean => sessionStorage.getItem(KEY) !== null;
export const setKey = (key: string): void => sessionStorage.setItem(KEY, key);
export const forgetKey = (): void => sessionStorage.removeItem(KEY);

/** Makes a call. Paths are relative, so that the console works below any path of a proxy. Errors are Refusals. */
export async function call<T>(method: 'GET' | 'POST' | 'DELETE', path: string, body?: unknown): Promise<T> {
  const headers: Record<string, string> = {};
  const key = sessionStorage.getItem(KEY);
  if (key !== null) headers['Authorization'] = `Bearer ${key}`;
  if (body !== undefined) headers['Content-Type'] = 'application/json';
  const patience = method === 'GET' ? READ_MS : ORDER_MS;
  let r: Response;
  let text: string;
  try {
    r = await fetch(path, { method, headers, body: body === undefined ? null : JSON.stringify(body), signal: AbortSignal.timeout(patience) });
    text = await r.text();
  } catch {
    throw new Refusal('', 'the node that serves this page is not responding');
  }
  if (!r.ok) throw refusal(r, text);
  return (text ? JSON.parse(text) : undefined) as T;
}

function refusal(r: Response, text: string): Refusal {
  try {
    const { type, detail } = JSON.parse(text) as { type: string; detail: string };
    return new Refusal(type.slice(type.lastIndexOf(':') + 1), detail);
  } catch {
    return new Refusal('other', `${r.status} ${r.statusText}`.trim()); // of a proxy
  }
}

export const matchPath = (id: string): string => `v1/matches/${encodeURIComponent(id)}`;
export const nodePath = (id: string): string => `v1/nodes/${encodeURIComponent(id)}`;
export const ticketPath = (id: string): string => `v1/tickets/${encodeURIComponent(id)}`;
