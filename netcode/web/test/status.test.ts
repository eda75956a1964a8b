// What a player and a developer are told when something goes wrong, and that the game's own mistakes stay the game's.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { isSafari } from '../src/client/plain.js';
import { beside } from '../src/client/reach.js';
import { inDevelopment } from '../src/client/status.js';
import { bye, frame, messages, welcome } from './frames.js';
import { kinds, Rig } from './rig.js';

/** Takes the uncaught errors of a test. */
function uncaught(t: TestContext): string[] {
  const seen: string[] = [];
  const before = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  process.on('uncaughtException', (err) => seen.push(err.message));
  t.after(() => {
    process.removeAllListeners('uncaughtException');
    for (const f of before) process.on('uncaughtException', f);
  });
  return seen;
}

const settled = () => new Promise((done) => setImmediate(done));
const lastOf = (r: Rig) => r.said[r.said.length - 1];

test('a listener that throws costs nothing but an error in the console', async (t) => {
  const errors = uncaught(t);
  const r = new Rig(t);
  for (const sort of ['phase', 'welcome', 'tick', 'message', 'roster', 'status', 'end'] as const) {
    r.client.on(sort, () => {
      throw new Error(sort);
    });
  }
  r.client.controls(() => {
    throw new Error('controls');
  });
  r.join();
  r.socket.say(messages([{ number: 1, text: 'a' }]), frame({ tick: 101 }));
  r.pongs();
  r.pass(100);
  assert.deepEqual([r.client.phase, r.client.tick, r.sockets.length, r.client.stats().decodeErrors], ['playing', 101, 1, 0]);
  assert.ok(r.socket.samples().length > 0, 'a sample without controls');
  r.client.leave();
  await settled();
  assert.deepEqual([...new Set(errors)].sort(), ['controls', 'end', 'message', 'phase', 'status', 'tick', 'welcome']);
});

test('messages wait for the first listener, in order', async (t) => {
  const r = new Rig(t).join();
  r.socket.say(messages([{ number: 1, text: 'a' }, { number: 2, text: 'b' }]));
  const got: string[] = [];
  r.client.on('message', (m) => got.push(new TextDecoder().decode(m.data) + (m.missed ? ` after ${m.missed}` : '')));
  assert.deepEqual(got, []);
  await settled();
  r.socket.say(messages([{ number: 3, text: 'c' }, { number: 6, text: 'f' }]));
  assert.deepEqual(got, ['a', 'b', 'c', 'f after 2']);
});

test('a reconnection has no text until it has taken a second', (t) => {
  const r = new Rig(t).join();
  r.socket.lose(1006);
  r.pass(300);
  assert.equal(lastOf(r), 'reconnecting: , connect');
  r.join();
  r.pass(50);
  assert.deepEqual(r.said.filter((s) => !s.includes(': ,')), []);
  r.socket.lose(1006);
  r.pass(990);
  assert.equal(r.client.status.text, '');
  r.pass(20);
  assert.equal(lastOf(r), 'reconnecting: the connection was lost, connect');
});

test('says what the server says, and when it tries again', (t) => {
  const r = new Rig(t);
  r.socket.open();
  r.socket.say(bye(4013, 'match is full'));
  r.socket.lose(4013, 'match is full');
  assert.equal(lastOf(r), 'connecting: match is full (4013), connect');
  assert.equal(r.client.status.inMs, 100);
  r.pass(110);
  assert.equal(r.sockets.length, 2);
  r.join();
  assert.equal(lastOf(r), 'playing: , play');
  r.socket.say(bye(4014, 'language in chat'));
  r.socket.lose(4014, 'removed');
  assert.equal(lastOf(r), 'ended: language in chat (4014), stop');
});

test('what cannot succeed ends at once', async (t) => {
  const cases: [Partial<ConstructorParameters<typeof Rig>[1]>, RegExp][] = [
    [{ url: '' }, /address of the match is missing/],
    [{ url: 'play.example.com/v1/play' }, /is not a URL like/],
    [{ socket: () => { throw new Error('insecure'); } }, /insecure/],
  ];
  for (const [o, text] of cases) {
    const r = new Rig(t, o);
    await settled();
    assert.match(lastOf(r) ?? '', text);
    assert.match(lastOf(r) ?? '', /^ended: .*, stop$/);
    t.mock.timers.reset();
  }
});

test('asks over HTTP why no socket opens', async (t) => {
  const answer = (status: number, body: string, type: string) => async () => new Response(body, { status, headers: { 'Content-Type': type } });
  const problem = 'application/problem+json';
  const cases: [() => Promise<Response>, RegExp][] = [
    [answer(403, '{"detail":"pages of x are not allowed"}', problem), /^ended: pages of x are not allowed \(403\), stop$/],
    [answer(404, '<html>', 'text/html'), /^ended: the game is not available at one \(HTTP 404\) \(404\), stop$/],
    [answer(404, '{"detail":"unknown match"}', problem),
      /^connecting: one is reachable, but WebSockets are blocked, connect$/],
    [async () => { throw new TypeError('failed'); }, /^connecting: one is not responding, connect$/],
  ];
  for (const [fetch, text] of cases) {
    const r = new Rig(t, { fetch });
    r.socket.lose();
    for (let i = 0; i < 5; i++) await settled();
    assert.match(lastOf(r) ?? '', text);
    r.client.leave();
    t.mock.timers.reset();
  }
});

test('silence shows within 2 s: before the welcome, and in a match', (t) => {
  const r = new Rig(t);
  r.pass(1600);
  assert.equal(lastOf(r), 'connecting: one has not responded yet, connect');
  r.join();
  r.pass(1500);
  assert.equal(lastOf(r), 'playing: one is not responding, connect');
});

test('the silence of a local match is not blamed on a host', (t) => {
  const r = new Rig(t, { offline: true });
  r.pass(1600);
  assert.equal(lastOf(r), 'connecting: the game has not responded yet, connect');
  r.join();
  r.pass(1500);
  assert.equal(lastOf(r), 'playing: the game is not responding, connect');
});

test('who was away for too long is let in anew with the player token, or told to join anew', (t) => {
  const r = new Rig(t).join({ player: 7 });
  r.socket.say(messages([{ number: 5, text: 'old' }]));
  r.client.cut();
  r.pass(5);
  r.socket.open();
  r.socket.lose(4006, 'seat gone');
  r.pass(5);
  r.socket.open();
  assert.deepEqual([r.socket.hello()!.token(), r.socket.hello()!.resume()], ['player-token', null]);
  const got: number[] = [];
  r.client.on('message', (m) => got.push(m.number));
  r.socket.say(welcome({ kinds, player: 9 }));
  r.key(200);
  r.socket.say(messages([{ number: 1, text: 'new seat, new numbers' }]));
  assert.deepEqual([r.client.phase, r.client.player, got], ['playing', 9, [5, 1]]);
  r.client.cut();
  for (const [code, reason] of [[4006, 'resume token wrong'], [4001, 'token wrong']] as const) {
    r.pass(5);
    r.socket.open();
    r.socket.lose(code, reason);
  }
  assert.match(lastOf(r)!, /^ended: your seat is gone.* \(4001\), join$/);
  assert.equal(r.log[r.log.length - 1], 'lobby:4001');
});

test('leaving takes effect whatever the state of the connection', (t) => {
  const early = new Rig(t);
  early.socket.open();
  early.client.leave();
  assert.deepEqual([early.client.phase, early.socket.closedWith], ['ended', undefined]);
  early.socket.say(welcome({ kinds }));
  assert.ok(early.socket.sent.some((m) => m.leave()));
  assert.equal(early.socket.closedWith, 1000);
  t.mock.timers.reset();

  const away = new Rig(t).join();
  away.socket.lose();
  away.client.leave();
  assert.deepEqual(away.log, ['playing', 'reconnecting', 'ended', 'stop:1000']);
  away.pass(5);
  away.socket.open();
  assert.equal(away.socket.hello()!.resume(), 'r1');
  away.socket.say(welcome({ kinds }));
  assert.ok(away.socket.sent.some((m) => m.leave()));
  away.pass(70_000);
  assert.equal(away.sockets.length, 2);
  assert.equal(away.log.length, 4);
  t.mock.timers.reset();

  const idle = new Rig(t);
  idle.client.leave(); // no server knows of it
  assert.equal(idle.socket.closedWith, 1000);
});

test('closing keeps the seat', (t) => {
  const r = new Rig(t).join();
  r.client.close();
  assert.ok(!r.socket.sent.some((m) => m.leave()));
  assert.deepEqual([r.client.phase, r.socket.closedWith], ['ended', 1000]);
});

test('goes on without compression where compressed connections break in a row', (t) => {
  const r = new Rig(t, {}, 'permessage-deflate').join();
  for (let i = 0; i < 2; i++) {
    assert.equal(r.socket.url, 'ws://one/v1/play');
    r.socket.lose();
    r.pass(600);
    r.join();
  }
  r.socket.lose();
  r.pass(600);
  assert.equal(r.socket.url, 'ws://one/v1/play?deflate=0');
});

test('knows Safari, and every browser on iOS', () => {
  const ios = 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko)';
  assert.ok(isSafari(`${ios} Version/18.5 Mobile/15E148 Safari/604.1`));
  assert.ok(isSafari(`${ios} CriOS/140.0.0.0 Mobile/15E148 Safari/604.1`));
  assert.ok(!isSafari('Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) HeadlessChrome/140.0.0.0 Safari/537.36'));
  assert.ok(!isSafari('Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0'));
  assert.ok(!isSafari('Node.js/22'));
});

test('addresses for questions are beside that of the WebSocket', () => {
  assert.equal(beside('wss://x.example/under/v1/play?deflate=0', 'route?match='), 'https://x.example/under/v1/route?match=');
  assert.equal(beside('ws://x.example:81/v1/play', '../healthz'), 'http://x.example:81/healthz');
});

test('development is on this machine or in a private network', () => {
  for (const u of ['ws://localhost:8080/v1/play', 'ws://127.0.0.1/', 'ws://192.168.1.5:8080/', 'ws://[::1]:8080/', 'ws://box.local/']) assert.ok(inDevelopment(u), u);
  for (const u of ['wss://play.example.com/', 'wss://10.example.com/', 'wss://localhost.example.com/', '']) assert.ok(!inDevelopment(u), u);
});

test('a page on a portal is offered no reload for a newer version', (t) => {
  Object.assign(globalThis, { document: { querySelector: () => ({ content: 'https://play/' }) } });
  t.after(() => Reflect.deleteProperty(globalThis, 'document'));
  const r = new Rig(t, { clientVersion: 1 }).join({ gameVersion: 2 });
  assert.deepEqual([r.client.welcome?.gameVersion, r.client.status.updateAvailable], [2, undefined]);
});

test('a page is offered a reload after a rollback, but not for being ahead of a deploy', (t) => {
  const r = new Rig(t, { clientVersion: 2 }).join({ gameVersion: 1 });
  const offers = [r.client.status.updateAvailable];
  for (const gameVersion of [2, 1, 2]) {
    r.socket.lose(1006);
    r.pass(100);
    offers.push(r.join({ gameVersion }).client.status.updateAvailable);
  }
  r.socket.lose(1006);
  r.pass(100);
  offers.push(r.join({ match: 'next', gameVersion: 1 }).client.status.updateAvailable);
  assert.deepEqual(offers, [undefined, undefined, true, undefined, true]);
});
