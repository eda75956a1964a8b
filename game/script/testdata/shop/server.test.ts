import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { cluster, Refused, routes } from 'overtime/test';
import smithy from './game.ts';
import server from './server.ts';

process.env.PAYMENT_SECRET = 'sesame';

test('a payment counts once, and buys a sword', async () => {
  const c = cluster(smithy);
  const web = routes(server, c);
  const { sim, player } = c.enter(smithy, { id: 'ada' });
  const body = JSON.stringify({ id: '1', player: 'ada', gems: 50 });
  const headers = { 'X-Signature': createHmac('sha256', 'sesame').update(body).digest('hex') };
  await web.fetch('/payments', { method: 'POST', headers, body });
  await web.fetch('/payments', { method: 'POST', headers, body }); // the provider repeats it
  c.step(5);
  sim.call(player, 'buy');
  assert.deepEqual(sim.saved(player), { gems: 20, swords: 1 });
  assert.throws(() => sim.call(player, 'buy'), new Refused('a sword costs 30 gems'));
});

test('a payment without the signature is refused', async () => {
  const response = await routes(server, cluster(smithy)).fetch('/payments', { method: 'POST', body: '{}' });
  assert.equal(response.status, 400);
});

test('nobody can pay while the secret is empty', async (t) => {
  process.env.PAYMENT_SECRET = '';
  t.after(() => (process.env.PAYMENT_SECRET = 'sesame'));
  const headers = { 'X-Signature': createHmac('sha256', '').update('{}').digest('hex') };
  const web = routes(server, cluster(smithy));
  await assert.rejects(web.fetch('/payments', { method: 'POST', headers, body: '{}' }), /PAYMENT_SECRET is not set/);
});
