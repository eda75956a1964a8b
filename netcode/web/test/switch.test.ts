// Switching from one match to another.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { Client } from '../src/client/client.js';
import { bye, follows, frame, welcome } from './frames.js';
import { FakeSocket, kinds, Rig } from './rig.js';

/** A player in the match a. */
function playing(t: TestContext) {
  const r = new Rig(t).join({ match: 'a', resume: 'back to a' });
  const to = (from: Client, match: string) => {
    const socket = (url: string) => r.sockets[r.sockets.push(new FakeSocket(url)) - 1]!;
    const client = from.switchTo({ url: `ws://${match}/v1/play`, token: match, log: false, now: () => r.now, socket });
    t.after(() => client.close());
    return client;
  };
  const admit = (match: string, socket = r.socket) =>
    socket.say(welcome({ kinds, match, resume: `back to ${match}` }), frame({ tick: 1, keyframe: true, epoch: 1 }));
  const left = () => r.sockets.map((s) => s.sent.some((m) => m.leave()));
  return { r, to, admit, left };
}

test('the last switch wins, after the answer to the hello before it', (t) => {
  const { r, to, admit, left } = playing(t);
  const b = to(r.client, 'b');
  r.socket.open();
  const d = to(to(b, 'c'), 'd');
  r.pass(200);
  assert.equal(r.sockets.length, 2, 'two hellos are under way at once');
  admit('b');
  r.pass(10);
  r.socket.open();
  assert.deepEqual([r.socket.url, left()], ['ws://d/v1/play', [false, false, false]]);
  admit('d');
  assert.deepEqual([left(), r.client.phase, b.phase, d.phase], [[true, true, false], 'ended', 'ended', 'playing']);
});

test('a hello without an answer does not hold the next one up for good', (t) => {
  const { r, to } = playing(t);
  const b = to(r.client, 'b');
  r.socket.open();
  to(b, 'c');
  r.pass(8010);
  assert.ok(r.sockets.some((s) => s.url === 'ws://c/v1/play'));
});

test('a player whom the new match refuses plays on, and learns why', (t) => {
  const { r, to, admit, left } = playing(t);
  const b = to(r.client, 'b');
  r.socket.open();
  r.socket.lose(4014, 'friends only');
  assert.deepEqual([b.status.text, r.client.phase, left()], ['friends only', 'playing', [false, false]]);
  to(b, 'c');
  r.socket.open();
  admit('c');
  assert.deepEqual(left(), [true, false, false]);
});

test('a switch to the same match keeps the seat', (t) => {
  const { r, to, admit, left } = playing(t);
  to(r.client, 'a');
  r.socket.open();
  admit('a');
  assert.deepEqual([left(), r.client.phase], [[false, false], 'ended']);
});

test('the seat of a closed client is given up in the background, and no new one is taken for that', (t) => {
  const { r, to, admit, left } = playing(t);
  r.client.close();
  to(r.client, 'b');
  r.socket.open();
  admit('b');
  r.socket.open();
  assert.deepEqual([r.socket.url, r.socket.hello()!.resume()], ['ws://one/v1/play', 'back to a']);
  admit('a');
  assert.deepEqual(left(), [false, false, true]);
});

for (const [code, ...onward] of [[4006], [4014, 'b', 'game', 'token']] as const) {
  test(`a closed client whose seat is gone with ${code} does not look for another one`, (t) => {
    const { r, to, admit } = playing(t);
    r.client.close();
    to(r.client, 'b');
    r.socket.open();
    admit('b');
    r.socket.open();
    r.socket.say(bye(code, '', ...onward));
    r.socket.lose(code);
    r.sockets[1]!.say(follows(2000)); // so that the new client does not dial
    r.pass(500);
    assert.equal(r.sockets.length, 3);
  });
}

/** The numbers of the commands that a socket has sent, and its leave. */
const lastWords = (s: FakeSocket) => s.sent.flatMap((m) => (m.leave() ? 'leave' : m.commandNumber() || []));

for (const how of ['leave', 'switchTo'] as const) {
  test(`${how} without a connection sends the unanswered commands first`, (t) => {
    const { r, to, admit } = playing(t);
    r.client.command('applied');
    r.socket.lose();
    r.client.command('resign');
    if (how === 'leave') r.client.leave();
    else {
      to(r.client, 'b');
      r.socket.open();
      admit('b');
    }
    r.pass(1);
    assert.deepEqual([r.client.phase, r.client.command('late')], ['ended', 0]);
    const back = r.socket;
    back.open();
    back.say(welcome({ kinds, match: 'a', command: 1 }));
    assert.deepEqual([back.hello()!.resume(), lastWords(back)], ['back to a', [2, 'leave']]);
    back.say(bye(1000, 'left'));
    assert.equal(back.closedWith, 1000);
  });
}

test('commands and a leave that went into a dead connection are sent again, and take no new seat', (t) => {
  const { r } = playing(t);
  r.client.command('resign');
  r.client.leave();
  for (const resume of ['again', 'once more']) {
    assert.deepEqual(lastWords(r.socket), [1, 'leave']);
    r.socket.lose();
    r.pass(1);
    r.socket.open();
    if (resume === 'again') r.socket.say(welcome({ kinds, match: 'a', resume }));
  }
  assert.equal(r.socket.hello()!.resume(), 'again');
  r.socket.lose(4006);
  r.pass(5000);
  assert.equal(r.sockets.length, 3);
});

test('a leave waits for commands that are paced', (t) => {
  const r = new Rig(t).join({ commandRate: 40 }); // one in each message
  for (let i = 0; i < 40; i++) r.client.command('x');
  r.client.leave();
  r.pass(600);
  assert.deepEqual(lastWords(r.sockets[0]!), [...Array.from({ length: 40 }, (_, i) => i + 1), 'leave']);
});
