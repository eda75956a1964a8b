// The first calls of a game: who the player is, which seat the tab has, and what goes wrong.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Store } from '../src/client/keep.js';
import { kinds, Rig } from './rig.js';
import { welcome } from './frames.js';
import { quickplay, Server, ServerError } from './subject.js';

/** A browser's storage that outlives pages. */
function memory(): Store & { readonly items: Map<string, string> } {
  const items = new Map<string, string>();
  return {
    items,
    getItem: (k) => items.get(k) ?? null,
    setItem: (k, v) => void items.set(k, v),
    removeItem: (k) => void items.delete(k),
  };
}

const json = (v: unknown, status = 200) =>
  new Response(JSON.stringify(v), { status, headers: { 'Content-Type': status < 400 ? 'application/json' : 'application/problem+json' } });

/** A server that makes guests and gives everybody a place in match m1. */
class Backend {
  readonly asked: string[] = [];
  guests = 0;
  over = false;
  expired = '';

  readonly fetch = async (url: string, init: RequestInit = {}): Promise<Response> => {
    const u = new URL(url);
    const bearer = (init.headers as Record<string, string>)['Authorization'] ?? '';
    this.asked.push(`${u.pathname}${u.search} ${bearer} ${String(init.body ?? '')}`.replace('Bearer ', '').trim());
    if (this.expired && bearer.endsWith(this.expired)) return json({ type: 'urn:overtime:problem:unauthorized', detail: 'expired' }, 401);
    switch (u.pathname) {
      case '/v1/guest':
        this.guests++;
        return json({ player_id: `g${this.guests}`, token: `guest${this.guests}` });
      case '/v1/quickplay':
      case '/rooms':
      case '/v1/join':
        if (this.over && u.pathname === '/v1/join') return json({ type: 'urn:overtime:problem:not-found', detail: 'no such match' }, 404);
        return json({ match_id: 'm1', url: 'ws://one/v1/play', token: 'player-token', player_id: 'g1' });
      case '/v1/route':
        return this.over ? json({ detail: 'no such match' }, 404) : json({ url: 'ws://two/v1/play' });
    }
    return new Response('nothing here', { status: 404 });
  };
}

test('the same player in every match, the same seat after a reload', async (t) => {
  const backend = new Backend();
  const [players, seats] = [memory(), memory()];
  const open = () => new Server('http://one/', { players, seats, fetch: backend.fetch });
  assert.equal(await open().resume(), undefined);
  const place = await open().quickplay({ game: 'tag', name: 'Ann' });
  const body = '{"game":"tag","name":"Ann","can_measure":true}';
  assert.deepEqual(backend.asked, [
    '/v1/guest?pending=true  {"name":"Ann"}',
    `/v1/quickplay?line=new&pending=true guest1 ${body}`,
  ]);
  assert.equal(await open().resume(), undefined, 'no server has let us in yet');
  const r = new Rig(t, place).join({ resume: 'r7' });

  const again = (await open().resume())!;
  assert.deepEqual([again.url, again.resume, again.matchId], ['ws://two/v1/play', 'r7', 'm1']);
  t.mock.timers.reset();
  const page = new Rig(t, again);
  page.socket.open();
  assert.deepEqual([page.socket.url, page.socket.hello()!.resume(), page.socket.hello()!.token()], ['ws://two/v1/play', 'r7', null]);
  page.join({ resume: 'r8' });
  page.client.close();
  assert.equal((await open().resume())!.resume, 'r8', 'a page that goes away keeps its seat');
  r.client.leave();
  assert.equal(await open().resume(), undefined, 'a seat that was given up is forgotten');
});

test('the sessionStorage of Node.js is not that of a tab', async (t) => {
  const was = Object.getOwnPropertyDescriptor(globalThis, 'sessionStorage') ?? { value: undefined };
  t.after(() => void Object.defineProperty(globalThis, 'sessionStorage', was));
  const store = memory();
  Object.defineProperty(globalThis, 'sessionStorage', { configurable: true, get: () => store });
  const backend = new Backend();
  for (let i = 0; i < 2; i++) await new Server('http://one/', { playerPerTab: true, fetch: backend.fetch }).quickplay();
  assert.equal(backend.guests, 2);
});

test('two tabs are one player, or each its own', async (t) => {
  const backend = new Backend();
  const browser = memory();
  const tab = (playerPerTab: boolean) => {
    Object.defineProperty(globalThis, 'localStorage', { configurable: true, value: browser });
    Object.defineProperty(globalThis, 'sessionStorage', { configurable: true, value: memory() });
    return new Server('http://one/', { playerPerTab, fetch: backend.fetch }).quickplay();
  };
  const was = Object.getOwnPropertyDescriptors(globalThis);
  t.after(() => {
    for (const name of ['localStorage', 'sessionStorage'] as const) {
      if (was[name]) Object.defineProperty(globalThis, name, was[name]);
      else delete (globalThis as Partial<typeof globalThis>)[name];
    }
  });
  for (const [alone, guests] of [[false, 1], [false, 1], [true, 2], [true, 3]] as const) {
    await tab(alone);
    assert.equal(backend.guests, guests);
  }
});

test('a seat whose match is over is forgotten', async (t) => {
  const backend = new Backend();
  const o = { players: memory(), seats: memory(), fetch: backend.fetch };
  const r = new Rig(t, await new Server('http://one/', o).quickplay()).join();
  r.client.close();
  backend.over = true;
  assert.equal(await new Server('http://one/', o).resume(), undefined);
  assert.equal(o.seats.items.size, 0);
});

test('a handler of the game is asked as the player whom this browser knows', async () => {
  const backend = new Backend();
  const s = new Server('http://one/', { players: memory(), seats: memory(), fetch: backend.fetch });
  assert.equal((await s.from('rooms?room=', { name: 'Ann' })).matchId, 'm1');
  await s.from('rooms?room=m1');
  assert.deepEqual(backend.asked, ['/v1/guest  {"name":"Ann"}', '/rooms?room= guest1 {"name":"Ann"}', '/rooms?room=m1 guest1 {}']);
});

test('a guest whose token has expired is made anew, once', async () => {
  const backend = new Backend();
  const s = new Server('http://one/', { players: memory(), seats: memory(), fetch: backend.fetch });
  await s.quickplay();
  backend.expired = 'guest1';
  await s.quickplay();
  await s.quickplay();
  assert.equal(backend.guests, 2);
});

test('invite links lead into their match, and enter knows the way', async () => {
  const backend = new Backend();
  const s = new Server('http://one/', { players: memory(), seats: memory(), fetch: backend.fetch });
  assert.equal(await s.joinLink('http://one/?name=x'), undefined);
  assert.equal((await s.joinLink('http://one/?match=m%2F1#top', { name: 'Bob' }))?.matchId, 'm1');
  assert.match(backend.asked.at(-1)!, /^\/v1\/join guest1 \{"match_id":"m\/1","name":"Bob"\}$/);
  backend.over = true;
  assert.equal(await s.joinLink('http://one/?match=m1'), undefined);
  assert.equal((await s.enter()).matchId, 'm1');
  assert.match(backend.asked.at(-1)!, /^\/v1\/quickplay/);
});

test('when no token is good any more, another one is asked for', async (t) => {
  const backend = new Backend();
  const s = new Server('http://one/', { players: memory(), seats: memory(), fetch: backend.fetch });
  const r = new Rig(t, await s.quickplay()).join();
  r.client.cut();
  for (const code of [4006, 4001]) {
    r.pass(5);
    r.socket.open();
    r.socket.lose(code, 'expired');
  }
  for (let i = 0; i < 10; i++) await new Promise((done) => setImmediate(done));
  assert.match(backend.asked.at(-1)!, /^\/v1\/join\?ended=true guest1 \{"match_id":"m1"\}$/);
  r.pass(5);
  r.socket.open();
  assert.equal(r.socket.hello()!.token(), 'player-token');
  r.socket.say(welcome({ kinds, player: 12 }));
  r.key(300);
  assert.deepEqual([r.client.phase, r.client.player], ['playing', 12]);
});

test('errors name their cause', async (t) => {
  const answers: [() => Promise<Response>, Partial<ServerError> & { message: string }][] = [
    [async () => json({ type: 'urn:overtime:problem:unreachable', title: 'Service Unavailable', detail: 'the lobby is down' }, 503),
      { message: 'the lobby is down', status: 503, type: 'unreachable', retryMs: 1000 }],
    [async () => new Response('pages of x may not connect', { status: 403, headers: { 'Content-Type': 'text/plain; charset=utf-8' } }),
      { message: 'pages of x may not connect', status: 403, type: '', retryMs: 0 }],
    [async () => new Response('<html>', { status: 404 }),
      { message: 'the game is not available at one (HTTP 404)', status: 404 }],
    [async () => { throw new TypeError('fetch failed'); },
      { message: 'one is not responding', status: 0, retryMs: 1000 }],
  ];
  for (const [answer, want] of answers) {
    t.mock.method(globalThis, 'fetch', answer);
    await assert.rejects(quickplay('http://one/'), (err: ServerError) => {
      assert.ok(err instanceof ServerError);
      for (const [k, v] of Object.entries(want)) assert.equal(err[k as keyof ServerError], v);
      return true;
    });
    t.mock.restoreAll();
  }
});

test('a server under a path is asked there, and one above the page at its top', async (t) => {
  const asked: string[] = [];
  t.mock.method(globalThis, 'fetch', async (url: string) => {
    asked.push(url);
    return url.includes('/games/') ? new Response('', { status: 404 }) : json({ match_id: 'm', url: 'ws://x/', token: 't' });
  });
  await quickplay('http://one/overtime/');
  await quickplay('http://one/games/arena.html?x=1');
  const want = ['overtime/', 'games/', ''].map((at) => `http://one/${at}v1/quickplay?line=new&pending=true`);
  assert.deepEqual(asked, want);
});

test('a server that says nothing is given up, and so is a call that the page no longer wants', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const silent = (_: string, init?: RequestInit) =>
    new Promise<Response>((_, failed) => init!.signal!.addEventListener('abort', () => failed(init!.signal!.reason)));
  const server = new Server('http://one/', { players: memory(), seats: memory(), fetch: silent });
  const late = assert.rejects(server.quickplay(), { name: 'ServerError', message: 'one is not responding' });
  t.mock.timers.tick(10_000);
  await late;
  const page = new AbortController();
  const unwanted = assert.rejects(server.quickplay({ signal: page.signal }), /enough/);
  page.abort(new Error('enough'));
  await unwanted;
});

test('waits out status 429, unless the wait is too long or is aborted', async () => {
  const backend = new Backend();
  let [refusals, after] = [1, '0.01'];
  const limited = (url: string, init?: RequestInit) => {
    if (refusals-- <= 0) return backend.fetch(url, init);
    const r = json({ type: 'urn:overtime:problem:rate-limited', detail: 'too many' }, 429);
    r.headers.set('Retry-After', after);
    return Promise.resolve(r);
  };
  const server = new Server('http://one/', { fetch: limited, players: memory(), seats: memory() });
  assert.equal((await server.quickplay()).matchId, 'm1');
  [refusals, after] = [1, '3600'];
  await assert.rejects(server.quickplay(), { status: 429, retryMs: 3600_000 });
  [refusals, after] = [1, '30'];
  const left = new AbortController();
  setTimeout(() => left.abort(), 10);
  await assert.rejects(server.rooms({ signal: left.signal }), { name: 'AbortError' });
});

test('fetch calls a route of the game as the player', async () => {
  const backend = new Backend();
  const answers: Record<string, () => Response> = {
    '/game/buy': () => json([1]),
    '/game/empty': () => new Response(''),
    '/game/null': () => json(null),
    '/game/page': () => new Response('<html>'),
    '/game/plain': () => new Response('wrong password', { status: 401 }),
    '/game/v1/features': () => json({}),
    '/game/v1/guest': () => json({ token: `guest${++backend.guests}` }),
  };
  const fetch = async (url: string, init?: RequestInit) => {
    assert.equal(new URL(url).host, 'one');
    const r = await backend.fetch(url, init);
    return r.status === 404 ? (answers[new URL(url).pathname]?.() ?? r) : r;
  };
  const server = new Server('http://one/game/', { players: memory(), seats: memory(), fetch });
  assert.deepEqual(await server.fetch('buy', { count: 0 }), [1]);
  assert.equal(backend.asked.at(-1), '/game/buy guest1 {"count":0}');
  assert.deepEqual([await server.fetch('/empty'), await server.fetch('null')], [undefined, null]);
  await assert.rejects(server.fetch('page'), { name: 'ServerError', message: /an invalid response/ });
  await assert.rejects(server.fetch('plain', {}), { status: 401, message: 'wrong password' });
  assert.equal(backend.asked.filter((a) => a.includes('plain')).length, 1);
  for (const path of ['//two/x', 'http://two/x']) await assert.rejects(server.fetch(path), { status: 404 });
  assert.equal(backend.guests, 1);
  backend.expired = 'guest1';
  await server.fetch('buy');
  assert.equal(backend.asked.at(-1), '/game/buy guest2');
});

test('fetch sends a request to one route only', async () => {
  for (const root of ['/game/', '/']) {
    const asked: string[] = [];
    let proxyFails = true;
    const fetch = async (url: string, init?: RequestInit) => {
      const path = new URL(url).pathname;
      if (path === `${root}v1/guest`) return json({ token: 'guest' });
      if (!path.endsWith('v1/guest')) asked.push(`${init?.method} ${path}`);
      if (path.endsWith('v1/features') && proxyFails) return new Response('bad gateway', { status: 502 });
      return path === `${root}v1/features` ? json({}) : new Response('no such item', { status: 404 });
    };
    const server = new Server('http://one/game/', { players: memory(), seats: memory(), fetch });
    await assert.rejects(server.fetch('buy', {}), { status: 502 });
    proxyFails = false;
    for (let i = 0; i < 2; i++) await assert.rejects(server.fetch('buy', {}), { status: 404 });
    const [probe, buy] = ['GET /game/v1/features', `POST ${root}buy`];
    assert.deepEqual(asked, [probe, probe, buy, buy]);
  }
});

test('with singleUrl, every place is below the base address', async () => {
  const b = new Backend();
  const fetch = (url: string, init?: RequestInit) => b.fetch(url.replace('/game/', '/'), init);
  const o = { fetch, players: memory(), seats: memory(), singleUrl: true };
  const place = await new Server('https://proxy/game/', o).enter();
  const urls = [place.url, await place.locate!(), (await place.renew!()).url];
  place.keep!('r1');
  urls.push((await new Server('https://proxy/game/', o).resume())!.url);
  assert.deepEqual([...new Set(urls)], ['wss://proxy/game/v1/play?route=proxy']);
});

test('on a portal, the own origin stands for the server that the page was packed for', async (t) => {
  const content: Record<string, string> = { server: 'https://play/', version: '3' };
  const querySelector = (selector: string) => ({ content: content[/overtime-(\w+)/.exec(selector)![1]!] });
  const page = { location: new URL('https://portal/html/1/index.html'), document: { querySelector } };
  Object.assign(globalThis, page);
  t.after(() => Object.keys(page).forEach((name) => Reflect.deleteProperty(globalThis, name)));
  const b = new Backend();
  const hosts = new Set<string>();
  const fetch = (url: string, init?: RequestInit) => (hosts.add(new URL(url).host), b.fetch(url, init));
  const server = await new Server('https://portal', { fetch }).useServedVersion();
  const place = await server.enter();
  assert.deepEqual([server.url, place.link, place.clientVersion], ['https://play/', 'https://play/?match=m1', 3]);
  assert.deepEqual([...hosts], ['play']);
  assert.equal(new Server('https://other').url, 'https://other/');
});
