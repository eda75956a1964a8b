// The date and time of a match.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Clock } from '../src/client/clock.js';
import { MatchTime } from '../src/client/time.js';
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

test('an input delay is never more than a round trip and a tick', () => {
  for (const [rtt, want] of [[200, 3], [0, 1]] as const) {
    const clock = new Clock(30);
    clock.pong(clock.ping(1000), { tick: 100, fracUs: 0, heldUs: 0, latenessMs: 0 } as never, 1000 + rtt);
    clock.restart(130, 2000);
    clock.pong(clock.ping(2000), { tick: 130, fracUs: 0, heldUs: 0, latenessMs: 0 } as never, 2000 + rtt);
    assert.equal(Math.round(clock.inputTick(3000)! - clock.drawnTick(3000, 3)!), want);
  }
});
