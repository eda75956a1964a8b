// Browser storage of earlier releases. The bundle of each commit wrote its file, against a scripted server.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import type { Store } from '../src/client/keep.js';
import { repo } from './repo.js';
import type * as client from '../src/index.js';
import { Server } from './subject.js';

function memory(items: Record<string, string>): Store {
  return {
    getItem: (k) => items[k] ?? null,
    setItem: (k, v) => void (items[k] = v),
    removeItem: (k) => void delete items[k],
  };
}

/** Returns a client on the storage of a release, and the requests that it makes. */
function open(t: TestContext, commit: string, Subject: typeof Server) {
  const stored = JSON.parse(readFileSync(repo(`netcode/web/test/testdata/storage-${commit}.json`), 'utf8'));
  const regions = stored.localStorage['overtime.regions http://one/'];
  const line = stored.localStorage['overtime.line http://one/'];
  const { at } = JSON.parse(stored.sessionStorage['overtime.seat http://one/'] ?? regions ?? line);
  t.mock.method(Date, 'now', () => at + 1000);
  const requests: string[] = [];
  const bodies: unknown[] = [];
  const queries: URLSearchParams[] = [];
  const fetch = async (url: string, init: RequestInit = {}) => {
    requests.push(`${new URL(url).pathname} ${new Headers(init.headers).get('Authorization')}`);
    bodies.push(init.body);
    queries.push(new URL(url).searchParams);
    return Response.json({ match_id: 'm8', url: 'ws://two/v1/play', token: 'player8' });
  };
  const [players, seats] = [memory(stored.localStorage), memory(stored.sessionStorage)];
  return { server: new Subject('http://one/', { players, seats, fetch }), requests, bodies, queries, players };
}

// A guest played, signed in without their progress, and created a room.
test('the account, the seat and the guest that version 0.3 stored are read', async (t) => {
  const { server, requests } = open(t, '474c762', Server);
  assert.deepEqual(server.account, { playerId: 'u7', name: 'Ada' });
  const place = await server.enter({ game: 'tag' });
  assert.deepEqual([place.matchId, place.token, place.resume, place.code], ['m7', 'player7', 'resume7', 'K7QM3X']);
  server.signOut();
  await server.quickplay();
  assert.deepEqual(requests, ['/v1/join Bearer account7', '/v1/quickplay Bearer guest7']);
});

// A guest entered a town, was transferred, and signed in. The bundle stores some properties under short names.
test('the bundle reads the named match and the guest\'s seat that version 0.4 stored', async (t) => {
  const bundle = (await import(repo('netcode/web/dist/overtime.js'))) as typeof client;
  const { server, requests, players } = open(t, 'ba55478c', bundle.Server);
  assert.deepEqual(server.account, { playerId: 'u7', name: 'Ada' });
  const place = await server.enter({ game: 'town', matchName: 'harbor' });
  assert.deepEqual([place.matchId, place.token, place.resume], ['m7', 'player7', 'resume7']);
  assert.deepEqual(requests, ['/v1/join Bearer account7']);

  players.setItem('overtime.account http://one/', '{"id":"u8","token":"account8"}'); // another tab has signed in
  assert.equal(await server.resume(), undefined);
});

test('the bundle reads the stable id of the seat that version 0.5 stored', async (t) => {
  const bundle = (await import(repo('netcode/web/dist/overtime.js'))) as typeof client;
  const place = await open(t, 'b0b1f30e', bundle.Server).server.resume();
  assert.deepEqual([place?.matchId, place?.resume, place?.stableId], ['m7', 'resume7', 'g1']);
});

test('the bundle sends the latencies that version 0.6 stored', async (t) => {
  const bundle = (await import(repo('netcode/web/dist/overtime.js'))) as typeof client;
  const { server, bodies } = open(t, '89a9763b', bundle.Server);
  await server.quickplay();
  assert.deepEqual(JSON.parse(bodies.at(-1) as string).latency_ms, { eu: 21, us: 121 });
});

test('the bundle sends the place in line that version 0.8 stored', async (t) => {
  const bundle = (await import(repo('netcode/web/dist/overtime.js'))) as typeof client;
  const { server, queries } = open(t, '40fc204c', bundle.Server);
  await server.quickplay();
  assert.equal(queries.at(-1)?.get('line'), 'line7');
});
