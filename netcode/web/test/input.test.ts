// Short taps and frequent commands reach the server.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Rig } from './rig.js';

/** Lets time pass while the server answers pings and sends a state every 100 ms; returns what the client sent. */
function play(r: Rig, ms: number, each = (_elapsed: number) => {}) {
  const sent: { at: number; message: Rig['socket']['sent'][number] }[] = [];
  for (let elapsed = 0; elapsed < ms; elapsed += 5) {
    each(elapsed);
    r.pass(5);
    if (elapsed % 100 === 0) r.key(r.client.tick + 3);
    sent.push(...r.socket.sent.map((message) => ({ at: r.now, message })));
    r.pongs();
  }
  return sent;
}

function commandsOf({ message: m }: ReturnType<typeof play>[number]): string[] {
  if (m.commandNumber() === 0) return [];
  const all = [m.commandArray() ?? new Uint8Array()];
  for (let rest = m.moreCommandsArray(); rest?.length; rest = rest.subarray(2 + all.at(-1)!.length)) {
    all.push(rest.subarray(2, 2 + rest[0]! + 256 * rest[1]!));
  }
  return all.map((c) => new TextDecoder().decode(c));
}

for (const [name, downMs, periodMs] of [['tap', 15, 235], ['gap between two presses', 220, 235]] as const) {
  test(`a ${name} shorter than a tick counts once`, (t) => {
    const requestAnimationFrame = (f: () => void) => setTimeout(f, 15);
    if (downMs < 100) Object.assign(globalThis, { requestAnimationFrame }); // else the page asks for rows
    t.after(() => Reflect.deleteProperty(globalThis, 'requestAnimationFrame'));
    const r = new Rig(t).join({ hz: 15 });
    let buttons = 0;
    r.client.controls(() => ({ buttons }));
    play(r, 200);
    const sent = play(r, 12 * periodMs + 300, (ms) => {
      buttons = ms < 12 * periodMs && ms % periodMs < downMs ? 4 : 0;
      if (downMs > 100 && ms % 15 === 0) r.client.rows('thing');
    });
    const samples = sent.flatMap(({ message: m }) => Array.from({ length: m.samplesLength() }, (_, i) => m.samples(i)!.buttons()));
    assert.equal(samples.filter((b, i) => b === 4 && !samples[i - 1]).length, 12);
    assert.equal(samples.at(-1), 0);
  });
}

test('where nothing is drawn, controls are read once for each sample', (t) => {
  const r = new Rig(t).join();
  let calls = 0;
  r.client.controls(() => ({ axes: [++calls] }));
  assert.equal(play(r, 1000).reduce((n, s) => n + s.message.samplesLength(), 0), calls);
});

for (const steers of [true, false]) {
  test(`after the match has gone back, a page ${steers ? 'steers' : 'acknowledges frames'} before any pong`, (t) => {
    const r = new Rig(t);
    r.now += 600_000;
    r.join({}, 18_100);
    if (steers) r.client.controls(() => ({ axes: [1] }));
    play(r, 300);
    r.socket.lose();
    r.pass(300);
    r.join({ player: 8, epoch: 2 }, 100);
    r.pass(100);
    r.key(103, 2);
    assert.equal(r.socket.sent.findLast((m) => m.ackTick() > 0)?.ackTick(), 103);
    const ticks = r.socket.sent.filter((m) => m.samplesLength() > 0).map((m) => m.samples(0)!.tick());
    assert.equal(ticks.length > 1, steers);
    assert.ok(ticks.every((tick) => tick > 100 && tick < 110), String(ticks));
  });
}

test('controls may ask for rows', (t) => {
  const r = new Rig(t).join();
  r.client.controls(() => ({ axes: [r.client.rows('thing').length + 5] }));
  assert.equal(play(r, 200).findLast((s) => s.message.samplesLength() > 0)!.message.samples(0)!.axis0(), 5);
});

test('frequent commands leave in order, in few messages and without much delay', (t) => {
  const r = new Rig(t).join({ commandRate: 1000 });
  const made: string[] = [];
  const sent = play(r, 2030, (ms) => {
    for (let i = 0; ms < 2000 && i < 2; i++) assert.ok(r.client.command(made[made.push(`${ms},${i}`) - 1]!));
  });
  assert.deepEqual(sent.flatMap(commandsOf), made);
  assert.ok(sent.filter((s) => s.message.commandNumber() > 0).length <= 16 + 82);
});

test('long commands are bounded, and waiting ones leave before a leave', (t) => {
  const r = new Rig(t).join({ commandRate: 1000 });
  for (let i = 0; i < 64; i++) assert.ok(r.client.command('x'.repeat(1024)));
  assert.equal(r.client.command('x'), 0);
  assert.equal(play(r, 700).flatMap(commandsOf).length, 64);
  for (let i = 0; i < 30; i++) r.client.command('');
  r.client.leave();
  assert.equal(r.socket.sent.flatMap((message) => commandsOf({ at: 0, message })).length, 30);
  assert.ok(r.socket.sent.at(-1)!.leave());
});

test('the welcome sets the limit of a command, and a large one begins its message', (t) => {
  const r = new Rig(t);
  const made = [20, 1025, 16384, 20].map((size) => 'x'.repeat(size));
  assert.throws(() => r.client.command(made[1]!), /1025 bytes, the maximum is 1024 before the welcome/);
  r.join({ commandRate: 1000, payloadLimit: 16384 });
  assert.throws(() => r.client.command('x'.repeat(16385)), /the maximum is 16384$/);
  for (let i = 0; i < 16; i++) r.client.command(''); // from here on, commands wait and are batched
  r.socket.sent.length = 0;
  for (const command of made) assert.ok(r.client.command(command));
  const sent = play(r, 200).map(commandsOf).filter((c) => c.length > 0);
  assert.deepEqual(sent.map((c) => c.map((text) => text.length)), [[20], [1025], [16384, 20]]);
});

test('a server without batches gets single commands, 64 unanswered at most', (t) => {
  const r = new Rig(t).join();
  for (let i = 0; i < 600; i++) assert.ok(r.client.command('x'));
  const sent = play(r, 200).map(commandsOf).filter((c) => c.length > 0);
  assert.deepEqual([sent.length, sent.flat().length], [64, 64]);
});

test('controls that ask for rows get the picture that the player sees', (t) => {
  const r = new Rig(t).join();
  play(r, 500);
  let drawn = r.client.moment();
  const differences = new Set<number>();
  r.client.controls(() => {
    differences.add(r.client.moment() - drawn);
    return {};
  });
  play(r, 500, (ms) => {
    if (ms % 30 === 0) drawn = r.client.moment();
  });
  assert.deepEqual([...differences], [0]);
});
