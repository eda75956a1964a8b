// A player's options, quickplay by settings, and the room list.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Place, RoomPage } from '../src/index.js';
import { quickplay, Server } from './subject.js';

interface Options {
  color: number;
  password?: string;
}

const options: Options = { color: 3, password: 'sesame' };

const problem = (status: number, type: string, headers = {}) =>
  new Response(JSON.stringify({ type: `urn:overtime:problem:${type}`, detail: type }), {
    status, headers: { 'Content-Type': 'application/problem+json', ...headers },
  });

/** A tab, and a server whose quickplay gives a new match each time. */
class Tab {
  readonly stored = new Map<string, string>();
  readonly asked: { path: string; url: URL; body: Record<string, unknown>; bearer: string | null }[] = [];
  /** Given to the next requests, before the usual answers. */
  readonly answers: (Response | undefined)[] = [];
  seats: { match_id: string; game: string }[] = [];
  rooms: object[] = [];
  private matches = 0;

  /** The Server of a page that loads. */
  page() {
    const store = {
      getItem: (key: string) => this.stored.get(key) ?? null,
      setItem: (key: string, value: string) => void this.stored.set(key, value),
      removeItem: (key: string) => void this.stored.delete(key),
    };
    return new Server('http://one/', { players: store, seats: store, fetch: this.fetch });
  }

  /** Returns the paths and the options of the requests for a place since the last call. */
  sent(): [string, unknown][] {
    return this.asked.splice(0).filter(({ path }) => path !== 'route').map(({ path, body }) => [path, body['options']]);
  }

  readonly fetch = async (address: string | URL | Request, init: RequestInit = {}) => {
    const url = new URL(address as string);
    const path = url.pathname.replace('/v1/', '');
    if (path === 'guest') return Response.json({ player_id: 'g', token: 'guest' });
    if (path === 'signin') return Response.json({ player_id: 'u', token: 'account', name: 'Ada' });
    if (path === 'me/matches') return Response.json({ matches: this.seats });
    const body = JSON.parse((init.body ?? '{}') as string) as Record<string, unknown>;
    this.asked.push({ path, url, body, bearer: new Headers(init.headers).get('Authorization') });
    const given = this.answers.shift();
    if (given) return given;
    if (init.method === 'GET' && path === 'rooms') return Response.json({ rooms: this.rooms });
    const id = path === 'route' ? '' : (body['match_id'] ?? `m${++this.matches}`);
    const place = { match_id: id, url: 'ws://one/v1/play', token: path, player_id: 'g', spectator: path === 'watch' };
    return Response.json(path === 'queue' ? { ticket_id: 't', state: 'assigned', place, role: 'tank' } : place);
  };
}

const welcomed = (place: Place) => (place.keep!('resume', 'tag'), place);

test('every way in brings the options, also for another token, and keeps them out of storage and URLs', async () => {
  type Brought = { options: object };
  const ways: [string, (server: InstanceType<typeof Server>, o: Brought) => Promise<Place | undefined>][] = [
    ['quickplay', (server, o) => server.quickplay(o)],
    ['quickplay', (server, o) => server.enter(o)],
    ['enter', (server, o) => server.enter({ ...o, matchName: 'harbor' })],
    ['join', (server, o) => server.join({ ...o, code: 'K7QM3X' })],
    ['join', (server, o) => server.joinLink('http://one/?match=friend', o)],
    ['watch', (server, o) => server.watch({ ...o, match: 'friend' })],
    ['rooms', (server, o) => server.createRoom(o)],
  ];
  for (const [path, ask] of ways) {
    const tab = new Tab();
    const place = welcomed((await ask(tab.page(), { options }))!);
    await place.renew!();
    assert.doesNotMatch(JSON.stringify([[...tab.stored], tab.asked.map(({ url }) => url), place]), /sesame/, path);
    assert.deepEqual(tab.sent(), [[path, options], [path === 'watch' ? path : 'join', options]]);

    const plain = new Tab();
    await ask(plain.page(), { options: { password: undefined } });
    assert.deepEqual(plain.sent(), [[path, undefined]]);
  }
});

test('after a reload, the options of the call go to the seat, but not to where a transfer has led', async () => {
  const tab = new Tab();
  const first = welcomed(await tab.page().enter());
  tab.sent();
  await (await tab.page().enter({ options })).renew!();
  await (await tab.page().resume({ options }))!.renew!();
  assert.deepEqual(tab.sent(), [['join', options], ['join', options], ['join', options]]);

  const to = { matchId: 'floor', game: 'dungeon', url: 'ws://one/v1/play', token: 't' };
  await (await tab.page().enter({ options })).follow!(to).renew!();
  first.follow!(to);
  await (await tab.page().enter({ options })).renew!();
  assert.deepEqual(tab.sent().slice(1), [['join', undefined], ['join', undefined], ['join', undefined]]);
});

test('a seat to rejoin gets the options only in the game that they are for', async () => {
  for (const game of ['town', 'dungeon']) {
    const tab = new Tab();
    await tab.page().quickplay();
    tab.sent();
    tab.seats = [{ match_id: 'held', game }];
    await tab.page().enter({ game: 'town', rejoin: [game], options });
    assert.deepEqual(tab.sent(), [['join', game === 'town' ? options : undefined]]);
  }
});

test('calls at the same time with different options are not merged', async () => {
  const tab = new Tab();
  const server = tab.page();
  await Promise.all([1, 2].map((color) => server.quickplay({ options: { color } })));
  assert.deepEqual(tab.sent(), [['quickplay', { color: 1 }], ['quickplay', { color: 2 }]]);
});

test('a player who waits in line brings options and settings with each request', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const tab = new Tab();
  tab.answers.push(Response.json({ line: { token: 'line', position: 1, text: '' } }, { status: 202 }));
  const place = tab.page().quickplay({ options, settings: { mode: 'ctf' }, onStatus() {} });
  await pass(t, 1000);
  await place;
  const body = { options, settings: { mode: 'ctf' }, can_measure: true };
  assert.deepEqual(tab.asked.map((request) => request.body), [body, body]);
});

test('a ticket has no options: they follow by join, through a failure', async () => {
  const tab = new Tab();
  assert.equal((await tab.page().queue('duel', { options: {} })).token, 'queue');
  assert.deepEqual(tab.sent(), [['queue', undefined]]);

  tab.answers.push(undefined, problem(503, 'unreachable', { 'Retry-After': '0.001' }));
  const place = await tab.page().queue('duel', { options });
  assert.deepEqual([place.matchId, place.token, place.role], ['m2', 'queue', 'tank']);
  await place.renew!();
  assert.deepEqual(tab.sent(), [['queue', undefined], ['join', options], ['join', options], ['join', options]]);

  tab.answers.push(undefined, problem(400, 'invalid'));
  await assert.rejects(tab.page().queue('duel', { options }), { type: 'invalid' });
});

test('enter returns to a seat from quickplay only with the same settings, and to any other seat', async () => {
  const tab = new Tab();
  const enter = async (settings?: object) => welcomed(await tab.page().enter({ settings })).matchId;
  const wishes = [undefined, {}, { mode: 'ctf' }, { mode: 'ctf' }, { mode: 'koth' }, undefined];
  const found = [];
  for (const settings of wishes) found.push(await enter(settings));
  assert.deepEqual(found, ['m1', 'm1', 'm2', 'm2', 'm3', 'm4']);
  const sent = tab.asked.filter(({ path }) => path === 'quickplay').map(({ body }) => body['settings']);
  assert.deepEqual(sent, [undefined, { mode: 'ctf' }, { mode: 'koth' }, undefined]);

  welcomed(await tab.page().quickplay({ settings: { mode: 'ctf' } }));
  assert.doesNotMatch(JSON.stringify([...tab.stored]), /ctf/);
  assert.equal(await enter({ mode: 'ctf' }), 'm5');
  welcomed(await tab.page().createRoom({ settings: { mode: 'koth' } }));
  assert.deepEqual([await enter(), await enter({ mode: 'ctf' })], ['m6', 'm6']);
});

test('the function quickplay takes options and settings', async (t) => {
  const tab = new Tab();
  t.mock.method(globalThis, 'fetch', tab.fetch);
  await quickplay('http://one/', { options, settings: { mode: 'ctf' } });
  await quickplay('http://one/', { options: {}, settings: {} });
  assert.deepEqual(tab.asked.map(({ body }) => body), [{ options, settings: { mode: 'ctf' } }, {}]);
});

interface Listing {
  phase: 'lobby' | 'play';
  seed: bigint;
}

test('the room list is filtered by JSON in its query, and is typed', async () => {
  const tab = new Tab();
  tab.rooms = [{ code: 'A', listing: { phase: 'lobby' } }];
  const settings = { map: 'a&b' };
  const page = await tab.page().rooms<Listing>({ listing: { phase: 'lobby', seed: 2n ** 60n }, settings });
  assert.equal(page.rooms[0]?.listing?.phase satisfies Listing['phase'] | undefined, 'lobby');
  await tab.page().rooms({ listing: {}, settings: { map: undefined } });
  // @ts-expect-error: the listing has no such phase
  await tab.page().rooms<Listing>({ listing: { phase: 'over' } });
  assert.deepEqual(tab.asked.slice(0, 2).map(({ url }) => Object.fromEntries(url.searchParams)), [
    { listing: '{"phase":"lobby","seed":1152921504606846976}', settings: '{"map":"a&b"}' }, {},
  ]);
});

/** Lets mocked time pass, and the requests in it finish. */
async function pass(t: TestContext, ms: number): Promise<void> {
  for (let left = ms; ; left -= 100) {
    for (let i = 0; i < 5; i++) await turn();
    if (left <= 0) return;
    t.mock.timers.tick(100);
  }
}

function follow(t: TestContext, tab: Tab, o: Parameters<InstanceType<typeof Server>['followRooms']>[0] = {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const sizes: number[] = [];
  const stop = tab.page().followRooms(o, (page: RoomPage) => sizes.push(page.rooms.length));
  t.after(stop);
  return { sizes, stop };
}

test('following reports each change within 2 s of the server, only once, and until it is stopped', async (t) => {
  const tab = new Tab();
  await tab.page().quickplay();
  tab.sent();
  const { sizes, stop } = follow(t, tab, { listing: { phase: 'lobby' } });
  await pass(t, 6000);
  assert.deepEqual([sizes, tab.asked.length], [[0], 5]);
  tab.rooms = [{ code: 'A' }];
  await pass(t, 1500);
  assert.deepEqual(sizes, [0, 1]);
  assert.ok(tab.asked.every(({ url, bearer }) => url.searchParams.has('listing') && !bearer), 'without a token');
  stop();
  tab.sent();
  await pass(t, 3000);
  assert.deepEqual(tab.asked, []);
});

test('following uses the token of an account, for a server without guests', async (t) => {
  const tab = new Tab();
  await tab.page().signIn('test', 'id');
  follow(t, tab);
  await pass(t, 0);
  assert.deepEqual(tab.asked.map(({ bearer }) => bearer), ['Bearer account']);
});

test('following goes on after failures, and waits for as long as the server says', async (t) => {
  const tab = new Tab();
  const errors: string[] = [];
  tab.answers.push(undefined, problem(429, 'rate-limited', { 'Retry-After': '10' }), problem(400, 'invalid'));
  const { sizes } = follow(t, tab, { onError: (error) => errors.push(error.type) });
  await pass(t, 11_400);
  assert.deepEqual([sizes, errors], [[0], ['rate-limited']]);
  await pass(t, 3000);
  assert.deepEqual([sizes, errors], [[0, 0], ['rate-limited', 'invalid']]);
});

test('following rests in a hidden tab, and ends with its signal', async (t) => {
  const page = Object.assign(new EventTarget(), { hidden: true, querySelector: () => null });
  Object.assign(globalThis, { document: page });
  t.after(() => Reflect.deleteProperty(globalThis, 'document'));
  const show = (hidden: boolean) => Object.assign(page, { hidden }).dispatchEvent(new Event('visibilitychange'));
  const [tab, over] = [new Tab(), new AbortController()];
  follow(t, tab, { signal: over.signal });
  const requests = async (ms: number) => (await pass(t, ms), tab.asked.length);
  assert.equal(await requests(3000), 0);
  show(false);
  assert.equal(await requests(0), 1);
  show(true);
  assert.equal(await requests(3000), 1);
  over.abort();
  show(false);
  assert.equal(await requests(3000), 1);
});
