// Signing in, and waiting in a queue.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Server } from './subject.js';

/** A browser whose server gives the answers of a script, and the requests that it has made. */
function browser(...answers: (object | number)[]) {
  const items: Record<string, string> = {};
  const players = {
    getItem: (k: string) => items[k] ?? null,
    setItem: (k: string, v: string) => void (items[k] = v),
    removeItem: (k: string) => void delete items[k],
  };
  const requests: string[] = [];
  const fetch = async (url: string, init: RequestInit = {}) => {
    const bearer = new Headers(init.headers).get('Authorization')?.slice(7) ?? '-';
    requests.push(`${init.method} ${url.slice('http://one/v1/'.length)} ${bearer}`);
    const a = answers.shift()!;
    if (typeof a !== 'number') return Response.json(a);
    const headers = { 'Content-Type': 'application/problem+json' };
    const problem = a === 401 ? '{"type":"unauthorized"}' : '{}';
    return new Response(a === 204 ? null : problem, { status: a, headers });
  };
  return { items, requests, page: () => new Server('http://one/', { players, fetch }) };
}

const guest = { player_id: 'g1', token: 'guest' };
const place = { match_id: 'm', url: 'ws://one/v1/play', token: 't' };
const account = { player_id: 'u1', name: 'Ada', token: 'account' };

test('an account is stored, renewed, and never silently replaced by a guest', async () => {
  const b = browser(guest, place, { ...account, kept: true }, { ...place, guest_token: 'renewed' }, 401);
  await b.page().quickplay();
  assert.deepEqual(await b.page().signIn('test', 'id'), { playerId: 'u1', stableId: 'u1', name: 'Ada', kept: true });
  assert.deepEqual(b.items, { 'overtime.account http://one/': '{"id":"u1","token":"account","name":"Ada","guest":"g1"}' });
  await b.page().createRoom();
  await assert.rejects(b.page().quickplay(), /sign in again/);
  assert.equal(b.page().account, undefined);
  const line = 'line=new&pending=true';
  const asked = ['POST signin guest', `POST rooms?${line} account`, `POST quickplay?${line} renewed`];
  assert.deepEqual(b.requests.slice(2), asked);
});

test('a guest who keeps their progress to themselves is back after signing out', async () => {
  const profile = { ...guest, name: '', account: false, scores: {}, ratings: {}, saves: { tag: 'AP8=' } };
  const b = browser(guest, place, { ...account, kept: false }, profile, 204);
  await b.page().quickplay();
  await b.page().signIn('test', 'id', { keepProgress: false });
  b.page().signOut();
  assert.deepEqual((await b.page().profile()).saves, { tag: Uint8Array.of(0, 255) });
  await b.page().deleteProfile();
  assert.deepEqual(b.requests.slice(2), ['POST signin -', 'GET me guest', 'DELETE me guest']);
  assert.deepEqual(b.items, {});
});

test('a seat follows its guest into the account, but does not go to the next account', async () => {
  const route = { url: place.url };
  const b = browser(guest, place, { ...account, kept: true }, route, { ...account, player_id: 'u2', kept: false });
  const page = b.page();
  (await page.quickplay()).keep?.('resume');
  await page.signIn('test', 'id');
  assert.equal((await page.resume())?.resume, 'resume');
  await b.page().signIn('test', 'id'); // in another tab
  assert.equal(await page.resume(), undefined);
});

test('a guest who is left out of a sign-in keeps their seat from the account', async () => {
  const page = browser(guest, place, { ...account, kept: false }).page();
  (await page.quickplay()).keep?.('resume');
  await page.signIn('test', 'id', { keepProgress: false });
  assert.equal(await page.resume(), undefined);
});

const waiting = { ticket_id: 't1', state: 'waiting', text: 'why', waited_s: 1 };

test('a queue outlasts a failing node', async () => {
  const b = browser(guest, waiting, 503, { ...waiting, state: 'assigned', place });
  assert.equal((await b.page().queue('ranked')).matchId, 'm');
});

test('aborting gives up the ticket, or the place in the party', async () => {
  for (const [answer, path] of [[waiting, 'queue/t1'], [{ state: 'gathering' }, 'parties/K7QM3X']] as const) {
    const b = browser(guest, answer, 204);
    const stop = new AbortController();
    const options = { party: 'K7QM3X', signal: stop.signal, onStatus: () => stop.abort() };
    await assert.rejects(b.page().queue('ranked', options), { name: 'AbortError' });
    assert.equal(b.requests.at(-1), `DELETE ${path} guest`);
  }
});

test('signing out leaves the queue, as the account', async () => {
  const b = browser({ ...account, kept: false }, waiting, 204);
  const page = b.page();
  await page.signIn('test', 'id');
  await assert.rejects(page.queue('ranked', { onStatus: () => page.signOut() }), { name: 'AbortError' });
  assert.deepEqual(b.requests.slice(1), ['POST queue?pending=true account', 'DELETE queue/t1 account']);
});

test('the stable id comes with a sign-in, the profile and a place, and is the id on an older server', async () => {
  for (const [sent, want] of [[{ stable_id: 'g1' }, 'g1'], [{}, 'u1']] as const) {
    const answer = { ...account, ...place, saves: {}, ...sent };
    const page = browser(answer, answer, answer, { url: place.url }).page();
    const got = [await page.signIn('test', 'id'), await page.profile(), await page.quickplay()] as const;
    got[2].keep!('resume');
    assert.deepEqual([...got, await page.resume()].map((x) => x?.stableId), [want, want, want, want]);
  }
});

const town = { game: 'town', matchName: 'harbor', rejoin: ['dungeon', 'town'] };
const seats = (...games: string[]) => ({ matches: games.map((game) => ({ match_id: game, game })) });
const seatIn = (match_id: string) => ({ ...place, match_id });

/** Enters the town in a new tab of a known guest, and returns the place's match with the paths that were asked. */
async function reopen(...answers: (object | number)[]): Promise<string> {
  const b = browser(guest, place, ...answers);
  await b.page().quickplay();
  const { matchId } = await b.page().enter(town);
  return `${matchId}: ${b.requests.slice(2).map((r) => r.split(' ')[1]).join(' ')}`;
}

test('rejoin leads to a held seat in one of its games, and else to the name', async () => {
  assert.equal(await reopen(seats('chess', 'dungeon'), seatIn('dungeon')), 'dungeon: me/matches join');
  assert.equal(await reopen(seats('chess'), seatIn('harbor')), 'harbor: me/matches enter?line=new&pending=true');
  assert.equal(await reopen(seats('town', 'dungeon'), 409, seatIn('town')), 'town: me/matches join join');
  const entered = await reopen(seats('dungeon'), 404, seatIn('harbor'));
  assert.equal(entered, 'harbor: me/matches join enter?line=new&pending=true');
  assert.equal((await browser(guest, place).page().enter(town)).matchName, 'harbor', 'a new guest has no seats');
});

test('rejoin prefers the stored seat only while the player has it', async () => {
  for (const [held, want] of [[['dungeon'], 'dungeon'], [['dungeon', 'town'], 'town'], [[], 'town']] as const) {
    const first = { ...seatIn('town'), player_id: 'g1' };
    const page = browser(guest, first, first, seats(...held), seatIn('dungeon')).page();
    (await page.enter(town)).keep!('resume', 'town');
    assert.equal((await page.enter(town)).matchId, want, `with seats in ${held}`);
  }
});

test('rejoin does not enter the name while the seat may exist', async () => {
  await assert.rejects(reopen(503), { status: 503 });
  await assert.rejects(reopen(seats('dungeon'), 503), { status: 503 });
  const got = await reopen({ ...seats(), partial: true }, seats('dungeon'), seatIn('dungeon'));
  assert.equal(got, 'dungeon: me/matches me/matches join');
});

test('the seat of a guest who keeps their progress is not the account\'s in a game with stable ids', async () => {
  for (const [game, want] of [['town', 'new'], ['inn', 'm']] as const) {
    const signedIn = { ...account, kept: false, guest_only: ['town'] };
    const page = browser(guest, place, signedIn, seatIn('new'), { url: place.url }).page();
    const enter = () => page.enter({ game, matchName: 'harbor' });
    (await enter()).keep!('resume', game);
    await page.signIn('test', 'id');
    assert.equal((await enter()).matchId, want);
    assert.equal((await page.resume())?.resume, want === 'm' ? 'resume' : undefined);
  }
});

test('a spectator is never seated by a reload or a renewed token', async () => {
  const watching = { ...place, player_id: 'g1', spectator: true };
  const b = browser(guest, watching, watching, watching);
  const page = b.page();
  (await page.watch({ code: 'K7QM3X' })).keep!('resume');
  await (await page.enter()).renew!();
  assert.deepEqual(b.requests.slice(1), Array(3).fill('POST watch guest'));
});
