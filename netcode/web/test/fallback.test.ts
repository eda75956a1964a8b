// Calls about a match, when the page's own node has died.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { Rig } from './rig.js';
import { Server } from './subject.js';

type Server = InstanceType<typeof Server>;
type Fault = 'refuses' | 'is silent' | 'has an error page';

/** A player whose match was on the page's node, and has gone on at the node "two". */
async function afterFailover(t: TestContext, match: string, singleUrl = false, base = 'http://one/') {
  const faults = new Map<string, Fault>();
  const asked: string[] = [];
  const fetch = async (url: string, init: RequestInit = {}) => {
    const { host, pathname } = new URL(url);
    asked.push(host + pathname);
    const fault = faults.get(host);
    if (fault === 'is silent') await new Promise((done) => init.signal!.addEventListener('abort', done));
    if (fault === 'has an error page') return new Response('<h1>', { status: 502 });
    if (fault) throw new TypeError('no connection');
    if (String(init.body).includes('nobody')) return Response.json({ type: 'no-such-player' }, { status: 404 });
    return Response.json({ match_id: match, url: 'ws://one/v1/play', token: 't', player_id: 'g', state: 'rated' });
  };
  const server = new Server(base, { fetch, singleUrl });
  new Rig(t, await server.quickplay()).join({ match, standby: 'ws://two/game/v1/play' });
  asked.length = 0;
  /** Lets time pass until a call has ended, and returns the ms that it took. */
  const timed = async (call: Promise<unknown>) => {
    let ms = 0;
    const ended = call.then(() => true);
    const turn = () => new Promise((done) => setImmediate(done, false));
    for (; !(await Promise.race([ended, turn()])); ms += 100) t.mock.timers.tick(100);
    return ms;
  };
  return { server, fetch, faults, asked, timed };
}

const calls = {
  report: (s: Server, match: string) => s.report(match, 2, 'cheating'),
  replayLink: (s: Server, match: string) => s.replayLink(match),
  rating: (s: Server, match: string) => s.rating(match),
  route: (s: Server, match: string) => s.route(match),
  join: (s: Server, match: string) => s.join({ match }),
};

for (const [name, call] of Object.entries(calls)) {
  for (const fault of ['refuses', 'is silent', 'has an error page'] as const) {
    test(`${name} goes to the match's node if the first ${fault}`, async (t) => {
      const match = `${name} ${fault}`;
      const { server, faults, asked, timed } = await afterFailover(t, match);
      await call(server, match);
      assert.equal(asked.length, 1, 'a node that answers is the only one that is asked');
      faults.set('one', fault);
      const due = fault !== 'is silent' ? 0 : name === 'rating' ? 6000 : 1000; // a long poll is no silence
      const took = await timed(call(server, match));
      assert.ok(took >= due && took <= due + 200, `${took} ms`);
      assert.deepEqual(asked.slice(1), [asked[0], asked[0]!.replace('one/', 'two/game/')]);
    });
  }
}

test('a refusal counts from either node, and else the error is that of the first', async (t) => {
  const { server, faults, asked } = await afterFailover(t, 'refused');
  await assert.rejects(server.report('refused', 2, 'nobody'), { type: 'no-such-player' });
  assert.equal(asked.length, 1);
  faults.set('one', 'refuses');
  await assert.rejects(server.report('refused', 2, 'nobody'), { type: 'no-such-player' });
  faults.set('two', 'has an error page');
  await assert.rejects(server.report('refused', 2, 'cheating'), { message: 'one is not responding' });
});

test('with singleUrl, no other node is asked', async (t) => {
  const { server, faults, asked } = await afterFailover(t, 'single', true);
  faults.set('one', 'refuses');
  await assert.rejects(server.report('single', 2, 'cheating'), { status: 0 });
  assert.deepEqual(asked, ['one/v1/reports']);
});

test('a token goes neither to a node without TLS nor to that of another server', async (t) => {
  const { server, fetch, faults, asked } = await afterFailover(t, 'secure', false, 'https://one/');
  faults.set('one', 'refuses').set('other', 'refuses');
  for (const s of [server, new Server('http://other/', { fetch })]) {
    await assert.rejects(s.report('secure', 2, 'cheating', { token: 't' }), { status: 0 });
  }
  assert.deepEqual(asked, ['one/v1/reports', 'other/v1/reports']);
});

test('an abort during the body is no failure of the server', async () => {
  const stop = new AbortController();
  const pull = (body: ReadableStreamDefaultController) => {
    stop.abort();
    body.error(stop.signal.reason);
  };
  const fetch = async () => new Response(new ReadableStream({ pull }, { highWaterMark: 0 }));
  const report = new Server('http://one/', { fetch }).report('m', 2, 'cheating', { token: 't', signal: stop.signal });
  await assert.rejects(report, { name: 'AbortError' });
});

test('the hint at --origins is for the console', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  Object.assign(globalThis, { location: new URL('https://portal.test/') });
  t.after(() => Reflect.deleteProperty(globalThis, 'location'));
  const server = new Server('http://far/', { fetch: () => Promise.reject(new TypeError('blocked')) });
  for (let i = 0; i < 2; i++) await assert.rejects(server.features(), { message: 'far is not responding' });
  assert.equal(warn.mock.callCount(), 1);
  assert.match(warn.mock.calls[0]!.arguments[0], /https:\/\/portal\.test.*--origins/);
});

test("a join by code and a party's queue go to the room's node", async (t) => {
  const { server, faults, asked, timed } = await afterFailover(t, 'rk7qm5xabcdefghij');
  faults.set('one', 'refuses');
  const stop = new AbortController();
  const queued = server.queue('q', { party: 'K7QM5X', signal: stop.signal, onStatus: () => stop.abort() });
  await timed(assert.rejects(queued, { name: 'AbortError' }));
  await timed(server.join({ code: 'K7QM5X' }));
  const reached = asked.filter((url) => url.startsWith('two/'));
  assert.deepEqual(reached, ['two/game/v1/queue', 'two/game/v1/parties/K7QM5X', 'two/game/v1/join']);
});
