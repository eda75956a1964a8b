// Back-off, outbox, clock, timeline.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Backoff } from '../src/client/backoff.js';
import { Clock } from '../src/client/clock.js';
import { Commands, Inbox, MAX_PENDING_COMMANDS, MAX_PENDING_SAMPLES, Samples } from '../src/client/outbox.js';
import { Timeline } from '../src/client/timeline.js';

const moment = { tick: 1, shown: 0, frac: 0 };
const seqs = (s: { seq: number }[]) => s.map((x) => x.seq);

/** Small seeded generator for repeatable jitter. */
function random(seed: number): () => number {
  return () => ((seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32);
}

test('back-off doubles its ceiling up to the limit, and the wait is anywhere below it', () => {
  const most = new Backoff({ firstMs: 100, maxMs: 1000, random: () => 0.999999 });
  assert.deepEqual([1, 2, 3, 4, 5, 6].map(() => Math.round(most.next())), [100, 200, 400, 800, 1000, 1000]);
  most.reset();
  assert.equal(Math.round(most.next()), 100);
  assert.equal(new Backoff({ random: () => 0 }).next(), 0);
});

test('samples are numbered without gaps, kept until answered, and go out again on a new connection', () => {
  const s = new Samples();
  for (let i = 0; i < 3; i++) s.add({}, moment);
  assert.deepEqual(seqs(s.take()), [1, 2, 3]);
  assert.deepEqual(seqs(s.take()), []);
  s.answered(1);
  s.add({}, moment);
  assert.deepEqual(seqs(s.take()), [4]);
  s.restart(2);
  assert.deepEqual(seqs(s.take()), [3, 4]);
  s.answered(4);
  assert.equal(s.unanswered, 0);
  assert.equal(s.add({}, moment)!.seq, 5);
});

test('samples go out in batches of at most 32', () => {
  const s = new Samples();
  for (let i = 0; i < 40; i++) s.add({}, moment);
  assert.equal(s.take().length, 32);
  assert.equal(s.take().length, 8);
});

test('a client without memory numbers its samples and commands on from what the server has', () => {
  const s = new Samples();
  s.restart(17);
  assert.equal(s.add({}, moment)!.seq, 18);
  const c = new Commands();
  c.add(new Uint8Array([1])); // before the welcome
  c.restart(5, true);
  assert.equal(c.take()!.number, 6);
  assert.equal(c.add(new Uint8Array([2])), 7);
});

test('unanswered samples and commands are bounded', () => {
  const s = new Samples();
  for (let i = 0; i < MAX_PENDING_SAMPLES; i++) assert.ok(s.add({}, moment));
  assert.equal(s.add({}, moment), undefined);
  s.answered(1);
  assert.equal(s.add({}, moment)!.seq, MAX_PENDING_SAMPLES + 1);
  const c = new Commands();
  for (let i = 0; i < MAX_PENDING_COMMANDS; i++) assert.ok(c.add(new Uint8Array(1)));
  assert.equal(c.add(new Uint8Array(1)), 0);
  assert.throws(() => c.add(new Uint8Array(1025)), RangeError);
});

test('commands go out once a connection, in order, until they are answered', () => {
  const c = new Commands();
  for (let i = 1; i <= 3; i++) c.add(new Uint8Array([i]));
  assert.deepEqual([c.take()!.number, c.take()!.number, c.take()!.number, c.take()], [1, 2, 3, undefined]);
  c.answered(1);
  c.restart(1, false);
  assert.deepEqual([c.take()!.number, c.take()!.number, c.take()], [2, 3, undefined]);
});

test('reliable messages are handed on once, in order', () => {
  const inbox = new Inbox();
  inbox.restart(2);
  const got = [3, 4, 4, 3, 5, 9, 10].flatMap((number) => {
    inbox.accept({ number, kind: 0, data: new Uint8Array(0) });
    return inbox.release().map((m) => [m.number, m.missed ?? 0]);
  });
  assert.deepEqual(got, [[3, 0], [4, 0], [5, 0], [9, 3], [10, 0]]);
});

test('of messages that nobody listens to the newest are kept, and the next says how many are gone', () => {
  const inbox = new Inbox();
  for (let number = 1; number <= 1030; number++) inbox.accept({ number, kind: 0, data: new Uint8Array(1) });
  assert.deepEqual(inbox.release().map((m) => [m.number, m.missed])[0], [7, 6]);
  for (const number of [1031, 1032]) inbox.accept({ number, kind: 0, data: new Uint8Array(2 ** 20) });
  assert.deepEqual(inbox.release().map((m) => [m.number, m.missed]), [[1032, 1]]);
});

test('the round trip is the median of the pings, and a pong that answers none is ignored', () => {
  const c = new Clock(30);
  const at = (ms: number) => ({ tick: Math.floor(ms / 100) * 3, fracUs: (ms % 100) * 1000, latenessMs: 0, heldUs: 0 });
  for (const [sent, out, back] of [[100, 80, 10], [1100, 12, 12], [2100, 5, 90]] as const) {
    assert.ok(c.pong(c.ping(sent), at(sent + out), sent + out + back));
  }
  assert.equal(c.pong(12345, at(0), 3000), false);
  assert.equal(c.rtt, 90);
});

test('frames that have waited for the program do not delay the screen', () => {
  const line = new Timeline(30, 1);
  for (let tick = 0; tick <= 30; tick++) line.arrived(tick, (tick * 1000) / 30);
  const calm = line.delay;
  for (let tick = 31; tick <= 42; tick++) line.arrived(tick, 1400, 400);
  assert.equal(line.delay, calm);
});

/** When the server stands still for once, if it does, ms. */
const STALL_AT = 30_000;

/**
 * Plays a minute over a network and returns how late controls were at the 99th percentile, ms, and the extremes of the clock's speed; after is the
 * median from ten seconds after the stall on.
 */
function controls(rttMs: number, jitterMs: number, stallEvery: number, lose = 0, stallMs = 0) {
  const hz = 30, rnd = random(11), c = new Clock(hz);
  type Event = { at: number; run: (now: number) => void };
  const events: Event[] = [];
  const plan = (at: number, run: (now: number) => void) => {
    let i = events.length;
    while (i > 0 && events[i - 1]!.at > at) i--;
    events.splice(i, 0, { at, run });
  };
  const last = [0, 0];
  const way = (n: 0 | 1, now: number) => {
    let at = now + rttMs / 2 + (rnd() - 0.5) * jitterMs;
    if (stallEvery > 0 && at % stallEvery < 200) at += 200 - (at % stallEvery);
    if (at > STALL_AT && at < STALL_AT + stallMs) at = STALL_AT + stallMs;
    return (last[n] = Math.max(last[n]!, at));
  };
  let lost = 0, newest = 0;
  const stood = (now: number) => Math.max(0, Math.min(stallMs, now - STALL_AT));
  const truth = (now: number) => ((now - stood(now) + 50_000) * hz) / 1000 - lost;
  const late: number[] = [], later: number[] = [];
  let slow = Infinity, fast = 0, sent = 0, before = 0, resyncs = 0;
  const ping = (now: number) => {
    const v = c.ping(now);
    plan(way(0, now), (up) => {
      const tick = truth(up), latenessMs = newest;
      plan(way(1, up), (down) => c.pong(v, { tick: Math.floor(tick), fracUs: ((tick % 1) * 1e6) / hz, latenessMs, heldUs: 0 }, down));
    });
    plan(now + 1000, ping);
  };
  const tick = (now: number) => {
    const n = Math.round(truth(now));
    if (stood(now) === 0 || stood(now) === stallMs) plan(way(1, now), (at) => c.frame(n, at, 0, 0));
    plan(now + 1000 / hz, tick);
  };
  const screen = (now: number) => {
    const t = c.inputTick(now);
    if (t !== undefined) {
      const speed = ((t - before) / 10) * (1000 / hz);
      if (now > 1000) { slow = Math.min(slow, speed); fast = Math.max(fast, speed); }
      if (before > 0 && Math.abs(speed - 1) > 0.051) resyncs++;
      before = t;
      if (Math.floor(t) > sent) {
        const aim = (sent = Math.floor(t));
        plan(way(0, now), (at) => {
          newest = ((truth(at) - aim) * 1000) / hz;
          if (now > 15_000) late.push(newest);
          if (now > STALL_AT + 12_000) later.push(newest);
        });
      }
    }
    plan(now + 10, screen);
  };
  for (const f of [ping, tick, screen]) plan(0, f);
  for (let e = events.shift()!; e.at < 75_000; e = events.shift()!) {
    if (e.at > 12_000) lost = lose;
    e.run(e.at);
  }
  const at = (all: number[], share: number) => all.sort((a, b) => a - b)[Math.floor(all.length * share)]!;
  return { p99: at(late, 0.99), p50: at(late, 0.5), after: at(later, 0.5), slow, fast, resyncs };
}

test('controls arrive in time over wifi, 4g and a bad network, on a clock that keeps its pace within 5 %', () => {
  for (const [name, rtt, jitter, stalls] of [['wifi', 20, 8, 60_000], ['4g', 60, 25, 15_000], ['bad', 150, 60, 3000]] as const) {
    const r = controls(rtt, jitter, stalls);
    assert.ok(r.p99 < 1000 / 30, `${name}: late by ${r.p99} ms at the 99th percentile`);
    assert.ok(r.p50 > -230, `${name}: early by ${-r.p50} ms`);
    assert.ok(r.slow > 0.949 && r.fast < 1.051 && r.resyncs === 0, `${name}: speed ${r.slow} to ${r.fast}, set anew ${r.resyncs} times`);
  }
});

test('the clock is set anew only where it is more than 10 ticks off', () => {
  assert.equal(controls(20, 8, 0, 5).resyncs, 0);
  assert.equal(controls(20, 8, 0, 40).resyncs, 1);
});

test('ten seconds after the server stood still controls are made no earlier than if it had not', () => {
  for (const [rtt, jitter] of [[20, 8], [60, 0], [60, 25], [150, 60]] as const) {
    const calm = controls(rtt, jitter, 0).after;
    for (const stall of [300, 700, 1500]) {
      const { after } = controls(rtt, jitter, 0, 0, stall);
      assert.ok(after > calm - 10, `${rtt} ms: early by ${-after} ms after a stall of ${stall} ms, by ${-calm} ms without`);
    }
  }
});

/** Plays frames with jitter on a screen of 60 Hz and reports how it looked. */
function play(jitterMs: number, seconds: number) {
  const rnd = random(7);
  const line = new Timeline(30, 1);
  const frames: { tick: number; at: number }[] = [];
  let last = 0;
  for (let tick = 1; tick < seconds * 30; tick++) {
    last = Math.max(last, (tick * 1000) / 30 + 500 + rnd() * jitterMs); // TCP keeps the order
    frames.push({ tick, at: last });
  }
  let drawn = 0, worst = 0, before = 0, slow = Infinity, fast = 0, delay = 0, next = 0;
  for (let now = 600; now < seconds * 1000; now += 1000 / 60) {
    while (next < frames.length && frames[next]!.at <= now) line.arrived(frames[next]!.tick, frames[next++]!.at);
    const at = line.at(now);
    if (now > 3000) {
      const speed = (at - before) * 2; // half a tick a refresh is 1
      slow = Math.min(slow, speed);
      fast = Math.max(fast, speed);
      drawn++;
      if (at > frames[next - 1]!.tick) worst++;
      delay = Math.max(delay, line.delay);
    }
    before = at;
  }
  return { starved: worst / drawn, slow, fast, delay };
}

test('the timeline keeps within 2.2 frames of a steady stream and at an even speed', () => {
  const r = play(4, 30);
  assert.equal(r.starved, 0);
  assert.ok(r.delay <= 2.2, `delay ${r.delay}`);
  assert.ok(r.slow >= 0.955 && r.fast <= 1.035, `speed ${r.slow} to ${r.fast}`);
});

test('the timeline keeps its distance when frames come irregularly', () => {
  const r = play(40, 60);
  assert.ok(r.starved <= 0.001, `starved ${r.starved}`);
  assert.ok(r.delay > 1.8 && r.delay < 4, `delay ${r.delay}`);
  assert.ok(r.slow >= 0.955 && r.fast <= 1.035, `speed ${r.slow} to ${r.fast}`);
});

test('after a stall the timeline jumps to the present instead of playing what was missed', () => {
  const line = new Timeline(30, 1);
  for (let tick = 1; tick <= 30; tick++) line.arrived(tick, tick * 33.3);
  line.at(1000);
  for (let tick = 31; tick <= 90; tick++) line.arrived(tick, 3000);
  for (let tick = 91; tick <= 160; tick++) line.arrived(tick, tick * 33.3);
  const at = line.at(160 * 33.3);
  assert.ok(at > 155 && at < 160, `at ${at}`);
});

/** Plays two minutes at 30 Hz over a link that loses packets; a loss holds up all that follows for a round trip and more. */
function lossy(rttMs: number, loss: number) {
  const rnd = random(3), line = new Timeline(30, 1), clock = new Clock(30);
  const due: number[] = [];
  for (let tick = 0; tick < 3600; tick++) {
    let at = (tick * 1000) / 30 + rttMs / 2 + rnd() * 4;
    for (let wait = rttMs + 60; rnd() < loss; wait = 2 * rttMs + 200) at += wait;
    due.push(Math.max(at, due.at(-1) ?? 0));
  }
  clock.pong(clock.ping(0), { tick: 0, fracUs: rttMs * 500, latenessMs: 0, heldUs: 0 }, rttMs);
  const lags: number[] = [];
  let [next, shown, back] = [1, 0, 0];
  for (let now = 500; now < 115_000; now += 1000 / 60) {
    for (; due[next]! <= now; next++) {
      clock.frame(next, due[next]!, 0, line.behind);
      line.arrived(next, due[next]!);
    }
    const at = line.at(now);
    if (at < shown) back++;
    shown = at;
    lags.push(((clock.inputTick(now)! - at) * 1000) / 30);
  }
  return { back, lag: lags.sort((a, b) => a - b)[Math.floor(lags.length * 0.75)]! };
}

test('under packet loss the picture never goes back in time', () => {
  for (const loss of [0.01, 0.02, 0.05]) assert.equal(lossy(200, loss).back, 0);
});

test('under packet loss input stays within the reach of lag compensation', () => {
  const { lag } = lossy(100, 0.02);
  assert.ok(lag > 250 && lag <= 405, `${lag} ms from the screen to the tick of the input`);
});

test('when the server has lost a second, the timeline is behind the newest frame again soon', () => {
  const line = new Timeline(30, 1);
  let at = 0;
  for (let tick = 1; tick <= 330; tick++) {
    const now = (tick * 1000) / 30 + (tick > 60 ? 1000 : 0);
    line.arrived(tick, now);
    at = line.at(now);
  }
  assert.ok(at > 327 && at < 329, `at ${at}`);
});
