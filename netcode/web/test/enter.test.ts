// Where enter leads, and how guests and seats are stored.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import type { Store } from '../src/client/keep.js';
import { bye } from './frames.js';
import { repo } from './repo.js';
import { Rig } from './rig.js';
import { invitation, Server } from './subject.js';

function memory(items: Record<string, string> = {}): Store {
  return { getItem: (k) => items[k] ?? null, setItem: (k, v) => void (items[k] = v), removeItem: (k) => void delete items[k] };
}

function at(t: TestContext, href: string): void {
  Object.defineProperty(globalThis, 'location', { configurable: true, value: new URL(href) });
  t.after(() => Reflect.deleteProperty(globalThis, 'location'));
}

/** A tab, and a server whose quickplay gives a new match each time. */
class Tab {
  guests = 0;
  matches = 0;
  bearers: string[] = [];
  /** Problem types by match or by guest token. */
  refuses: Record<string, string> = {};
  renews = false;
  /** The matches that list the player. */
  seated: string[] = [];
  /** The game has Def.Renames, and tokens have the name. */
  renames = false;
  /** Answers that are held back until a promise resolves, by match. */
  delays: Record<string, Promise<void>> = {};
  /** Where transfers that the player has not followed lead, by match. */
  onward: Record<string, string> = {};

  constructor(readonly players = memory(), readonly seats = memory()) {}

  /** The Server of a page that loads. */
  page() {
    return new Server('http://one/', { players: this.players, seats: this.seats, fetch: this.fetch });
  }

  /** Enters and is welcomed. */
  async sit(game = 'tag'): Promise<string> {
    const place = await this.page().enter({ game });
    place.keep!('resume', game);
    return place.matchId;
  }

  private readonly fetch = async (url: string, init: RequestInit = {}) => {
    await new Promise((done) => setImmediate(done));
    const { pathname } = new URL(url);
    if (pathname === '/v1/route') return Response.json({ url: 'ws://two/v1/play' });
    if (pathname === '/v1/me/matches') return Response.json({ matches: this.seated.map((id) => ({ match_id: id })) });
    if (pathname === '/v1/guest') return Response.json({ player_id: `g${++this.guests}`, token: `guest${this.guests}` });
    const bearer = new Headers(init.headers).get('Authorization')!.slice(7);
    this.bearers.push(bearer);
    const body = JSON.parse(init.body as string);
    const asked = pathname === '/v1/enter' ? `${body.game}/${body.match_name}` : body.match_id;
    await this.delays[asked];
    const type = this.refuses[bearer] ?? this.refuses[asked] ?? (body.existing && 'not-found');
    const headers = { 'Content-Type': 'application/problem+json' };
    const problem = JSON.stringify({ type: `urn:overtime:problem:${type}`, detail: type });
    const status = { unauthorized: 401, 'not-found': 404, unreachable: 503 }[type as string] ?? 409;
    if (type === 'offline') throw new TypeError('fetch failed');
    if (type) return new Response(problem, { status, headers });
    const id = this.onward[asked] ?? asked ?? `m${++this.matches}`;
    const token = this.renames ? { token: `player ${body.name}`, renames: true } : { token: 'player' };
    const place = { match_id: id, url: 'ws://two/v1/play', ...token };
    return Response.json({ ...place, player_id: `g${bearer[5]}`, guest_token: this.renews ? `${bearer}+` : undefined });
  };
}

test('what the page asks for beats what the tab remembers', async (t) => {
  const tab = new Tab();
  assert.deepEqual([await tab.sit(), await tab.sit(), await tab.sit('cards')], ['m1', 'm1', 'm2']);
  at(t, 'http://one/?match=friend');
  assert.equal(await tab.sit(), 'friend');
  assert.equal((await tab.page().enter()).resume, 'resume', 'a reload with the link resumes');
  at(t, 'http://one/?match=old');
  tab.refuses['old'] = 'match-over';
  assert.equal(await tab.sit(), 'friend');
  tab.refuses['old'] = 'match-full';
  await assert.rejects(tab.sit(), { type: 'match-full' });
});

test('a new visitor has no matches, and asking makes no guest', async () => {
  const tab = new Tab();
  assert.deepEqual([await tab.page().matches(), tab.guests], [[], 0]);
  tab.seated = [await tab.sit()];
  assert.deepEqual(await tab.page().matches(), [{ match: 'm1' }]);
});

test('a client that gives up leaves the way back to its seat', async (t) => {
  const tab = new Tab();
  const r = new Rig(t, { ...(await tab.page().enter()), giveUpMs: -1 }).join({ resume: 'again' });
  assert.throws(() => r.client.reconnect(), /canReconnect/);
  r.socket.lose();
  assert.deepEqual([r.client.phase, r.client.status.canReconnect], ['ended', true]);
  t.mock.timers.reset();
  assert.equal((await tab.page().resume())?.resume, 'again');

  const next = r.client.reconnect();
  t.after(() => next.close());
  await new Promise((done) => setImmediate(done));
  r.join({ resume: 'newer' });
  assert.deepEqual([r.sockets.length, r.socket.hello()!.resume(), next.phase], [2, 'again', 'playing']);
  assert.equal((await tab.page().resume())?.resume, 'newer');
});

for (const type of ['match-over', 'match-locked', 'player-removed']) {
  test(`enter skips a remembered or linked match that answers ${type}`, async (t) => {
    const tab = new Tab();
    tab.refuses[await tab.sit()] = type;
    assert.equal(await tab.sit(), 'm2');
    tab.refuses['m2'] = type;
    at(t, 'http://one/?match=m2');
    assert.equal(await tab.sit(), 'm3');
  });
}

for (const type of ['not-found', 'match-over', 'match-locked', 'player-removed']) {
  test(`enter says why it has skipped an invitation that answers ${type}`, async (t) => {
    const tab = new Tab();
    tab.refuses['room'] = type;
    at(t, 'http://one/?match=room');
    for (const resume of ['', 'resume']) { // into quickplay, and then back to that seat
      const place = await tab.page().enter();
      assert.deepEqual([place.matchId, place.resume], ['m1', resume]);
      assert.deepEqual([place.fallback?.matchId, place.fallback?.type], ['room', type]);
      assert.match(place.fallback!.text, /invited/);
      place.keep!('resume', 'tag');
    }
    assert.equal(await tab.page().joinLink(), undefined);
    await assert.rejects(tab.page().join({ match: invitation()! }), { type });
  });
}

test('a place has no fallback without an invitation, or with one that works', async (t) => {
  const tab = new Tab();
  tab.refuses[await tab.sit()] = 'match-over';
  assert.equal('fallback' in (await tab.page().enter()), false);
  at(t, 'http://one/?match=room');
  assert.equal('fallback' in (await tab.page().enter()), false);
});

test('invitation reads an address', (t) => {
  assert.equal(invitation(), undefined);
  at(t, 'http://one/?lang=de&match=a%20b#top');
  assert.equal(invitation(), 'a b');
  const others = ['http://one/', 'http://one/?match=', 'http://one/?rematch=a', 'http://one/#/lobby?match=b'];
  assert.deepEqual(others.map((href) => invitation(href)), [undefined, undefined, undefined, 'b']);
});

test('a new name resumes the seat, and replaces the token that has the old one', async () => {
  const tab = new Tab();
  const enter = async (name?: string) => {
    const place = await tab.page().enter(name ? { name } : {});
    place.keep!('resume', 'tag');
    return [place.token, place.resume, place.nameRefused];
  };
  tab.renames = true;
  await enter('Ada');
  assert.deepEqual(await enter('Bo'), ['player Bo', 'resume', undefined]);
  assert.deepEqual(await enter(), ['player Bo', 'resume', undefined]);
  tab.refuses['m1'] = 'refused';
  tab.seated = ['m1'];
  assert.deepEqual(await enter('Rude'), ['player Bo', 'resume', 'refused']);
  assert.deepEqual(await enter('Bo'), ['player Bo', 'resume', undefined], 'OnAuth may refuse every join by id');
  for (const type of ['banned', 'unreachable', 'unauthorized', 'offline']) {
    tab.refuses['m1'] = type;
    const [token, resume, reason] = await enter('Cy');
    assert.deepEqual([token, resume, !!reason], ['player Bo', 'resume', true], type);
    assert.deepEqual(await enter('Bo'), ['player Bo', 'resume', undefined], type);
  }
});

test('a name leads to its match, and a reload to the seat there', async (t) => {
  const tab = new Tab();
  await tab.sit('town');
  at(t, 'http://one/?match=friend');
  const enter = (matchName: string) => tab.page().enter({ game: 'town', matchName });
  const east = await enter('east');
  east.keep!('resume', 'town');
  assert.deepEqual([east.matchId, east.resume, (await enter('east')).resume], ['town/east', '', 'resume']);
  assert.equal((await enter('west')).matchId, 'town/west');
});

test('the server may answer with the match that the player was transferred to', async () => {
  const tab = new Tab();
  const enter = () => tab.page().enter({ game: 'town', matchName: 'east' });
  const east = await enter();
  tab.onward = { 'town/east': 'floor' };
  await assert.rejects(east.renew!(), /moved/);
  const floor = await enter();
  assert.deepEqual([floor.matchId, floor.resume], ['floor', '']);
  floor.keep!('there', 'dungeon');
  tab.onward = {};
  assert.equal((await enter()).resume, 'there');
});

test('after a transfer, a reload leads to the new match', async (t) => {
  for (const [href, asked] of [['', {}], ['', { matchName: 'east' }], ['?match=friend', {}]] as const) {
    at(t, `http://one/${href}`);
    const tab = new Tab();
    const enter = (game = 'town') => tab.page().enter({ game, ...asked });
    const first = await enter();
    first.keep!('resume', 'town');
    const to = (matchId: string) => ({ matchId, game: 'dungeon', url: 'ws://one/v1/play', token: `for ${matchId}` });
    const floor = first.follow!(to('floor1'));
    const during = await enter();
    assert.deepEqual([during.matchId, during.token, during.resume], ['floor1', 'for floor1', '']);
    floor.follow!(to('floor2')).keep!('deeper', 'dungeon');
    first.keep!('');
    const after = await enter();
    assert.deepEqual([after.matchId, after.resume], ['floor2', 'deeper']);
    if (!href) assert.notEqual((await enter('cards')).matchId, 'floor2');
  }
});

test('a match that is locked after the place was given ends the client', async (t) => {
  const r = new Rig(t, await new Tab().page().enter());
  r.socket.open();
  r.socket.lose(4013, 'the match takes nobody new');
  assert.deepEqual([r.client.phase, r.client.status.next], ['ended', 'join']);
});

test('calls at the same time give one guest and one seat, also if the first is aborted', async () => {
  const tab = new Tab();
  const effect = new AbortController();
  const first = assert.rejects(tab.page().enter({ signal: effect.signal }), { name: 'AbortError' });
  const others = Promise.all([tab.page().enter(), tab.page().enter(), tab.page().join({ match: 'x' })]);
  await new Promise((done) => setImmediate(done));
  effect.abort();
  await first;
  assert.deepEqual((await others).map((p) => p.matchId), ['m1', 'm1', 'x']);
  assert.deepEqual([tab.guests, tab.matches], [1, 1]);
});

test('a client that ends does not forget the seat of a newer one', async (t) => {
  const tab = new Tab();
  const old = await tab.page().enter();
  const r = new Rig(t, await tab.page().enter()).join();
  r.socket.lose(4005, 'replaced by a newer connection');
  old.keep!('');
  assert.equal((await tab.page().resume())?.matchId, 'm2');
});

test('a reloaded tab takes its seat back from another tab, but a client that has played does not', (t) => {
  const r = new Rig(t, { token: 'player', resume: 'stale' });
  r.socket.open();
  r.socket.lose(4005);
  r.join();
  assert.deepEqual([r.client.phase, r.socket.hello()!.token()], ['playing', 'player']);
  for (let i = 0; r.client.phase !== 'ended' && i < 5; i++) {
    r.socket.lose(i === 0 ? 1006 : 4005);
    r.pass(100);
    if (r.client.status.code !== 4005) r.socket.open();
  }
  assert.deepEqual([r.client.status.code, r.socket.hello()!.resume()], [4005, 'r1']);
});

test('a renewed guest token is stored, and an expired one is replaced once', async () => {
  const tab = new Tab();
  tab.renews = true;
  for (let i = 0; i < 3; i++) await tab.sit();
  assert.deepEqual(tab.bearers.splice(0), ['guest1', 'guest1+', 'guest1++']);
  tab.refuses['guest1+++'] = 'unauthorized';
  await Promise.all([tab.page().quickplay(), tab.page().join({ match: 'x' })]);
  assert.deepEqual([tab.guests, tab.bearers.slice(2)], [2, ['guest2', 'guest2']]);
});

test('with storage that is full, broken or corrupt the page keeps one guest', async () => {
  const refuse = () => assert.fail('QuotaExceededError');
  const corrupt = ['{', 'null', '{"token":1}'].map((text) => memory({ 'overtime.player http://one/': text }));
  for (const store of [{ ...memory(), setItem: refuse }, { getItem: refuse, setItem: refuse, removeItem: refuse }, ...corrupt]) {
    const tab = new Tab(store, store);
    assert.deepEqual([await tab.sit(), await tab.sit(), tab.guests], ['m1', 'm1', 1]);
  }
});

test("an invite link keeps the page's parameters and fragment", async (t) => {
  at(t, 'http://one/play?debug&match=old&lang=a%20b#/lobby?x=1');
  const place = await new Tab().page().quickplay();
  assert.equal(place.link, 'http://one/play?debug&lang=a%20b&match=m1#/lobby?x=1');
});

test('the guest and the seat that version 0.2 stored are read', async (t) => {
  const stored = JSON.parse(readFileSync(repo('netcode/web/test/testdata/storage-7fcfe58.json'), 'utf8'));
  t.mock.method(Date, 'now', () => JSON.parse(stored.sessionStorage['overtime.seat http://one/']).at + 1000);
  const tab = new Tab(memory(stored.localStorage), memory(stored.sessionStorage));
  const place = await tab.page().enter({ game: 'tag' });
  assert.deepEqual([place.matchId, place.token, place.resume], ['m7', 'player7', 'resume7']);
  await tab.page().quickplay();
  assert.deepEqual([tab.guests, tab.bearers], [0, ['guest7']]);
});

test('places come in the order of the calls, whatever fails or is aborted in between', async () => {
  const tab = new Tab();
  const page = tab.page();
  const aborted = new AbortController();
  let answer!: () => void;
  tab.delays['town/a'] = new Promise((done) => (answer = done));
  tab.refuses['c'] = 'match-full';
  const got: string[] = [];
  const calls = [
    page.enter({ game: 'town', matchName: 'a' }),
    page.enter({ game: 'town', matchName: 'b', signal: aborted.signal }),
    page.join({ match: 'c' }),
    page.quickplay(),
  ].map((call) => call.then((p) => got.push(p.matchId), (err: Error) => got.push(err.name)));
  for (let i = 0; i < 20; i++) await new Promise((done) => setImmediate(done));
  aborted.abort();
  await calls[1];
  answer();
  await Promise.all(calls);
  assert.deepEqual(got, ['AbortError', 'town/a', 'ServerError', 'm1']);
});

test('a refusal by a door, or of a name that does not exist, leaves the seat alone', async () => {
  const tab = new Tab();
  const enter = (matchName: string, existing = false) => tab.page().enter({ game: 'town', matchName, existing });
  (await enter('east')).keep!('resume', 'town');
  tab.refuses['town/west'] = 'refused';
  await assert.rejects(enter('west'), { type: 'refused', message: 'refused' });
  await assert.rejects(enter('wets', true), { type: 'not-found' });
  assert.equal((await enter('east')).resume, 'resume');
});

test('a remembered seat behind a door that is closed now does not keep the player from their name', async () => {
  const tab = new Tab();
  const enter = () => tab.page().enter({ game: 'farm', matchName: 'mine' });
  (await enter()).follow!({ matchId: 'theirs', game: 'farm', url: 'ws://one/v1/play', token: 't' });
  tab.refuses['theirs'] = 'refused';
  assert.equal((await enter()).matchId, 'farm/mine');
});

test('a name means its match while a client of the page plays where a transfer has led', async (t) => {
  const tab = new Tab();
  const enter = () => tab.page().enter({ game: 'farm', matchName: 'mine' });
  const r = new Rig(t, await enter()).join({ match: 'farm/mine', resume: 'home' });
  r.socket.say(bye(4014, '', 'market', 'market', 'for market'));
  r.socket.lose(4014);
  assert.equal((await enter()).matchId, 'farm/mine', 'on the way');
  r.join({ match: 'market', resume: 'stall' });
  assert.equal((await enter()).matchId, 'farm/mine');
  r.client.close(); // as when a component of React is unmounted
  const back = await enter();
  assert.deepEqual([back.matchId, back.resume], ['market', 'stall']);
});
