// The date and time of a match.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Ahead } from '../src/client/ahead.js';
import { MatchTime } from '../src/client/time.js';
import type { View } from '../src/client/view.js';
import { Fake } from './fakerules.js';
import { Rig } from './rig.js';
import { random } from './world.js';

const DATE = Date.UTC(2031, 0, 1);

test('the time runs on smoothly and never goes back, however late frames are', () => {
  const time = new MatchTime();
  const next = random(1);
  assert.equal(time.at(5), 0);
  let [last, arrives] = [0, 0];
  for (let now = 0; now < 20_000; now += 10) {
    const silent = now > 5000 && now < 8000;
    if (now >= arrives && !silent) {
      time.arrived(DATE + now - (now === 8000 ? 3000 : next(60)), now);
      arrives = now + 30;
    }
    const shown = time.at(now);
    assert.ok(shown - last >= 9 && shown <= DATE + now && shown > DATE + now - 70, `${shown - DATE} at ${now}`);
    last = shown;
  }
  time.arrived(DATE + 86_400_000, 20_000);
  assert.equal(time.at(20_000), DATE + 86_400_000, 'it follows a jump at once');
});

test('a game without a clock has the time 0', (t) => {
  assert.equal(new Rig(t).join().client.now(), 0);
});

test('a prediction module gets the clock if the game has one and the module takes it', () => {
  const got: number[][] = [];
  const withClock = Object.assign(new Fake(), { clock: (...v: number[]) => void got.push(v) });
  const clock = { state: 1, clockTick: 7, clockHigh: 448, clockLow: 2 ** 32 - 1 };
  for (const [module, match] of [[withClock, clock], [withClock, { state: 1 }], [new Fake(), clock]] as const) {
    const samples = () => ({ done: undefined, after: () => [] });
    const player = { here: () => true, roster: () => [], samples, controls: () => ({}) };
    const view = { tick: 9, parts: [], one: () => match } as unknown as View;
    new Ahead(module, { hz: 30, kinds: [], player: 1 }, player, 0).update(view, 9, 0, undefined);
  }
  assert.deepEqual(got, [[7, 448, 2 ** 32 - 1]]);
});
