import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import tavern, { gossip, helpdesk } from './game.ts';
import { fetchRumor, filePetition } from './server.ts';

test('the tavern hears a rumor, and files a petition', () => {
  const sim = simulate(tavern);
  sim.fake(gossip, (name) => `${name} has seen a dragon`);
  sim.fake(helpdesk, () => 4711);
  const ada = sim.join({ name: 'Ada' });
  assert.equal(sim.call(ada, 'petition', 'I am stuck'), 4711);
  assert.equal(sim.state.rumor, 'Ada has seen a dragon');
});

const call = { key: 'k1', signal: new AbortController().signal };
const run = (served: object, request: unknown) =>
  (served as { run(request: unknown, c: typeof call): Promise<unknown> }).run(request, call);

test('the rumor comes from the backend', async (t) => {
  t.mock.method(globalThis, 'fetch', async (url: string) => new Response(url.split('=')[1]));
  assert.equal(await run(fetchRumor, 'Ada L'), 'Ada%20L');
});

test('a petition is repeated with its key', async (t) => {
  const keys: unknown[] = [];
  t.mock.method(globalThis, 'fetch', async (_: string, request: RequestInit) => {
    keys.push(new Headers(request.headers).get('Idempotency-Key'));
    return keys.length === 1 ? new Response(null, { status: 503 }) : Response.json(4711);
  });
  assert.deepEqual([await run(filePetition, { player: 'ada', text: 'help' }), keys], [4711, ['k1', 'k1']]);
});
