// Ready checks, roles, choices and ratings.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { QueueOptions, QueueStatus } from '../src/index.js';
import { Server } from './subject.js';

/** A server whose requests stay open until the test answers them. */
function scripted() {
  const open = new Map<string, (r: Response) => unknown>();
  const stored = new Map([['overtime.player http://one/', '{"id":"g","token":"guest"}']]);
  const players = {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => void stored.set(key, value),
    removeItem: (key: string) => void stored.delete(key),
  };
  const fetch = (url: string, init: RequestInit = {}) =>
    new Promise<Response>((resolve, reject) => {
      init.signal?.addEventListener('abort', () => reject(init.signal?.reason));
      open.set(`${init.method} ${url.slice('http://one/v1/'.length).replace(/.pending=true$/, '')}`, (r) => {
        resolve(r);
        return JSON.parse((init.body ?? 'null') as string);
      });
    });
  /** Answers a request with JSON or a transient failure, and returns its body. */
  const answer = async (request: string, json: object | 503) => {
    for (const end = Date.now() + 20_000; !open.has(request); await turn()) {
      assert.ok(Date.now() < end, `no ${request}, but ${[...open.keys()]}`);
    }
    const respond = open.get(request)!;
    open.delete(request);
    return respond(Response.json(json, { status: json === 503 ? 503 : 200, headers: { 'Retry-After': '0.001' } }));
  };
  return { server: new Server('http://one/', { players, fetch }), answer, open };
}

const waiting = { ticket_id: 't', state: 'waiting', text: 'why', waited_s: 1 };
const assigned = { ...waiting, state: 'assigned', place: { match_id: 'm', url: 'ws://one/v1/play', token: 'p' } };
const checking = (id: string, mine = false) => ({
  ...waiting, state: 'accepting', accept: { id, left_s: 9, accepted: Number(mine), players: 2, mine },
});

test('a queue is sent only what the game has set, and says why a ticket has expired', async () => {
  const { server, answer } = scripted();
  const ended = assert.rejects(server.queue('q'), { type: 'ticket-expired', reason: 'timeout' });
  const sent = await answer('POST queue', { ...waiting, state: 'expired', reason: 'timeout' });
  assert.deepEqual(sent, { queue: 'q', can_measure: true });
  await answer('DELETE queue/t', {});
  await ended;
});

test('roles and choices go both ways, and the status has the reason and the estimate', async () => {
  const { server, answer } = scripted();
  const seen: QueueStatus[] = [];
  const wishes = { roles: ['tank'], choices: { map: ['dust', 'mill'] } };
  const place = server.queue('q', { ...wishes, accept: () => true, onStatus: (s) => seen.push(s) });
  const sent = await answer('POST queue', { ...waiting, reason: 'roles', estimate_s: 0 });
  assert.deepEqual(sent, { queue: 'q', ...wishes, can_accept: true, can_measure: true });
  await answer('GET queue/t?wait=0s', { ...waiting, reason: 'latency', hopeless: true });
  await answer('GET queue/t?wait=3s', checking('a', true));
  await answer('GET queue/t?wait=3s&seen=a', { ...assigned, role: 'tank', choices: { map: 'mill' } });
  const { role, choices } = await place;
  assert.deepEqual([role, choices], ['tank', { map: 'mill' }]);
  const status = { state: 'waiting', text: 'why', waitedMs: 1000 };
  assert.deepEqual(seen, [
    { ...status, reason: 'roles', estimateMs: 0 },
    { ...status, reason: 'latency', hopeless: true },
    { ...status, accept: { leftMs: 9000, accepted: 1, players: 2, mine: true } },
  ]);
});

test('each ready check is asked once, late answers are ignored, and accepting outlasts a failure', async () => {
  const { server, answer, open } = scripted();
  const prompts: { reply: (yes: boolean) => void; over: AbortSignal }[] = [];
  const place = server.queue('q', { accept: (_, over) => new Promise((reply) => prompts.push({ reply, over })) });
  await answer('POST queue', checking('a'));
  await answer('GET queue/t?wait=0s&seen=a', waiting);
  await answer('GET queue/t?wait=3s', checking('b'));
  await answer('GET queue/t?wait=3s&seen=b', checking('c'));
  prompts[0]!.reply(false);
  await answer('GET queue/t?wait=3s&seen=c', checking('c'));
  prompts[1]!.reply(true);
  await answer('GET queue/t?wait=3s&seen=c', checking('c'));
  assert.deepEqual([...open.keys()], []);
  assert.deepEqual(prompts.map((p) => p.over.aborted), [true, true, false]);
  prompts[2]!.reply(true);
  await answer('POST queue/t/accept', 503);
  await answer('POST queue/t/accept', checking('c', true));
  await answer('GET queue/t?wait=3s&seen=c', assigned);
  assert.equal((await place).matchId, 'm');
  assert.ok(prompts[2]!.over.aborted);
});

test('declining gives up the ticket, as does a prompt that fails', async () => {
  const cases: [QueueOptions, object][] = [
    [{ accept: () => false }, { type: 'ticket-expired', reason: 'declined' }],
    [{ accept: () => Promise.reject(new Error('no dialog')) }, { message: 'no dialog' }],
  ];
  for (const [options, error] of cases) {
    const { server, answer } = scripted();
    const ended = assert.rejects(server.queue('q', options), error);
    await answer('POST queue', checking('a'));
    await answer('DELETE queue/t', {});
    await ended;
  }
});

test('a rating is awaited while it is pending or a node fails', async () => {
  const { server, answer } = scripted();
  const rated = { queue: 'q', state: 'rated', round: 1, before: 1000, after: 1105 };
  const change = server.rating('m');
  for (const next of [{ state: 'pending' }, 503, rated] as const) await answer('GET me/ratings/m?wait=5s', next);
  assert.deepEqual(await change, rated);
});

test('a report is sent as the player or with a token, and does not wait at the rate limit', async () => {
  const sent: unknown[] = [];
  const players = { getItem: () => '{"id":"g","token":"guest"}', setItem() {}, removeItem() {} };
  const fetch = async (url: string, init: RequestInit = {}) => {
    sent.push([url, new Headers(init.headers).get('Authorization'), JSON.parse(init.body as string)]);
    return sent.length === 1 ? new Response(null, { status: 204 })
      : Response.json({ type: 'urn:overtime:problem:rate-limited' }, { status: 429, headers: { 'Retry-After': '1' } });
  };
  const server = new Server('http://one/', { players, fetch });
  await server.report('m', 2, 'aim', { text: '<b>' });
  await assert.rejects(server.report('m', 3, 'chat', { token: 'own' }), { type: 'rate-limited' });
  assert.deepEqual(sent, [
    ['http://one/v1/reports', 'Bearer guest', { match_id: 'm', player_number: 2, reason: 'aim', text: '<b>' }],
    ['http://one/v1/reports', 'Bearer own', { match_id: 'm', player_number: 3, reason: 'chat' }],
  ]);
});

test("a replay link can be requested with a backend's player token", async () => {
  const fetch = async (_: unknown, init?: RequestInit) =>
    Response.json({ token: new Headers(init?.headers).get('Authorization') });
  assert.equal((await new Server('http://one/', { fetch }).replayLink('m', { token: 'own' })).token, 'Bearer own');
});

test("the next ticket presents a lost one's place in line, unless the player has cancelled", async () => {
  const { server, answer } = scripted();
  const lost = assert.rejects(server.queue('q'), { type: 'ticket-expired' });
  await answer('POST queue', waiting);
  await answer('GET queue/t?wait=0s', { ...waiting, line_token: 'proof' });
  await answer('GET queue/t?wait=3s&line=proof', { ...waiting, state: 'expired' });
  await answer('DELETE queue/t', {});
  await lost;
  const stop = new AbortController();
  const cancelled = assert.rejects(server.queue('q', { signal: stop.signal }));
  await answer('POST queue', waiting);
  await answer('GET queue/t?wait=0s&line=proof', waiting);
  stop.abort();
  await answer('DELETE queue/t', {});
  await cancelled;
  const place = server.queue('q');
  await answer('POST queue', waiting);
  await answer('GET queue/t?wait=0s', assigned);
  await place;
});
