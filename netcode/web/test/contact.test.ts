// Prediction of other players: blending, the settings of corrections, and predicted messages.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Blender } from '../src/client/blend.js';
import { Clock } from '../src/client/clock.js';
import { Corrections } from '../src/client/corrections.js';
import type { Entity } from '../src/client/entity.js';
import { Ids } from '../src/client/ids.js';
import { FakeClient } from './fakeclient.js';
import { tables } from './frames.js';
import { random } from './world.js';

const kinds = tables([
  { name: 'car', fields: [{ name: 'x', bits: 31, linear: true, jump: 500 }, { name: 'y', bits: 31, linear: true }] },
]);
const car = kinds[0]!;
const GAP = 6;

/** Draws a car twice a tick. weight is undefined while it is not predicted. Returns the drawn positions. */
function drive(at: (tick: number) => number, weight: (tick: number) => number | undefined, speed = 100) {
  const blender = new Blender(car, new Ids());
  return Array.from({ length: 200 }, (_, i) => {
    const tick = i / 2;
    const rows = [{ id: 1, x: at(tick - GAP), y: 0 }];
    const own = weight(tick) === undefined ? [] : [{ id: 1, x: at(tick), y: 0 }];
    const drawn = { ids: own.map((e) => e.id), own, rows, result: own.length > 0 ? own : rows };
    const forecast = { weight: () => weight(tick)!, speed: () => speed, isOthers: () => true };
    const shown = blender.apply(drawn, forecast, tick, GAP);
    assert.equal(shown.length, 1);
    return shown[0]!['x']!;
  });
}

test('a row changes between prediction and interpolation without a jump, and never moves backwards', () => {
  const roll = random(1);
  const flicker = Array.from({ length: 100 }, () => [undefined, 0.1, 0.7, 1][roll(4)]);
  for (const [weight, settled] of [
    [(t) => (t >= 20 && t < 60 ? 1 : undefined), { 19: 0, 40: 1, 80: 0 }],
    [(t) => (t < 50 ? 1 : 0.25), { 0: 0, 20: 1, 70: 0.25 }],
    [(t) => flicker[Math.floor(t)], {}],
  ] as [(t: number) => number | undefined, Record<number, number>][]) {
    const drawn = drive((t) => 100 * t, weight);
    drawn.slice(1).forEach((x, i) => assert.ok(x - drawn[i]! > 16 && x - drawn[i]! < 84, `${x - drawn[i]!} at ${i}`));
    for (const [tick, w] of Object.entries(settled)) assert.equal(drawn[2 * +tick], 100 * (+tick - GAP * (1 - w)));
  }
});

test('a row that is half predicted does not slide along a teleport', () => {
  const drawn = drive((t) => (t < 50 ? 0 : 2000), () => 0.5, 0);
  assert.deepEqual(new Set(drawn), new Set([0, 2000]));
});

test('a row that is half predicted and spins does not jump when it is half a turn ahead', () => {
  const [wheel] = tables([{ name: 'wheel', fields: [{ name: 'a', bits: 12, linear: true, wraps: true }] }]);
  const blender = new Blender(wheel!, new Ids());
  const forecast = { weight: () => 0.5, speed: () => 0, isOthers: () => false };
  for (let ahead = 2000; ahead < 2100; ahead += 10) {
    const own = [{ id: 1, a: ahead }];
    const shown = blender.apply({ ids: [1], own, rows: [{ id: 1, a: 0 }], result: own }, forecast, ahead, GAP);
    assert.equal(shown[0]!['a'], ahead / 2);
  }
});

test('a row that is half predicted is drawn once when the server confirms it', () => {
  const ids = new Ids();
  const blender = new Blender(car, ids);
  const own = [{ id: 2 ** 31, x: 0, y: 0 }];
  const draw = (id: number, weight: number, tick: number) => {
    const forecast = { weight: () => weight, speed: () => 0, isOthers: () => true };
    return blender.apply({ ids: [id], own, rows: [], result: own }, forecast, tick, GAP);
  };
  assert.deepEqual(draw(2 ** 31, 0.7, 0), own);
  ids.confirm('car', 5, 2 ** 31);
  assert.deepEqual(draw(5, 0.6, 1), own);
  assert.deepEqual(draw(5, 0.3, 2), own);
});

test('corrections fade and snap as the game says, and are measured in its units', () => {
  const axes = [{ field: 0, scale: 100 }, { field: 1, scale: 100 }];
  const corrections = new Corrections(kinds, { car: { list: 'cars', fade: 200, snap: 3, axes } });
  const correct = (x: number, y: number, now: number, other = true) => {
    const rows = (e: object) => new Map([[1, { id: 1, ...e } as Entity]]);
    corrections.shift(rows({ x, y }), rows({ x: 0, y: 0 }), new Map([[1, { kind: car, other, lag: [0] }]]), now, true);
  };
  const offset = (now: number) => {
    const e = { x: 0, y: 0 };
    corrections.apply(1, car, e, now);
    return Math.round(e.x);
  };
  correct(120, 160, 0);
  assert.deepEqual([offset(0), offset(200)], [120, 44]);
  correct(120, 160, 10);
  assert.equal(offset(10), 0, 'together they are longer than snap');
  correct(600, 0, 20);
  correct(0, 50, 30, false);
  assert.deepEqual(corrections.sizes(), [
    { list: 'cars', others: true, count: 2, total: 4, largest: 2, teleports: 1 },
    { list: 'cars', others: false, count: 1, total: 0.5, largest: 0.5, teleports: 0 },
  ]);
});

test('an input delay is never more than a round trip and a tick', () => {
  for (const [rtt, want] of [[200, 3], [0, 1]] as const) {
    const clock = new Clock(30);
    clock.pong(clock.ping(1000), { tick: 100, fracUs: 0, heldUs: 0, latenessMs: 0 } as never, 1000 + rtt);
    clock.restart();
    clock.pong(clock.ping(2000), { tick: 130, fracUs: 0, heldUs: 0, latenessMs: 0 } as never, 2000 + rtt);
    assert.equal(Math.round(clock.inputTick(3000)! - clock.drawnTick(3000, 3)!), want);
  }
});

/** A match at 10 Hz, so that ticks may differ by two. heard has what the page got, and then what became of it. */
function listening() {
  const client = new FakeClient({ state: ['$input'] });
  let sent: object[] = [];
  const match = Object.assign(client, { foresight: { sent: () => sent } }).bind();
  const heard: string[] = [];
  match.on('hit', async (value, confirmed) => {
    heard.push(`${value}`);
    heard.push(`${value} is ${await confirmed}`);
  });
  type Hit = [value: string, tick: number, key?: number];
  const json = ([value, tick, key = 1]: Hit) => ({ type: 'hit', value, tick, key });
  return {
    client,
    predict(...hits: Hit[]) {
      sent = hits.map(json).map((m) => ({ ...m, data: new TextEncoder().encode(JSON.stringify(m)) }));
      match.frame();
    },
    send: (hit: Hit) => client.say(json(hit)),
    reach(tick: number) {
      while (client.tick < tick) client.step();
    },
    async expect(...want: string[]) {
      await new Promise((done) => setImmediate(done));
      assert.deepEqual(heard.splice(0).sort(), want.sort());
    },
  };
}

test('a predicted message comes at once and only once, also if its tick moves', async () => {
  const m = listening();
  m.predict(['a', 5]);
  await m.expect('a');
  for (const tick of [5, 6, 8, 7]) m.predict(['a', tick]);
  m.predict();
  m.reach(8);
  m.send(['A', 8]);
  await m.expect('a is A');
  m.send(['B', 8]);
  await m.expect('B', 'B is B');
});

test('messages in every tick and of several keys keep their identity', async () => {
  const m = listening();
  m.predict(['a', 1], ['b', 2], ['x', 2, 2]);
  m.reach(1);
  m.predict(['b', 2], ['x', 2, 2], ['c', 3]); // before the server's copy of a
  m.send(['A', 1]);
  m.predict(['b', 2], ['x', 2, 2], ['c', 3]);
  m.reach(3);
  for (const hit of [['X', 1, 2], ['B', 2], ['C', 3]]) m.send(hit as never);
  await m.expect('a', 'b', 'c', 'x', 'a is A', 'b is B', 'c is C', 'x is X');
  m.predict(['new', 5, 2 ** 31 + 7]); // the id of an element that prediction has created
  m.send(['NEW', 5, 42]);
  await m.expect('new', 'new is NEW');
});

test('a message with a provisional key is not taken for an earlier one, or for one whose key is known', async () => {
  const m = listening();
  const mine = ['mine', 5, 2 ** 31] as const;
  m.predict([...mine]);
  m.reach(4);
  m.send(['HIS', 4, 7]);
  m.predict(['hers', 5, 8], [...mine]);
  m.reach(5);
  m.send(['HERS', 5, 8]);
  m.send(['MINE', 5, 9]);
  await m.expect('mine', 'hers', 'HIS', 'HIS is HIS', 'hers is HERS', 'mine is MINE');
  m.predict(['hit', 9, 2 ** 31]);
  m.predict(['hit', 8, 10]); // the server has confirmed the element, and corrected it
  await m.expect('hit');
});

test('a message that was predicted during a failover is not delivered again at an earlier tick', async () => {
  const m = listening();
  m.predict(['a', 9]);
  m.client.fire('welcome', m.client.welcome);
  m.reach(3);
  m.send(['A', 3]); // the new node applies input at most 250 ms ahead of its clock
  await m.expect('a', 'a is A');
});

test('a quiet match withdraws a message only when the server has answered the input', async () => {
  const m = listening();
  const wait = (until: number, ...hits: [string, number][]) => {
    for (; m.client.tick < until; m.client.tick++) m.predict(...hits);
  };
  wait(20, ['a', 2]); // the connection stalls
  m.client.step();
  m.send(['A', 2]);
  await m.expect('a', 'a is A');
  Object.assign(m.client, { resting: true });
  m.predict(['b', 22]);
  wait(30);
  await m.expect('b', 'b is undefined');
});

test('a predicted message is withdrawn if the server sends none, but only after a reconnect', async () => {
  const m = listening();
  m.predict(['a', 2], ['b', 9], ['c', 40]);
  m.predict();
  m.reach(4);
  await m.expect('a', 'b', 'c');
  m.reach(5);
  await m.expect('a is undefined');
  m.client.fire('welcome', m.client.welcome);
  m.client.tick = 20;
  m.client.step();
  m.predict();
  m.send(['B', 9]);
  await m.expect('b is B');
  m.client.fire('end', { text: '' });
  await m.expect('c is undefined');
});
