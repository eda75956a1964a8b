import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { node, server as declare } from 'overtime/server';
import { cluster, routes } from 'overtime/test';
import inn, { gold, News } from './game.ts';
import server from './server.ts';

test('a potion costs 30 gold', async () => {
  const c = cluster(inn);
  const web = routes(server, c);
  c.setSaved(inn, 'ada', { gold: 40 });
  const buy = () => web.fetch('/shop/potion', { method: 'POST', as: 'ada' });
  assert.deepEqual(await (await buy()).json(), { gold: 10, potions: 1 });
  assert.equal((await buy()).status, 403);
});

test('a payment arrives once, while the save is in a match', async () => {
  process.env.PAYMENT_SECRET = 'sesame';
  const c = cluster(inn);
  const web = routes(server, c);
  c.enter(inn, { id: 'ada' }, { name: 'town' });
  const body = JSON.stringify({ id: '1', player: 'ada', gold: 50 });
  const headers = { 'X-Signature': createHmac('sha256', 'sesame').update(body).digest('hex') };
  for (const _ of [1, 2]) assert.equal((await web.fetch('/payments', { method: 'POST', headers, body })).status, 204);
  c.step(5);
  assert.deepEqual(await (await web.fetch('/hero', { as: 'ada' })).json(), { gold: 50, potions: 0 });
  assert.equal((await web.fetch('/shop/potion', { method: 'POST', as: 'ada' })).status, 409);
  await assert.rejects(node.give(gold, 'ada', 7, 'payment-1'), { kind: 'refused', code: 'key-reused' });
});

test('a route publishes to all worlds', async () => {
  const c = cluster(inn);
  const web = routes(server, c);
  const inns = ['town', 'cellar'].map((name) => c.enter(inn, { id: name }, { name }).sim);
  c.step();
  assert.equal((await web.fetch('/bell', { method: 'POST', as: { id: 'ada', name: 'Ada' } })).status, 204);
  c.step();
  assert.deepEqual(inns.map((sim) => sim.state.news), ['Ada has rung the bell', 'Ada has rung the bell']);
  await assert.rejects(node.publish(News.of('k'.repeat(257)), ''), { kind: 'refused', code: 'invalid' });
});

test('routes create matches, and call into them', async () => {
  const c = cluster(inn);
  const web = routes(server, c);
  assert.equal((await web.fetch('/hero')).status, 401);
  assert.deepEqual(await (await web.fetch('/guestbook')).json(), []);
  const place = (await (await web.fetch('/rooms', { method: 'POST', as: 'ada' })).json()) as { match_id: string };
  assert.equal(c.enter(inn, { id: 'ada' }, { name: 'town' }).sim, c.matches[Number(place.match_id)]);
  c.step();
  assert.deepEqual(await (await web.fetch('/guestbook')).json(), ['ada']);
});

test('routes see who is online', async () => {
  const c = cluster(inn);
  const web = routes(server, c);
  c.enter(inn, { id: 'cy' }, { name: 'town' });
  c.enter(inn, { id: 'ada', name: 'Ada' }, { name: 'cellar' });
  const away = c.enter(inn, { id: 'bob' }, { name: 'town' });
  c.step();
  away.sim.drop(away.player);
  c.step();
  assert.equal(await (await web.fetch('/players/cy')).text(), 'in town');
  assert.equal(await (await web.fetch('/players/bob')).text(), 'offline');
  const ada = { id: 'ada', name: 'Ada', matches: [{ id: '1', game: 'inn', name: 'cellar' }] };
  assert.deepEqual(await node.online({ limit: 1 }), { players: [ada], next: 'ada', partial: false });
  const rest = await node.online({ limit: 1, after: 'ada' });
  assert.deepEqual([rest.players.map((p) => p.id), rest.next], [['cy'], undefined]);
  await assert.rejects(node.online({ game: 'in' }), { code: 'unknown-game' });
  await assert.rejects(node.online({ limit: 1001 }), { code: 'invalid' });
});

test('a stream lasts until its client leaves', async () => {
  let left = false;
  const echo = declare({
    handler(request) {
      request.signal.onabort = () => (left = true);
      return new Response(request.body);
    },
  });
  const body = new ReadableStream({ start: (controller) => controller.enqueue(Buffer.from('hello')) });
  const reader = (await routes(echo, cluster(inn)).fetch('/', { method: 'POST', body })).body!.getReader();
  assert.deepEqual([String((await reader.read()).value), left], ['hello', false]);
  await reader.cancel();
  assert.ok(left);
});
