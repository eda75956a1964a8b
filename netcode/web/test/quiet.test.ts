import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Smoother } from '../src/client/smooth.js';
import type { View } from '../src/client/view.js';
import { frame, messages, quiet, tables } from './frames.js';
import { kinds, Rig } from './rig.js';

/** A client whose match has just become quiet at tick 101, with a heartbeat of 90 ticks. */
function resting(t: TestContext): Rig {
  const r = new Rig(t).join({ standby: 'ws://two/v1/play' });
  r.pongs();
  r.socket.say(quiet(3000), frame({ tick: 101 }));
  return r;
}

/** Lets time pass with a server that sends only heartbeats. */
function heartbeats(r: Rig, n: number, from = 101): void {
  for (let i = 1; i <= n; i++) {
    r.pass(3000);
    r.socket.say(frame({ tick: from + 90 * i, base: 90 }));
  }
}

test('the hello says that the client knows quiet matches', (t) => {
  assert.equal(new Rig(t).join().socket.hello()!.quiet(), true);
});

test('ticks go on while the match is quiet, once each and in order', (t) => {
  const r = resting(t);
  const [ticks, frames]: [number[], number[]] = [[], []];
  r.client.on('tick', (v) => ticks.push(v.tick));
  r.client.on('frame', (v) => frames.push(v.tick));
  heartbeats(r, 3);
  assert.deepEqual(ticks, Array.from({ length: 270 }, (_, i) => 102 + i));
  assert.deepEqual(frames, [191, 281, 371]);
  assert.equal(r.client.stats().underruns, 0);
});

test('the tick can be read without a listener, and stops before a heartbeat that is missing', (t) => {
  const r = resting(t);
  const { state } = r.client;
  r.pass(1000);
  assert.equal(state.tick, 130);
  r.pass(2300);
  assert.equal(r.client.tick, 190);
});

test('a quiet client sends little, and only ticks that the server has sent', (t) => {
  const r = resting(t);
  heartbeats(r, 1);
  r.socket.sent.length = 0;
  heartbeats(r, 10, 191);
  assert.equal(r.socket.sent.length, 10);
  assert.deepEqual(r.socket.sent.map((m) => m.ackTick()), Array.from({ length: 10 }, (_, i) => 281 + 90 * i));
  assert.equal(r.sockets.length, 1);
  assert.equal(r.client.status.text, '');
});

test('a message is acknowledged before the next heartbeat, so that a page that reloads does not get it again', (t) => {
  const r = resting(t);
  r.client.on('message', () => {});
  r.socket.say(frame({ tick: 111, base: 10 }), messages([{ number: 1, text: 'a' }]));
  assert.equal(r.socket.sent.at(-1)!.ackMessage(), 1);
});

test('a frame that local ones have overtaken is told of soon, and the tick does not go back', (t) => {
  const r = resting(t);
  const ticks: number[] = [];
  r.client.on('tick', (v) => ticks.push(v.tick));
  r.pass(1000);
  r.socket.say(frame({ tick: 126, base: 25 }));
  assert.equal(r.client.tick, 130);
  r.pass(15);
  assert.deepEqual(ticks.slice(-3), [129, 130, 131]);
});

test('a missing heartbeat is noticed, and a missing answer much sooner', (t) => {
  const idle = resting(t);
  idle.pass(3200);
  assert.equal(idle.sockets.length, 1);
  idle.pass(400);
  assert.ok(idle.sockets.length > 1);
  idle.client.close();
  t.mock.timers.reset();

  const acting = resting(t);
  acting.pass(200);
  acting.client.command('draw');
  acting.pass(600);
  assert.ok(acting.sockets.length > 1);
});

test('unchanged controls are left to the server until they change, or the match is active', (t) => {
  const r = resting(t);
  const { socket } = r;
  let buttons = 1;
  r.client.controls(() => ({ axes: [300], buttons }));
  const repeats = () => socket.sent.map((m) => m.repeat()).filter((seq) => seq > 0);
  r.pass(300);
  assert.deepEqual([socket.samples(), repeats()], [[1, 2, 3], [3]]);
  buttons = 0;
  r.pass(300);
  assert.deepEqual([socket.samples(), repeats()], [[1, 2, 3, 4, 5, 6], [3, 6]]);
  socket.say(quiet(0), frame({ tick: 119, base: 18 }));
  r.pass(300);
  assert.equal(socket.samples().length, 15);
});

test('a change after a quiet time takes one frame on screen', () => {
  const [kind] = tables(kinds);
  const at = (tick: number, x: number) => {
    const row = { id: 1, kind, born: 1, values: Int32Array.of(x), moved: Int32Array.of(0) };
    return { tick, kinds: [kind], parts: [{ number: 0, rows: new Map([[1, row]]) }] } as unknown as View;
  };
  const s = new Smoother(1);
  s.push(at(100, 0));
  s.holdUntil(160);
  s.push(at(160, 10));
  assert.deepEqual([158, 159, 159.5, 160].map((moment) => s.each('thing', moment)[0]!['x']), [0, 0, 5, 10]);
});
