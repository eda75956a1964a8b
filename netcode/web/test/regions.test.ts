// Measuring regions, and sending the result. In virtual time.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { ServerOptions } from '../src/index.js';
import { Server } from './subject.js';

const KEY = 'overtime.regions http://one/';
const BOTH = '{"eu":90,"us":20}';

const problem = (status: number, type: string, detail = '', more = {}) =>
  new Response(JSON.stringify({ type: `urn:overtime:problem:${type}`, detail, ...more }), {
    status,
    headers: { 'Content-Type': 'application/problem+json', ...(type === 'full' && { 'Retry-After': '1' }) },
  });

/** A browser, and a cluster at http://one whose regions are at http://NAME. */
class Cluster {
  /** Of each region's answers, in a cycle. */
  delays: Record<string, number[]> = { eu: [300, 90, 100], us: [70, 30, 20] };
  /** Of v1/regions, if it fails. */
  listStatus = 0;
  /** The node refuses the fields, as in version 0.5. */
  old = false;
  readonly items: Record<string, string> = { 'overtime.player http://one/': '{"id":"g","token":"guest"}' };
  readonly probes: RequestInit[] = [];
  private readonly probed: Record<string, number> = {};
  private asked: string[] = [];
  /** The number of requests that get a place in line. */
  fullFor = 0;
  frameMs = 10;
  now = 0;

  constructor(private readonly t: TestContext) {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    t.mock.method(Date, 'now', () => this.now);
    t.mock.method(performance, 'now', () => this.now);
  }

  page(o: ServerOptions = {}) {
    const store = {
      getItem: (k: string) => this.items[k] ?? null,
      setItem: (k: string, v: string) => void (this.items[k] = v),
      removeItem: (k: string) => void delete this.items[k],
    };
    return new Server('http://one/', { players: store, seats: store, fetch: this.fetch, ...o });
  }

  /** Lets time pass until a call has finished, and checks its requests: the path, latency_ms, and ? for can_measure. */
  async expect<T>(call: Promise<T>, want: string): Promise<T> {
    const over = call.then(() => true, () => true);
    const idle = async () => {
      for (let i = 0; i < 10; i++) await turn();
    };
    while (!(await Promise.race([over, idle()]))) {
      this.now += this.frameMs;
      this.t.mock.timers.tick(this.frameMs);
    }
    assert.equal(this.asked.splice(0).join(' '), want);
    return call;
  }

  private readonly fetch = async (url: string, init: RequestInit = {}): Promise<Response> => {
    const { host, pathname } = new URL(url);
    if (host !== 'one') return this.probe(host, init);
    const path = pathname.slice('/v1/'.length);
    const { latency_ms: latency, can_measure: can } = JSON.parse((init.body ?? '{}') as string);
    this.asked.push(`${path}${JSON.stringify(latency) ?? ''}${can ? '?' : ''}`);
    const names = Object.keys(this.delays).sort();
    if (path === 'regions') {
      if (this.listStatus) return problem(this.listStatus, 'failed');
      return Response.json({ regions: names.map((name) => ({ name, url: `http://${name}/healthz` })) });
    }
    if (this.old && (can || (latency && path !== 'queue'))) {
      return problem(400, 'invalid', `invalid request body: unknown field "${latency ? 'latency_ms' : 'can_measure'}"`);
    }
    if (can && names.some((name) => latency?.[name] === undefined)) return problem(428, 'regions-unmeasured');
    if (this.fullFor-- > 0) return problem(503, 'full', '', { line: { token: 't', position: 1 } });
    const place = { match_id: 'm', url: 'ws://one/v1/play', token: 'p', region: 'us' };
    return Response.json({ ...place, ...(path === 'queue' && { place }), rooms: [{ region: 'us' }] });
  };

  private probe(region: string, init: RequestInit): Promise<Response> {
    this.probes.push(init);
    const delays = this.delays[region]!;
    const count = (this.probed[region] = (this.probed[region] ?? 0) + 1);
    return new Promise((resolve, reject) => {
      setTimeout(() => resolve(new Response('ok')), delays[(count - 1) % delays.length]);
      init.signal!.onabort = () => reject(init.signal?.reason);
    });
  }
}

test('one region costs no request, and places and rooms name their region', async (t) => {
  const c = new Cluster(t);
  c.delays = {};
  const place = await c.expect(c.page().quickplay(), 'quickplay?');
  assert.equal(place.region, 'us');
  place.keep?.('resume');
  assert.equal((await c.expect(c.page().resume(), 'route'))?.region, 'us');
  assert.equal((await c.expect(c.page().rooms(), 'rooms')).rooms[0]?.region, 'us');
  place.follow?.({ matchId: 'n', game: 'g', url: 'ws://two/v1/play', token: 'q' });
  assert.equal((await c.expect(c.page().resume(), 'route'))?.region, undefined);
  assert.equal(c.items[KEY], undefined);
});

test('calls share one measurement, which outlasts a reload', async (t) => {
  const c = new Cluster(t);
  const page = c.page();
  const calls = Promise.all([page.quickplay(), page.createRoom()]);
  await c.expect(calls, `quickplay? rooms? regions quickplay${BOTH} rooms${BOTH}`);
  assert.equal(c.now, 490);
  assert.deepEqual(c.probes.map((p) => [p.cache, p.headers]), Array.from({ length: 6 }, () => ['no-store', undefined]));
  assert.equal(c.items[KEY], `{"at":490,"latency_ms":${BOTH}}`);
  await c.expect(c.page().enter({ matchName: 'a' }), `enter${BOTH}?`);
  assert.equal((await c.expect(c.page().queue('q'), `queue${BOTH}?`)).region, 'us');
  await c.expect(c.page().join({ match: 'm' }), 'join');
});

test('the nearest region is listed first, and a silent one last', async (t) => {
  const c = new Cluster(t);
  c.delays['ap'] = [5000];
  assert.deepEqual(await c.expect(c.page().regions(), 'regions'), [
    { name: 'us', latencyMs: 20 },
    { name: 'eu', latencyMs: 90 },
    { name: 'ap', latencyMs: 60_000 },
  ]);
});

test('without the list of regions, the call is repeated without latencies', async (t) => {
  const c = new Cluster(t);
  await c.expect(c.page().regions(), 'regions');
  c.delays['ap'] = [10];
  c.listStatus = 503;
  await c.expect(c.page().quickplay(), `quickplay${BOTH}? regions quickplay`);
  await assert.rejects(c.expect(c.page().regions(), 'regions'), { status: 503 });
});

test('a chosen region is sent alone, and the latencies of a caller win', async (t) => {
  const c = new Cluster(t);
  const page = c.page();
  page.region = 'eu';
  await c.expect(page.quickplay(), 'quickplay{"eu":0}');
  await c.expect(page.regions(), 'regions');
  await c.expect(page.queue('q'), 'queue{"eu":90}');
  await c.expect(page.queue('q', { latency: { ap: 7 } }), 'queue{"ap":7}');
});

test('a queue gets the measured latency of a chosen region', async (t) => {
  const c = new Cluster(t);
  const page = c.page();
  page.region = 'EU';
  c.listStatus = 503;
  await c.expect(page.queue('q'), 'regions queue{"EU":0}');
  c.listStatus = 0;
  await c.expect(page.queue('q'), 'regions queue{"EU":90}');
  await c.expect(page.queue('q'), 'queue{"EU":90}');
});

test('a page that reaches only one address does not offer to measure', async (t) => {
  const c = new Cluster(t);
  await c.expect(c.page({ singleUrl: true }).quickplay(), 'quickplay');
});

test('a server of version 0.5 is asked again without the fields', async (t) => {
  const c = new Cluster(t);
  Object.assign(c, { old: true, listStatus: 404 });
  const page = c.page();
  assert.deepEqual(await c.expect(page.regions(), 'regions'), []);
  await c.expect(page.quickplay(), 'quickplay? quickplay');
  await c.expect(page.queue('q'), 'queue? queue');
  page.region = 'eu';
  await c.expect(page.createRoom(), 'rooms{"eu":0} rooms');
});

test('a player who gives up during the measurement does not enter the queue', async (t) => {
  const c = new Cluster(t);
  const stop = new AbortController();
  setTimeout(() => stop.abort(new Error('enough')), 100);
  await assert.rejects(c.expect(c.page().queue('q', { signal: stop.signal }), 'queue? regions'), /enough/);
  assert.equal(c.now, 100);
});

test('a slow page measures once for all its polls in line, and again for the next call', async (t) => {
  const c = new Cluster(t);
  Object.assign(c, { delays: { eu: [20] }, frameMs: 100, fullFor: 2 });
  const [page, call] = [c.page(), 'quickplay{"eu":100}'];
  await c.expect(page.quickplay(), `quickplay? regions ${call} ${call}? ${call}?`);
  await c.expect(page.quickplay(), `quickplay? regions ${call}`);
});
