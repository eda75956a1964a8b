// Waiting in line at a full server.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { Store } from '../src/client/keep.js';
import type { QueueStatus } from '../src/index.js';
import { describeWait, quickplay, Server } from './subject.js';

/** A status with a body or with a proxy's page, a dead node, or a request that stays open. */
type Answer = [number, object | string] | 'dead' | 'open';

const problem = { type: 'urn:overtime:problem:full', detail: 'no room' };
const line = { token: 'a', position: 7, estimate_s: 150, waited_s: 2, region: 'eu', text: 'number 7' };
const full: Answer = [503, problem];
const inLine: Answer = [503, { ...problem, line }];
const pending: Answer = [202, { line }];
const shed: Answer = [202, { line: { text: 'busy', rest_s: 4 } }];
const place = { match_id: 'm', url: 'ws://one/v1/play', token: 'p' };
const outage = Array<Answer>(100).fill('dead');

/** A server that gives these answers in virtual time. */
function scripted(t: TestContext, ...answers: Answer[]) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const asked: { path: string; query: string; at: number; init: RequestInit }[] = [];
  t.mock.method(globalThis, 'fetch', async (url: string, init: RequestInit) => {
    asked.push({ path: new URL(url).pathname, query: new URL(url).search, at: Date.now(), init });
    const answer = answers.shift()!;
    if (answer === 'open') await new Promise((done) => init.signal!.addEventListener('abort', done));
    if (typeof answer === 'string') throw new TypeError('no connection');
    const [status, body] = answer;
    if (typeof body === 'string') return new Response(body, { status, headers: { 'Content-Type': 'text/html' } });
    return Response.json(body, { status, headers: [429, 503].includes(status) ? { 'Retry-After': '3' } : {} });
  });
  /** Lets time pass until so many requests were made. */
  const until = async (requests: number) => {
    for (; asked.length < requests; await new Promise(setImmediate)) {
      assert.ok(Date.now() < 3_600_000, `only ${asked.length} requests`);
      t.mock.timers.tick(100);
    }
  };
  const items = new Map(['', 'game/'].map((at) => [`overtime.player http://one/${at}`, '{"id":"g","token":"guest"}']));
  const players: Store = {
    getItem: (k) => items.get(k) ?? null,
    setItem: (k, v) => void items.set(k, v),
    removeItem: (k) => void items.delete(k),
  };
  /** Another tab of the same browser. */
  const open = (at = '') => new Server(`http://one/${at}`, { players });
  /** The tokens that the requests have sent. */
  const tokens = () => asked.map((a) => new URLSearchParams(a.query).get('line'));
  return { server: open(), open, items, asked, tokens, until };
}

for (const call of ['quickplay', 'enter', 'createRoom'] as const) {
  test(`${call} keeps its place in line through any failure`, async (t) => {
    const { server, asked, until } = scripted(t, full, inLine, full, [429, {}], [502, {}], ...outage, [200, place]);
    const seen: QueueStatus[] = [];
    const found = server[call]({ matchName: 'north', onStatus: (s) => seen.push(s) });
    await until(106);
    assert.equal((await found).matchId, 'm');
    const texts = [...new Set(seen.map(describeWait))];
    assert.deepEqual(texts, ['no room', 'number 7 (about 3 min)', 'one is not responding']);
    assert.deepEqual([seen[1]!.position, seen[1]!.region, seen[1]!.reason], [7, 'eu', 'capacity']);
    const queries = [...Array(2).fill('?line=new&pending=true'), ...Array(104).fill('?line=a&wait=3s&pending=true')];
    assert.deepEqual(asked.map((a) => a.query), queries);
    const pauses = asked.slice(1).map((a, i) => a.at - asked[i]!.at);
    assert.ok(pauses[0]! >= 3000 && pauses[1]! < 2000 && pauses[3]! >= 3000, `Retry-After: ${pauses}`);
    assert.ok(new Set(pauses).size > 10, `jitter: ${pauses}`);
  });
}

test('cancelling aborts the open request', async (t) => {
  const { server, asked, until } = scripted(t, inLine, 'open');
  const stop = new AbortController();
  const ended = assert.rejects(server.quickplay({ signal: stop.signal }), { name: 'AbortError' });
  await until(2);
  stop.abort();
  await ended;
  assert.ok(asked[1]!.init.signal!.aborted);
});

for (const call of ['quickplay', 'enter', 'createRoom', 'plain'] as const) {
  test(`${call} without a status or a signal leaves the line after 15 s`, async (t) => {
    const { server, asked, until } = scripted(t, ...Array<Answer>(5).fill(inLine), 'open');
    const ended = assert.rejects(call === 'plain' ? quickplay('http://one/') : server[call](), { type: 'full' });
    await until(6);
    const { signal } = asked[5]!.init;
    t.mock.timers.tick(asked[0]!.at + 14_500 - Date.now());
    assert.ok(!signal!.aborted);
    t.mock.timers.tick(1000);
    assert.ok(signal!.aborted);
    await ended;
    assert.equal(asked.length, 6);
  });
}

test('a call with only a signal waits on', async (t) => {
  const { server, until } = scripted(t, ...Array<Answer>(60).fill(inLine), [200, place]);
  const [found] = await Promise.all([server.quickplay({ signal: new AbortController().signal }), until(61)]);
  assert.equal(found.matchId, 'm');
});

test('a later call ends the wait, and is not held up by it', async (t) => {
  const { server, until } = scripted(t, inLine, 'open', [200, place]);
  const ended = assert.rejects(server.quickplay(), { type: 'full' });
  await until(2);
  assert.equal((await server.join({ code: 'ABC' })).matchId, 'm');
  await ended;
});

test('a game that cannot start ends the wait', async (t) => {
  const { server, until } = scripted(t, inLine, [500, { type: 'start-failed' }]);
  await Promise.all([assert.rejects(server.quickplay(), { type: 'start-failed', retryMs: 0 }), until(2)]);
});

test('the plain quickplay waits as the guest that the server has made', async (t) => {
  const { asked, until } = scripted(t, [503, { ...problem, line: { ...line, guest_token: 'g' } }], full, [200, place]);
  await Promise.all([quickplay('http://one/'), until(3)]);
  assert.deepEqual(asked.map((a) => new Headers(a.init.headers).get('Authorization')), [null, 'Bearer g', 'Bearer g']);
});

test('a ticket that waits for room has a position, and outlasts an outage', async (t) => {
  const ticket = { ...line, ticket_id: 't', state: 'waiting', reason: 'capacity' };
  const { server, until } = scripted(t, [200, ticket], ...outage, [200, { place }]);
  const seen: unknown[] = [];
  await Promise.all([server.queue('q', { onStatus: (s) => seen.push(s.position) }), until(102)]);
  assert.deepEqual(seen, [7, ...Array(96).fill(undefined)]);
});

const ticketed: Answer = [200, { ticket_id: 't', state: 'waiting', reason: 'capacity' }];

for (const [call, first] of [['plain', full], ['plain', inLine], ['queue', full], ['queue', ticketed]] as const) {
  test(`a ${call} wait reports refusals, and ${first === full ? 'slows down' : 'keeps its place'}`, async (t) => {
    const { server, asked, until } = scripted(t, first, ...Array<Answer>(10).fill([429, {}]), [200, { place }]);
    t.mock.method(Math, 'random', () => 0.999);
    let reports = 0;
    const o = { onStatus: () => reports++ };
    await Promise.all([call === 'queue' ? server.queue('q', o) : quickplay('http://one/', o), until(12)]);
    const seconds = Math.floor((asked[11]!.at - asked[10]!.at) / 1000);
    assert.deepEqual([reports, seconds], first === full ? [11, 33] : [7, 7]);
  });
}

for (const first of [inLine, ticketed]) {
  test(`an expired sign-in is the error of a ${first === inLine ? 'line' : 'queue'}`, async (t) => {
    const { server, items, until } = scripted(t, first, [401, { type: 'unauthorized' }], [401, {}]);
    items.set('overtime.account http://one/', '{"id":"u","token":"account"}');
    const wait = first === inLine ? server.quickplay() : server.queue('q');
    await Promise.all([assert.rejects(wait, { status: 401, message: /sign in again/ }), until(2)]);
  });
}

for (const call of ['quickplay', 'enter', 'createRoom'] as const) {
  test(`equal calls of ${call} share a wait and its seat`, async (t) => {
    const { server, asked, until } = scripted(t, inLine, [200, place]);
    const [a, b] = await Promise.all([server[call](), server[call](), until(2)]);
    assert.deepEqual([a.matchId, b.matchId, asked.length], ['m', 'm', 2]);
  });
}

test('a call for another game does not share the wait', async (t) => {
  const { server } = scripted(t, inLine, [200, place]);
  await Promise.all([assert.rejects(server.quickplay(), { type: 'full' }), server.quickplay({ game: 'other' })]);
});

test('the time for which a request is held is added to its timeout', async (t) => {
  const { server, asked, until } = scripted(t, inLine, 'open', [200, place]);
  const found = server.quickplay({ onStatus() {} });
  await until(2);
  let timeout = 0;
  asked[1]!.init.signal!.addEventListener('abort', () => (timeout = Date.now() - asked[1]!.at));
  await Promise.all([found, until(3)]);
  assert.equal(timeout, 13_000);
});

const onStatus = () => {};

test('the node sets the pace, and old and new nodes take turns', async (t) => {
  const far: Answer = [202, { line: { ...line, token: 'b', position: 151, rest_s: 12, text: 'number 151' } }];
  const { server, asked, until } = scripted(t, shed, far, shed, inLine, pending, [200, place]);
  const seen: string[] = [];
  await Promise.all([server.quickplay({ onStatus: (s) => seen.push(s.text) }), until(6)]);
  const queries = ['new', 'new', 'b&wait=10s', 'b&wait=10s', 'a&wait=3s', 'a&wait=3s'];
  assert.deepEqual(asked.map((a) => a.query), queries.map((q) => `?line=${q}&pending=true`));
  assert.deepEqual(asked.slice(1).map((a, i) => Math.round((a.at - asked[i]!.at) / 1000)), [4, 12, 4, 1, 1]);
  assert.deepEqual(seen, ['busy', 'number 151', 'busy', 'number 7', 'number 7']);
});

test('a ticket rests as the node says, and outlasts shedding and the pages of a proxy', async (t) => {
  const far: Answer = [200, { ticket_id: 't', state: 'waiting', reason: 'capacity', position: 151, rest_s: 12 }];
  const { server, asked, until } = scripted(t, shed, far, far, shed, [404, '<h1>'], [200, '<h1>'], [200, { place }]);
  await Promise.all([server.queue('q'), until(7)]);
  assert.deepEqual(asked.slice(1, 5).map((a, i) => Math.round((a.at - asked[i]!.at) / 1000)), [4, 12, 12, 4]);
  assert.deepEqual([asked[0]!.query, asked[6]!.query], ['?pending=true', '?wait=10s&pending=true']);
});

test('no page of a proxy ends the wait, or sends it from its path to the top of the host', async (t) => {
  const pages = [502, 503, 504, 200, 202].map((status): Answer => [status, '<h1>Error</h1>']);
  const { open, asked, tokens, until } = scripted(t, pending, ...pages, [200, place]);
  await Promise.all([open('game/').quickplay({ onStatus }), until(7)]);
  assert.deepEqual(tokens(), ['new', ...Array(6).fill('a')]);
  assert.ok(asked.every((a) => a.path === '/game/v1/quickplay'));
});

test('a caller who has never been in line learns at once that the server is dead', async (t) => {
  const { server, asked } = scripted(t, 'dead', [502, '<h1>'], [200, place]);
  await assert.rejects(server.quickplay({ onStatus }), { status: 0 });
  await assert.rejects(server.enter({ onStatus }), { status: 502 });
  assert.equal(asked.length, 2);
});

for (const call of ['join', 'joinLink'] as const) {
  test(`${call} waits only with onStatus, and not for a match that is full`, async (t) => {
    const matchFull: Answer = [409, { type: 'urn:overtime:problem:match-full' }];
    const { server, tokens, until } = scripted(t, full, pending, [200, place], pending, matchFull);
    const join = (o = {}) => (call === 'join' ? server.join({ code: 'A', ...o }) : server.joinLink('?match=x', o));
    await assert.rejects(join({ signal: new AbortController().signal }), { type: 'full' });
    await Promise.all([join({ onStatus }), until(3)]);
    await Promise.all([assert.rejects(join({ onStatus }), { type: 'match-full' }), until(5)]);
    assert.deepEqual(tokens(), [null, 'new', 'a', 'a', 'a']);
  });
}

test('another tab continues the wait, also through an outage, until the player is in a match', async (t) => {
  const given: Answer = [200, place];
  const { server, open, tokens, until } = scripted(t, pending, 'open', 'dead', given, given, pending, 'open');
  void server.quickplay({ onStatus });
  await until(2);
  await Promise.all([open().createRoom({ onStatus }), until(4)]);
  const entered = await open().quickplay(); // the first match has ended before the player was in
  entered.keep!('resume');
  void open().quickplay({ onStatus });
  await until(7);
  assert.deepEqual(tokens(), ['new', 'a', 'a', 'a', 'a', 'new', 'a']);
});

test('a stored place outlasts an outage for 15 s, and is kept', async (t) => {
  const { server, items, asked, tokens, until } = scripted(t, ...outage.slice(0, 16), [200, place]);
  items.set('overtime.line http://one/', JSON.stringify({ id: 'g', token: 'a', at: Date.now() }));
  t.mock.method(Math, 'random', () => 0);
  await Promise.all([assert.rejects(server.quickplay({ onStatus }), { status: 0 }), until(16)]);
  assert.equal(Math.floor((asked[15]!.at - asked[0]!.at) / 1000), 15);
  await server.quickplay();
  assert.equal(tokens()[16], 'a');
});

test("a proxy's 401 does not replace the player", async (t) => {
  const { server, asked } = scripted(t, [401, '<h1>']);
  await assert.rejects(server.quickplay(), { status: 401, type: '' });
  assert.equal(asked.length, 1);
});

test('the match that a player is in does not discard their place for the next', async (t) => {
  const { server, open, tokens, until } = scripted(t, [200, place], pending, 'open', [200, place]);
  const { keep } = await server.quickplay();
  keep!('resume');
  void server.createRoom({ onStatus });
  await until(3);
  keep!('after a failover');
  await open().createRoom();
  assert.equal(tokens()[3], 'a');
});

for (const [what, token] of [
  ['29 minutes', 'a'], ['31 minutes', 'new'], ['cancelling', 'new'], ['a sign-in', 'a'], ['a stranger', 'new'],
] as const) {
  test(`after ${what}, the next call sends line=${token}`, async (t) => {
    const account: Answer[] = what.startsWith('a ') ? [[200, { player_id: 'u', token: 't', kept: true }]] : [];
    const { server, open, tokens, until } = scripted(t, pending, 'open', ...account, [200, place]);
    const stop = new AbortController();
    server.quickplay({ signal: stop.signal }).catch(() => undefined);
    await until(2);
    if (what.endsWith('minutes')) t.mock.timers.setTime(Date.now() + parseInt(what) * 60_000);
    if (what === 'cancelling') stop.abort();
    if (account.length > 0) await open().signIn('club', 'id', { keepProgress: what === 'a sign-in' });
    await open().quickplay();
    assert.equal(tokens().at(-1), token);
  });
}

test('without storage, the place lasts as long as the page', async (t) => {
  const { tokens, until } = scripted(t, [200, { player_id: 'g', token: 'guest' }], pending, 'open', [200, place]);
  const refuse = () => assert.fail('no storage');
  const server = new Server('http://one/', { players: { getItem: refuse, setItem: refuse, removeItem: refuse } });
  const ended = assert.rejects(server.quickplay({ onStatus }), { type: 'full', status: 503 });
  await until(3);
  await Promise.all([server.createRoom(), ended]);
  assert.deepEqual(tokens(), [null, 'new', 'a', 'a']);
});
