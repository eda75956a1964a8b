import assert from 'node:assert/strict';
import test from 'node:test';
import { Calls } from '../src/structs/calls.js';
import { follows, frame, messages, pong, welcome } from './frames.js';
import { kinds, OWN, Rig } from './rig.js';

test('shows no part of a tick before the frame of All', (t) => {
  const r = new Rig(t).join();
  const channels = () => [...r.client.state.parts].map((c) => c.number);
  r.socket.say(frame({ tick: 101, keyframe: true, channel: OWN }));
  assert.deepEqual(channels(), [0]);
  r.socket.say(frame({ tick: 101 }));
  assert.deepEqual(channels(), [0, OWN]);
});

test('keeps its state until the first tick after a failover', (t) => {
  const r = new Rig(t).join({ epoch: 3 });
  r.socket.lose();
  r.pass(5);
  r.socket.open();
  r.socket.say(welcome({ kinds, epoch: 4 }));
  assert.equal(r.client.tick, 100);
});

test('waits for an announced transfer, and for no longer', (t) => {
  const r = new Rig(t).join({ standby: 'ws://two/v1/play' });
  r.socket.say(follows(20_000));
  r.pass(9000);
  assert.equal(r.sockets.length, 1);
  r.socket.say(frame({ tick: 101 }), follows(4000), pong(1, 101, 0));
  r.pass(2000);
  assert.equal(r.sockets.length, 1);
  r.pass(1500);
  assert.ok(r.sockets.length > 1);
});

test('a state frame ends a transfer', (t) => {
  const r = new Rig(t).join();
  r.socket.say(follows(1_000_000), frame({ tick: 101 }));
  r.pass(500);
  assert.equal(r.sockets.length, 2);
});

test('the time that a page takes for a large state is not silence of the server', (t) => {
  const r = new Rig(t).join();
  const { socket } = r;
  r.pass(995); // the client checks for silence once per second
  const stop = r.client.on('frame', () => (r.now += 7000));
  socket.say(follows(1_000_000), frame({ tick: 101 }));
  stop();
  r.pass(10);
  socket.say(frame({ tick: 102 }));
  assert.deepEqual([r.client.phase, r.client.state.received], ['playing', 102]);
});

test('acknowledges large messages without waiting for a frame', (t) => {
  const r = new Rig(t).join();
  r.socket.say(messages([1, 2].map((number) => ({ number, text: 'x'.repeat(10_000) }))));
  assert.equal(r.socket.sent.at(-1)?.ackMessage(), 2);
});

test('a call whose reply may have been lost is not reported as dropped', async () => {
  const calls = new Calls();
  const before = calls.start(() => 1);
  calls.missed();
  const after = calls.start(() => 2);
  calls.expire(2, 100, 0);
  await assert.rejects(before, { code: 'ended' });
  await assert.rejects(after, { code: 'dropped' });
});

test('a call waits for its reply again after a reconnect', async () => {
  const calls = new Calls();
  let id = '';
  const call = calls.start((given) => ((id = given), 1));
  calls.expire(1, 100, 150);
  calls.resumed();
  calls.expire(1, 400, 150);
  calls.settle(id, 7, undefined);
  assert.equal(await call, 7);
});

test('notices that the first messages of a seat were lost', (t) => {
  const r = new Rig(t).join();
  const missed: unknown[] = [];
  r.client.on('message', (m) => missed.push(m.missed));
  r.socket.say(messages([{ number: 3, text: 'x' }]));
  assert.deepEqual(missed, [2]);
});
