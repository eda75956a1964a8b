// Row callbacks, ids and texts stay consistent through failover, reload, interest management and prediction.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { Prediction } from '../src/client/prediction.js';
import { bye, type KindSpec, texts } from './frames.js';
import { NEAR, Node, type ServerRow } from './node.js';
import { OWN, Rig } from './rig.js';
import { MADE, predict } from './toy.js';
import { random } from './world.js';

const [BODY, SHELL, SHIP, CARD, ACK] = [0, 1, 2, 3, 5];
const x = { name: 'x', bits: 16, linear: true };
const kinds: KindSpec[] = [
  { name: 'body', fields: [x] },
  { name: 'shell', fields: [x] },
  { name: 'ship', fields: [x, { name: 'name', bits: 32, text: true }] },
  { name: 'card', fields: [{ name: 'id', bits: 8 }] },
  { name: 'state', fields: [{ name: '$input fire:b', bits: 1 }] },
  { name: 'overtime.ack', fields: [{ name: 'sample', bits: 32 }] },
];

/** A page that keeps sprites by id and notes every call that does not fit them. */
class Sprites {
  readonly ids = new Set<number>();
  readonly calls: string[] = [];
  readonly faults: string[] = [];

  constructor(r: Rig, kind: string) {
    const note = (call: string, id: number, there: boolean) => {
      this.calls.push(`${call} ${id}`);
      if (this.ids.has(id) !== there) this.faults.push(`${call} ${kind} ${id} at tick ${r.client.tick}`);
    };
    r.client.onRemove(kind, (_, id) => (note('remove', id, true), this.ids.delete(id)));
    r.client.onChange(kind, (_, __, id) => note('change', id, true));
    r.client.onAdd(kind, (_, id) => (note('add', id, false), this.ids.add(id)));
  }
}

const ship = (id: number, at = 0, channel = 0): ServerRow => ({ channel, id, kind: SHIP, values: [at, `ship ${id}`] });
const reloaded = kinds.map((k) => ({ ...k, fields: k.fields.map((f) => ({ ...f, bits: f.bits === 16 ? 20 : f.bits })) }));

test('between rounds, nothing is drawn ahead, and so nothing is corrected', async (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  node.takeOver([...kinds, { name: 'overtime.match', fields: [{ name: 'state', bits: 8 }] }]);
  await predict(r);
  const corrections = (state: number) => {
    for (let i = 0; i < 10; i++) {
      r.pongs();
      const stuck = { channel: 0, id: 1, kind: SHELL, values: [0] }; // the module expects it to fly
      node.send([stuck, { channel: 0, id: 2, kind: kinds.length, values: [state] }]);
    }
    return r.client.foresight!.corrections;
  };
  assert.equal(corrections(2), 0);
  assert.ok(corrections(1) > 0);
});

async function playAtRandom(t: TestContext, seed: number): Promise<void> {
  const roll = random(seed);
  const r = new Rig(t);
  const node = new Node(r, kinds);
  const pages = new Map([['ship', [new Sprites(r, 'ship')]], ['shell', [new Sprites(r, 'shell')]]]);
  const ships = new Map<number, ServerRow>();
  const inputs: { seq: number; tick: number; buttons: number }[] = [];
  let [shells, nextShell, ack, buttons, hidden, predicted] = [[] as ServerRow[], 50, 0, 0, false, 0];
  r.client.controls(() => ({ buttons }));
  await predict(r);

  for (let step = 0; step < 400; step++) {
    if (roll(40) === 0) node.takeOver(roll(2) ? kinds : reloaded);
    if (roll(100) === 0 || (r.client.foresight as Prediction).retired) await predict(r);
    if (roll(60) === 0) hidden = !hidden;
    if (roll(80) === 0) for (const [kind, list] of pages) list.push(new Sprites(r, kind));
    for (const s of r.socket.sent.flatMap((m) => Array.from({ length: m.samplesLength() }, (_, i) => m.samples(i)!))) {
      if (s.seq() > (inputs.at(-1)?.seq ?? ack)) inputs.push({ seq: s.seq(), tick: s.tick(), buttons: s.buttons() });
    }
    r.pongs();

    shells = shells.map((s) => ({ ...s, values: [(s.values[0] as number) + 10] })).filter(() => roll(12) > 0);
    while (inputs[0] && inputs[0].tick <= node.tick + 1) {
      const input = inputs.shift()!;
      ack = input.seq;
      if (input.buttons && roll(5) > 0) shells.push({ channel: 0, id: nextShell++, kind: SHELL, values: [0] });
    }
    const id = 2 + roll(8);
    if (roll(3) === 0) ships.delete(id);
    else ships.set(id, ship(id, roll(100), [0, NEAR, OWN][roll(3)]));
    const body = { channel: 0, id: 1, kind: BODY, values: [0] };
    node.send([body, ...ships.values(), ...shells, { channel: OWN, id: 0, kind: ACK, values: [ack] }]);

    for (const [kind, list] of pages) {
      const state = r.client.state.each(kind).map((row) => row.id);
      for (const page of list) assert.deepEqual(state.filter((n) => !page.ids.has(n)), [], `${kind} without a sprite`);
    }
    assert.deepEqual(r.client.state.each('shell').map((s) => r.client.serverId(s.id)).sort(), shells.map((s) => s.id).sort());
    for (let frames = hidden ? 0 : 2; frames > 0; frames--) {
      r.pass(10);
      buttons = roll(8) === 0 ? 1 : 0;
      for (const [kind, list] of pages) {
        const rows = r.client.rows(kind);
        assert.equal(new Set(rows.map((row) => row.id)).size, rows.length, 'an id is listed once');
        for (const row of rows) {
          assert.ok(list.every((page) => page.ids.has(row.id)), `${kind} ${row.id} is drawn without a sprite`);
          if (kind === 'ship') assert.equal(r.client.text(row['name']!), `ship ${row.id}`);
          if (row.id >= MADE && r.client.serverId(row.id) !== row.id) predicted++;
        }
      }
    }
  }

  r.socket.lose(4004);
  assert.ok(predicted > 0 && r.client.stats().reconnects > 0, 'the run covers prediction and failover');
  for (const [kind, list] of pages) {
    const final = r.client.state.each(kind);
    assert.deepEqual(r.client.rows(kind), final);
    for (const page of list) assert.deepEqual([page.faults, page.ids], [[], new Set(final.map((row) => row.id))]);
  }
}

for (let seed = 1; seed <= 12; seed++) {
  test(`sprites follow the rows of a random match, seed ${seed}`, (t) => playAtRandom(t, seed));
}

test('a row that stays causes no call at a failover, a reload or a change of channel', (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  const page = new Sprites(r, 'ship');
  node.send([ship(1), ship(2)]);
  const name = r.client.state.one('ship', 2)!['name']!;
  node.takeOver();
  node.send([ship(1), ship(2, 0, NEAR)]); // which numbers the second name first
  node.takeOver(reloaded);
  node.send([ship(1, 0, OWN), ship(1), ship(2)]);
  assert.deepEqual(page.calls, ['add 1', 'add 2']);
  assert.equal(r.client.text(name), 'ship 2', 'a number that the page has kept');
});

test('a row that is drawn is removed when it leaves the screen, also if a field is named id', (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  const page = new Sprites(r, 'card');
  for (let i = 0; i < 5; i++) node.send([{ channel: 0, id: 3, kind: CARD, values: [42] }]);
  assert.deepEqual(r.client.rows('card'), [{ id: 42 }]);
  node.send([]);
  assert.deepEqual([r.client.rows('card'), page.calls], [[{ id: 42 }], ['add 3']]);
  for (let i = 0; i < 3; i++) node.send([]);
  assert.deepEqual([page.calls, r.client.rows('card')], [['add 3', 'remove 3'], []]);
});

test('a callback may draw, and an unsubscribed one is not called again', (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  const seen: number[][] = [];
  const stop = r.client.onAdd('ship', (_, id) => {
    seen.push([id, r.client.rows('ship', r.client.tick).length]);
    if (id === 2) stop();
  });
  node.send([ship(1), ship(2), ship(3)]);
  assert.deepEqual(seen, [[1, 3], [2, 3]]);
});

test('what stays on screen after the end is the final state, also for a page that draws at each tick', (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  let drawn: number[] = [];
  r.client.on('tick', () => (drawn = r.client.rows('ship').map((s) => s['x']!)));
  for (let at = 1; at <= 10; at++) node.send([ship(1, at)]);
  assert.ok(drawn[0]! < 10);
  r.socket.say(bye(4004, 'finished'));
  r.socket.lose(4004);
  assert.deepEqual(drawn, [10]);
  r.pass(1000);
  assert.deepEqual([r.client.moment(), r.client.rows('ship')[0]!['x']], [node.tick, 10]);
});

test('the state keeps its texts through connections that bring only some texts', (t) => {
  const r = new Rig(t);
  const node = new Node(r, kinds);
  node.send([ship(1)]);
  const name = r.client.state.each('ship')[0]!['name']!;
  for (let i = 0; i < 3; i++) {
    node.takeOver();
    r.socket.say(texts({ 1: 'of a state that never arrives' }));
    assert.equal(r.client.text(name), 'ship 1');
  }
});
