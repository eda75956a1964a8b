// The client's side of the game's rules, in front of rules that are made by hand: what it hands them, and what it makes of their answers.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Ahead } from '../src/client/ahead.js';
import type { SampleData } from '../src/client/messages.js';
import { View } from '../src/client/view.js';
import { Fake, MADE } from './fakerules.js';
import { frame, type KindSpec, tables } from './frames.js';
import { random } from './world.js';
import { open } from '../src/client/messages.js';
import { decode, viewHash } from '../src/client/channel.js';

const specs: KindSpec[] = [
  { name: 'body', fields: [{ name: 'x', bits: 16, linear: true, jump: 500 }] },
  { name: 'shell', fields: [{ name: 'x', bits: 16, linear: true }] },
];
const kinds = tables(specs);

function viewOf(tick: number, rows: [id: number, kind: number, x: number][]): View {
  const v = new View(kinds, 1);
  const bytes: number[] = [];
  const small: number[] = [];
  const wide: number[] = [];
  let last = 0;
  for (const [id, kind, x] of rows) {
    bytes.push(id - last, 0b11);
    last = id;
    small.push(kind, -128);
    wide.push(x);
  }
  const spec = { tick, keyframe: true, epoch: 1, rows: bytes, small, wide };
  const hash = viewHash(decode(new Map(), open(frame(spec)), 1, tick, kinds));
  assert.equal(v.apply(open(frame({ ...spec, hash }))), 'tick');
  return v;
}

function player(waiting: SampleData[], rules = new Fake()) {
  const p = { axis: 0, buttons: 0 };
  const ahead = new Ahead(rules, { hz: 30, kinds, player: 7 }, {
    here: () => true,
    roster: () => [],
    samples: () => ({ done: undefined, after: () => waiting }),
    controls: () => ({ axes: [p.axis], buttons: p.buttons }),
  }, 2);
  return { p, ahead };
}

const sample = (seq: number, tick: number, axis: number, buttons = 0): SampleData => ({ seq, tick, shown: 0, frac: 0, axes: [axis], buttons });

test('unanswered controls are played, and of the tick that has begun the part that has passed', () => {
  const { p, ahead } = player([sample(1, 101, 4), sample(2, 102, 6)]);
  ahead.update(viewOf(100, [[1, 0, 1000]]), 102, 0, undefined);
  p.axis = 8;
  assert.deepEqual(ahead.show('body', [{ id: 1, x: 990 }, { id: 2, x: 5 }] as never, 102.5, 0).map((r) => ({ ...r })), [{ id: 1, x: 1014 }, { id: 2, x: 5 }]);
  assert.deepEqual(ahead.show('other', [], 102.5, 0), []);
});

test('a correction fades, and a teleport is one', () => {
  for (const [by, first] of [[60, 1000], [600, 1600]] as const) {
    const { ahead } = player([]);
    ahead.update(viewOf(100, [[1, 0, 1000]]), 103, 0, undefined);
    const x = (now: number) => ahead.show('body', [], 103, now)[0]!['x']!;
    assert.equal(x(0), 1000);
    ahead.update(viewOf(101, [[1, 0, 1000 + by]]), 103, 0, ahead.was(103));
    assert.equal(ahead.corrections, 1);
    assert.equal(x(0), first);
    assert.ok(Math.abs(x(60) - (1000 + by - (by === 60 ? 60 / Math.E : 0))) < 0.01);
    ahead.update(viewOf(102, [[1, 0, 1000 + by]]), 103, 1000, ahead.was(103));
    assert.equal(ahead.corrections, 1, 'the next state is as foreseen');
  }
});

test('a shell is there when the key goes down, and keeps its id when it comes from the server', () => {
  const waiting: SampleData[] = [];
  const { p, ahead } = player(waiting);
  const shells = (at: number, rows: object[] = []) => ahead.show('shell', rows as never, at, 0).map((r) => ({ ...r }));
  ahead.update(viewOf(100, [[1, 0, 1000]]), 102, 0, undefined);
  assert.deepEqual(shells(102.5), []);
  p.buttons = 1;
  const id = MADE + 103;
  assert.deepEqual(shells(102.5), [{ id, x: 1000 }]);
  waiting.push(sample(1, 103, 0, 1));
  p.buttons = 0;
  assert.deepEqual(shells(104.5), [{ id, x: 1015 }]);
  const was = ahead.was(104.5);
  waiting.length = 0;
  ahead.update(viewOf(103, [[1, 0, 1000], [9, 1, 1000]]), 104.5, 0, was);
  assert.deepEqual(shells(104.5, [{ id: 9, x: 1000 }]), [{ id, x: 1015 }], 'without a jump');
  assert.equal(ahead.corrections, 0);
  ahead.update(viewOf(110, [[1, 0, 1000]]), 112, 100, ahead.was(112));
  assert.deepEqual(shells(112, [{ id: 9, x: 1050 }]), [], 'its past is not shown when it is gone');
});

test('a shell is confirmed by the nearest new row of its own side', () => {
  class WithOthers extends Fake {
    override play(to: number): number {
      const words = super.play(to);
      const out = new Int32Array(this.memory.buffer, this.result(), words);
      for (let at = 1; at < words; at += out[at + 2]! & 1 ? 5 : 4) if (out[at] === 7) out[at + 2]! |= 4;
      return words;
    }
  }
  const shells = (...rows: [number, number, number][]) => {
    const waiting = [sample(1, 101, 0, 1)];
    const { ahead } = player(waiting, new WithOthers());
    ahead.update(viewOf(100, [[1, 0, 1000]]), 102, 0, undefined);
    ahead.show('shell', [], 102, 0);
    const was = ahead.was(102);
    waiting.length = 0;
    ahead.update(viewOf(101, [[1, 0, 1000], ...rows]), 102, 0, was);
    return ahead.show('shell', [], 102, 0).map((r) => [r.id, r['x']]);
  };
  assert.deepEqual(shells([7, 1, 50]), [[7, 60]]);
  assert.deepEqual(shells([8, 1, 50], [9, 1, 1000]), [[8, 60], [MADE + 101, 1010]]);
});

test('rows that prediction leaves as they are stay the same objects, and so does their list', () => {
  const { ahead } = player([]);
  const view = (tick: number, x: number) => viewOf(tick, [[1, 0, 1000], [2, 0, x]]);
  const onScreen = [{ id: 1, x: 1000 }, { id: 2, x: 5 }, { id: 3, x: 7 }];
  ahead.update(view(100, 5), 102, 0, undefined);
  const before = ahead.show('body', onScreen, 102.5, 0);
  assert.equal(ahead.show('body', onScreen, 102.9, 0), before);
  ahead.update(view(101, 6), 103, 10, ahead.was(103));
  const after = ahead.show('body', onScreen, 103.1, 10);
  assert.deepEqual(after.map((row, i) => row === before[i]), [true, false, true]);
});

test('what prediction keeps from frame to frame changes nothing that it shows', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const roll = random(seed);
    const waiting: SampleData[] = [];
    const [kept, plain] = [player(waiting), player(waiting)];
    const insides = plain.ahead as unknown as { rows: Map<number, object>; lastShown: Map<number, unknown> };
    const forget = () => {
      insides.lastShown.clear();
      for (const row of insides.rows.values()) Object.assign(row, { resting: undefined, adjusted: undefined });
    };
    const rows = new Map<number, [number, number, number]>([[1, [1, 0, 0]]]);
    let onScreen = viewOf(100, []);
    for (let tick = 101; tick < 200; tick++) {
      const id = 2 + roll(10);
      if (roll(4) === 0) rows.delete(id);
      else if (roll(2) === 0) rows.set(id, [id, id % 2, roll(100)]);
      const view = viewOf(tick, [...rows.values()].sort((a, b) => a[0] - b[0]));
      const controls = { axis: roll(4) === 0 ? 3 : 0, buttons: roll(8) === 0 ? 1 : 0 };
      forget();
      const was = [kept.ahead.was(tick + 2), plain.ahead.was(tick + 2)];
      waiting.splice(0, waiting.length - 1);
      waiting.push(sample(tick, tick + 2, controls.axis, controls.buttons));
      [kept, plain].forEach(({ p, ahead }, i) => {
        forget();
        ahead.update(view, tick + 2, tick * 33, was[i]);
        Object.assign(p, controls);
      });
      for (const part of [0.1, 0.6]) {
        for (const kind of ['body', 'shell']) {
          const args = [kind, onScreen.sharedRows(kind) as never, tick + 2 + part, (tick + part) * 33] as const;
          forget();
          assert.deepEqual(kept.ahead.show(...args), plain.ahead.show(...args), `seed ${seed}, tick ${tick}`);
        }
      }
      if (roll(3) === 0) onScreen = view;
    }
  }
});

test('a row that prediction has removed is not drawn from the past instead', () => {
  const rules = new Fake();
  rules.play = () => (new Int32Array(rules.memory.buffer, rules.result()).set([1, 9, 0, 0]), 4);
  const { ahead } = player([], rules);
  ahead.update(viewOf(100, [[9, 1, 1000]]), 103, 0, undefined);
  assert.deepEqual(ahead.show('shell', [{ id: 9, x: 980 }], 103, 0), []);
});

test('when a round ends, a row returns from its prediction gradually', () => {
  const { ahead } = player([sample(1, 101, 10)]);
  ahead.update(viewOf(100, [[1, 0, 1000]]), 104, 0, undefined);
  const onScreen = [{ id: 1, x: 1000 }];
  assert.equal(ahead.show('body', onScreen, 104, 0)[0]!['x'], 1040);
  const drawn = [75, 150, 300].map((now) => ahead.showPaused('body', onScreen, now)[0]!['x']);
  assert.deepEqual(drawn, [1030, 1020, 1000]);
  assert.equal(ahead.show('body', onScreen, 104, 400)[0]!['x'], 1040);
});
