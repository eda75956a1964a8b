// What the console knows of the cluster: lists that are asked for again and again while the page is looked at.

import {
  call, type Delivery, type Lobby, type Match, type MatchList, type NodeInfo, type NodeProblem, type Queue, Refusal,
  type Region, type ReportList, type ResultList, type Session, type WorldList,
} from './api.js';

/** A list that is asked for again some time after each answer. */
export class Feed<T> {
  value: T | undefined;
  /** Why the last call failed; undefined: it did not. */
  trouble: Refusal | undefined;
  /** When the last call succeeded, ms. */
  answered = Date.now();
  private asked = -Infinity;
  private took = 0;
  private busy = false;

  constructor(private readonly load: () => Promise<T>) {}

  /** Asks if the last answer is older than some time; what takes long is asked less often. Reports whether there is news. */
  async look(every: number): Promise<boolean> {
    const now = performance.now();
    if (this.busy || now - this.asked < Math.max(every, 10 * this.took)) return false;
    this.busy = true;
    this.asked = now;
    this.took = 0;
    try {
      this.value = await this.load();
      this.trouble = undefined;
      this.answered = Date.now();
      this.took = performance.now() - now;
    } catch (e) {
      if (!(e instanceof Refusal)) throw e;
      this.trouble = e;
    } finally {
      this.busy = false;
    }
    return true;
  }

  /** Has the next look ask, because something was just changed. */
  hurry(): void {
    this.asked = -Infinity;
    this.took = 0;
  }
}

/** How many matches and worlds are asked for at most, and results kept. */
const MOST = 1000;

const HOUR_MS = 3_600_000;
const ENOUGH = 20;

/** Results come by the time of their end, oldest first: those of the last hour are read, or where these are few all of the last day, or all. */
class Results {
  private list: Match[] = [];
  private last = '';

  async load(): Promise<Match[]> {
    if (this.last) await this.read(this.last);
    else {
      for (const hours of [1, 24, Infinity]) {
        this.list = [];
        await this.read(`${Math.max(0, Date.now() - hours * HOUR_MS)}.`);
        if (this.list.length >= ENOUGH) break;
      }
    }
    return this.list;
  }

  private async read(after: string): Promise<void> {
    for (let next: string | undefined = after; next !== undefined; ) {
      const page: ResultList = await call<ResultList>('GET', `v1/results?limit=200&after=${encodeURIComponent(next)}`);
      this.list = [...page.results.reverse(), ...this.list].slice(0, MOST);
      this.last = page.last;
      next = page.next;
    }
  }
}

export interface Deliveries {
  list: Delivery[];
  more: boolean;
}

const results = new Results();

export const session = new Feed((): Promise<Session> => call('GET', 'console/session'));
export const operations = new Feed(
  async (): Promise<string[]> => Object.keys((await call<{ paths: object }>('GET', 'v1/openapi.json')).paths),
);

/** Whether the node has a path of the API. That depends on its version, its store and its games. */
export const offers = (path: string): boolean => operations.value?.includes(path) ?? false;

/** Whether this is overtime dev, which runs one node and replaces it with each build. */
export const developing = (): boolean => session.value?.development ?? false;

export const nodes = new Feed(async (): Promise<NodeInfo[]> => (await call<{ nodes: NodeInfo[] }>('GET', 'v1/nodes?limit=1000')).nodes);
/** Empty, without a call, unless the nodes are in several regions. */
export const regions = new Feed(async (): Promise<Region[]> => {
  const several = new Set(nodes.value?.map((n) => n.region)).size > 1 && offers('/v1/regions');
  return several ? (await call<{ regions: Region[] }>('GET', 'v1/regions')).regions : [];
});
export const lobby = new Feed((): Promise<Lobby> => call('GET', 'v1/lobby'));
export const problems = new Feed(
  async (): Promise<NodeProblem[]> => (await call<{ problems: NodeProblem[] }>('GET', 'v1/problems')).problems,
);
export const matches = new Feed((): Promise<MatchList> => call('GET', `v1/matches?brief=true&limit=${MOST}`));
export const worlds = new Feed((): Promise<WorldList> => call('GET', `v1/worlds?limit=${MOST}`));
export const queues = new Feed(async (): Promise<Queue[]> => (await call<{ queues: Queue[] }>('GET', 'v1/queues?limit=1000')).queues);
export const ended = new Feed(() => results.load());
export const deliveries = new Feed(async (): Promise<Deliveries> => {
  const { deliveries: list, next } = await call<{ deliveries: Delivery[]; next?: string }>('GET', 'v1/deliveries');
  return { list, more: next !== undefined };
});

/** The first page of the reports that some parameters of the admin API select. */
export const reportPage = (query: Record<string, string>): Promise<ReportList> =>
  call('GET', `v1/reports?${new URLSearchParams({ ...query, limit: '100' })}`);
export const reports = new Feed(() => reportPage({ status: 'open' }));
