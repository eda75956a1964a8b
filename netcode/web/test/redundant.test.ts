// Redundant connections open when frames stall, hide the stalls, and end without harm.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { LossPolicy, Reorder } from '../src/client/loss.js';
import type { Options } from '../src/client/options.js';
import { copies, frame, pong } from './frames.js';
import { type FakeSocket, Rig } from './rig.js';

/** A server at 30 Hz whose main connection can be held up. */
class Link {
  readonly r: Rig;
  readonly main: FakeSocket;
  tick = 100;
  /** Messages after the welcome and the keyframe, and how many of them the main connection has delivered. */
  private readonly sent: ArrayBuffer[] = [];
  private delivered = 0;
  private readonly copied = new Map<FakeSocket, number>();
  private pings = 0;

  constructor(t: TestContext, o: Partial<Options> = {}, redundancy = true) {
    this.r = new Rig(t, o).join({ redundancy });
    this.main = this.r.socket;
    this.r.client.controls(() => ({ buttons: 1 }));
    this.play(70); // stalls after a large message, such as the welcome, do not count
  }

  get extras(): FakeSocket[] {
    return this.r.sockets.slice(1).filter((s) => s.closedWith === undefined);
  }

  play(ticks: number, stalled = false, pass = (ms: number) => this.r.pass(ms)): void {
    for (let i = 0; i < ticks; i++) {
      pass(Math.round(1000 + ((++this.tick - 100) * 1000) / 30) - this.r.now);
      for (const m of this.main.sent.slice(this.pings)) if (m.ping()) this.sent.push(pong(m.ping(), this.tick, 0, -30));
      this.pings = this.main.sent.length;
      for (const s of this.extras.filter((x) => !this.copied.has(x))) {
        s.open();
        this.copied.set(s, this.sent.length);
      }
      this.sent.push(frame({ tick: this.tick }));
      if (!stalled) this.main.say(...this.sent.slice(this.delivered, (this.delivered = this.sent.length)));
      const extra = this.extras[this.tick % 3];
      if (!extra || !this.copied.has(extra)) continue;
      const from = this.copied.get(extra)!;
      this.copied.set(extra, this.sent.length);
      extra.say(copies(2 + from, this.sent.slice(from)));
    }
  }

  stallTwice(pass?: (ms: number) => void): void {
    for (let i = 0; i < 2; i++) {
      this.play(5, true, pass);
      this.play(10);
    }
  }
}

test('redundant connections open after two stalls, hide the next, and close when stalls have ended', (t) => {
  const link = new Link(t);
  link.stallTwice();
  assert.deepEqual(link.extras.map((s) => [s.url, s.hello()!.redundant(), s.hello()!.resume()]), Array(3).fill([link.main.url, 'r1', null]));
  const ticks: number[] = [];
  link.r.client.on('tick', (v) => ticks.push(v.tick));
  link.play(8, true);
  assert.equal(link.r.client.tick, link.tick);
  link.play(2);
  assert.deepEqual(ticks, Array.from({ length: 10 }, (_, i) => link.tick - 9 + i));
  for (const s of link.extras) assert.deepEqual(s.samples(), link.main.samples().slice(0, s.samples().length));
  assert.ok(link.extras.every((s) => s.samples().length >= link.main.samples().length - 3));
  link.play(59 * 30);
  assert.equal(link.r.client.stats().redundantConnections, 3);
  link.play(2 * 30);
  assert.deepEqual([link.extras, link.r.log, link.r.client.stats().decodeErrors], [[], ['playing'], 0]);
});

for (const how of ['closed', 'garbage'] as const) {
  test(`after one is ${how}, the main connection continues and the next trial waits`, (t) => {
    const link = new Link(t);
    link.stallTwice();
    if (how === 'closed') link.extras[0]!.lose(4011);
    else link.extras[0]!.say(new Uint8Array([255, 255, 255, 255]).buffer);
    link.play(5 * 30);
    link.stallTwice();
    link.play(13 * 30);
    assert.deepEqual([link.extras, link.r.client.tick, link.r.log], [[], link.tick, ['playing']]);
    link.play(2 * 30);
    assert.equal(link.extras.length, 3);
    link.main.lose();
    assert.equal(link.extras.length, 0);
  });
}

for (const [why, o, offered] of [['the option', { redundancy: false }, true], ['the server', {}, false], ['a page that stood still', {}, true]] as const) {
  test(`no redundant connections because of ${why}`, (t) => {
    const link = new Link(t, o, offered);
    link.stallTwice(why === 'a page that stood still' ? (ms) => (link.r.now += ms) : undefined);
    assert.equal(link.r.sockets.length, 1);
  });
}

test('whatever copies are lost, repeated or cut off, every message comes once and in order', () => {
  let seed = 1;
  const roll = (n: number) => Math.floor(((seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) / 2 ** 32) * n);
  const order = new Reorder();
  const got: number[] = [];
  for (let onMain = 0; onMain < 5000; ) {
    const first = Math.max(0, onMain + roll(roll(20) ? 12 : 600) - 4);
    const list = Array.from({ length: roll(5) }, (_, i) => [2, 0, (first + i) & 255, (first + i) >> 8]).flat();
    order.copied(first, Uint8Array.from(list.slice(0, list.length - roll(2) * roll(4))));
    for (let n = roll(3); n > 0; n--) order.direct(Uint16Array.of(onMain++).buffer);
    for (let m = order.nextInOrder(); m; m = order.nextInOrder()) got.push(new Uint16Array(m)[0]!);
  }
  assert.ok(got.length >= 5000 && got.every((n, i) => n === i));
});

test('redundant connections open again at once after a reconnect', (t) => {
  const link = new Link(t);
  link.stallTwice();
  link.main.lose();
  link.r.pass(5);
  link.r.join({ redundancy: true }, link.tick + 1);
  assert.equal(link.extras.length, 1 + 3);
});

test('they open again after a failover that closed them just before the main connection', () => {
  for (const [lastFrame, wanted] of [[5010, true], [6000, false]] as const) {
    const policy = new LossPolicy();
    for (const at of [1000, 2000]) {
      policy.compared(at, true);
      policy.compared(at + 100, false);
    }
    policy.backOff(5000);
    policy.noteFrame(lastFrame, 1, 1, 33);
    const next = new LossPolicy();
    next.inherit(policy, 7000);
    assert.equal(next.wanted(7000), wanted);
  }
});
