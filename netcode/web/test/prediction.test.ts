// Clients with a real prediction module. What the module decides is tested in package game/predict.
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Prediction } from '../src/client/prediction.js';
import * as current from '../src/index.js';
import { messages, rules } from './frames.js';
import { Node } from './node.js';
import { repo } from './repo.js';
import { OWN, Rig } from './rig.js';
import { toy } from './toy.js';

const x = { name: 'x', bits: 16, linear: true };
const kinds = [
  { name: 'body', fields: [x] },
  { name: 'shell', fields: [x] },
  { name: 'state', fields: [{ name: '$input fire:b', bits: 1 }] },
  { name: 'overtime.ack', fields: [{ name: 'sample', bits: 32 }] },
];

/** A match whose server answers input at once, but leaves the body where the test puts it. */
function play(t: TestContext, library = current, module: Buffer<ArrayBuffer> = toy) {
  const r = new Rig(t, {}, '', library.connect);
  const node = new Node(r, kinds);
  const warnings: string[] = [];
  const controls = { axes: [0], buttons: 0 };
  let answered = 0;
  t.mock.method(console, 'warn', (...all: unknown[]) => warnings.push(all.join(' ')));
  const headers = { 'Content-Type': 'application/wasm' };
  const fetch = t.mock.method(globalThis, 'fetch', async () => new Response(module, { headers }));
  r.client.controls(() => controls);
  const step = (ticks = 1, at = 1000) => {
    for (let i = 0; i < ticks; i++) {
      answered = r.socket.samples().at(-1) ?? answered;
      r.pongs();
      node.send([{ channel: 0, id: 1, kind: 0, values: [at] }, { channel: OWN, id: 0, kind: 3, values: [answered] }]);
      r.client.rows('body');
    }
  };
  const load = async (hash = 'a') => {
    const before = r.client.foresight;
    r.socket.say(rules(hash));
    while ((r.client.foresight ?? before) === before && warnings.length === 0) await turn();
  };
  const isAhead = () => r.client.rows('body')[0]!['x']! > 1000;
  step(3);
  return { r, client: r.client, node, controls, warnings, fetch, step, load, isAhead };
}

async function predictsThroughFaults(t: TestContext, library: typeof current): Promise<void> {
  const m = play(t, library);
  await m.load();
  m.controls.axes = [10];
  m.step(20);
  assert.deepEqual([m.isAhead(), m.warnings], [true, []]);
  m.controls.buttons = 2;
  m.step(20);
  assert.ok(!m.isAhead());
  m.controls.buttons = 0;
  m.step(20);
  assert.ok(m.isAhead(), 'after a panic');
  m.node.takeOver();
  m.step(20);
  assert.ok(m.isAhead(), 'after a failover');
  await turn();
  assert.equal(m.warnings.join().match(/panicked: button 2/g)?.length, 1);
}

/** Fires once, and returns what the page hears. */
function shoot(m: ReturnType<typeof play>, library = current) {
  const heard: unknown[] = [];
  const match = library.bind(m.client);
  match.on('shot', async (value, confirmed) => {
    heard.push(value);
    heard.push(await confirmed);
  });
  m.step(3);
  m.controls.buttons = 1;
  for (let i = 0; i < 3; i++) match.frame();
  m.controls.buttons = 0;
  const text = `{"type":"shot","value":"late","tick":${m.node.tick + 2},"key":1}`;
  return { heard, match, confirm: () => m.r.socket.say(messages([{ number: 1, text }])) };
}

const released = repo('.ci/api/released/client/overtime.js');

test('the client predicts, also after a panic and a failover', (t) => predictsThroughFaults(t, current));
test('so does the bundle', async (t) => predictsThroughFaults(t, await import(repo('netcode/web/dist/overtime.js'))));
test('so does the client of the last release', async (t) => predictsThroughFaults(t, await import(released)));

test('an open tab of the last release predicts with the code that a newer server gives it', async (t) => {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-tab-'));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(path.join(dir, 'package.json'), '{"type":"module"}');
  copyFileSync(released, path.join(dir, 'overtime.js'));
  copyFileSync(repo('netcode/web/dist/overtime-predict.js'), path.join(dir, 'overtime-predict.js'));
  const library = await import(path.join(dir, 'overtime.js'));
  await t.test('rows', (t) => predictsThroughFaults(t, library));
  await t.test('messages', async (t) => {
    const m = play(t, library);
    await m.load();
    const { heard, confirm } = shoot(m, library);
    confirm();
    await turn();
    assert.deepEqual(heard, ['early', 'late']);
  });
});

for (const when of ['at once', 'during a reload', 'after a reload', 'never', 'never, as the client ends']) {
  test(`a predicted message comes once, and is confirmed ${when}`, async (t) => {
    const m = play(t);
    await m.load();
    const { heard, match, confirm } = shoot(m);
    assert.deepEqual(heard, ['early']);
    if (when === 'during a reload') {
      m.fetch.mock.mockImplementation(() => new Promise<Response>(() => {}));
      m.r.socket.say(rules('b'));
      while (m.client.foresight) await turn();
    } else if (when === 'after a reload') {
      await m.load('b');
      m.step();
      match.frame();
    }
    if (when === 'never') m.step(15);
    else if (when.startsWith('never')) m.client.leave();
    else confirm();
    await turn();
    assert.deepEqual(heard, ['early', when.startsWith('never') ? undefined : 'late']);
  });
}

test('resting rows stay the same objects, and corrections reach the figures and the overlay', async (t) => {
  const m = play(t);
  await m.load();
  m.step(5);
  const before = m.client.sharedRows('body');
  m.r.pass(1);
  assert.equal(m.client.sharedRows('body'), before);
  m.step(5);
  assert.equal(m.client.sharedRows('body')[0], before[0]);
  m.step(1, 1060);
  const prediction = m.client.foresight as Prediction;
  assert.deepEqual(prediction.sizes(),
    [{ list: 'body', others: false, count: 1, total: 60, largest: 60, teleports: 0 }]);
  const { elements, recent } = prediction.inspect();
  assert.deepEqual(elements, [{ drawn: [1000], server: [1060], predicted: true }]);
  assert.deepEqual(recent, [{ from: [1000], to: [1060], at: m.r.now }]);
});

test('a module of an earlier release is reported once, and the client interpolates', async (t) => {
  const m = play(t, current, Buffer.from(toy.toString('latin1').replace('\bexchange', '\bexchanje'), 'latin1'));
  await m.load();
  m.node.takeOver();
  await m.load();
  for (let i = 0; i < 20; i++) await turn();
  m.controls.axes = [10];
  m.step(5);
  assert.deepEqual([m.isAhead(), m.fetch.mock.callCount(), m.warnings.length], [false, 1, 1]);
  assert.match(m.warnings[0]!, /rebuild it/);
});
