// Input must reach the server before its tick, also after the latency has changed. In virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Clock } from '../src/client/clock.js';

const HZ = 30;
const TICK_MS = 1000 / HZ;
const PING_MS = 1000;

/** One-way latencies in ms, by the time at which a message is sent. */
interface Network {
  up(now: number): number;
  down(now: number): number;
}

/** Plays for 20 s, and returns when each input was made and how late it arrived, in ms; negative is early. */
function play(network: Network): { at: number; late: number }[] {
  const clock = new Clock(HZ);
  const due = new Map<number, (() => void)[]>();
  const after = (ms: number, f: () => void) => due.set(now + ms, [...(due.get(now + ms) ?? []), f]);
  const inputs: { at: number; late: number }[] = [];
  let [now, stepped, sampled, latenessMs] = [0, 0, 0, 0];
  for (; now < 20_000; now++) {
    for (const f of due.get(now) ?? []) f();
    if (now % PING_MS === 0) {
      const value = clock.ping(now);
      after(network.up(now), () => {
        const pong = { tick: stepped, fracUs: (now - stepped * TICK_MS) * 1000, latenessMs, heldUs: 0 };
        after(network.down(now), () => clock.pong(value, pong, now));
      });
    }
    if (now >= (stepped + 1) * TICK_MS) {
      const tick = ++stepped;
      after(network.down(now), () => clock.frame(tick, now));
    }
    const tick = Math.floor(clock.inputTick(now) ?? 0);
    if (tick > sampled) {
      sampled = tick;
      const late = now + network.up(now) - tick * TICK_MS;
      inputs.push({ at: now, late });
      after(network.up(now), () => (latenessMs = late));
    }
  }
  return inputs;
}

const rise = (at: number, from: number, to: number) => (now: number) => (now < at ? from : to);

for (const [name, at, network] of [
  ['in both directions', 3500, { up: rise(3500, 1, 100), down: rise(3500, 1, 100) }],
  ['upstream only', 3500, { up: rise(3500, 1, 100), down: () => 1 }],
  // Frames wait for a page that is busy loading, which hides a part of the rise downstream.
  ['while the page loads', 300, { up: rise(300, 1, 100), down: (now: number) => (now < 5 ? 1 : now < 300 ? 50 : 100) }],
] as const) {
  test(`input is on time again soon after the latency rises ${name}`, () => {
    const settled = at + 2 * PING_MS + 2000; // two pings, and 100 ms at a rate of 5 %
    const late = play(network).filter((input) => input.at > settled && input.late > 0);
    assert.equal(late.length, 0, `input is late until ${late.at(-1)?.at} ms`);
  });
}

test('one slow ping does not make input earlier', () => {
  const earliest = (network: Network) => Math.min(...play(network).map((input) => input.late));
  const calm = earliest({ up: () => 20, down: () => 20 });
  assert.ok(earliest({ up: (now) => (now === 5000 ? 220 : 20), down: () => 20 }) > calm - 2);
});
