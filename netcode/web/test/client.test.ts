// The client against a server made by hand, in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { decode, viewHash } from '../src/client/channel.js';
import { open } from '../src/client/messages.js';
import { bye, frame, type FrameSpec, messages, move, roster, rosterChanges, tables, texts, welcome } from './frames.js';
import { kinds, OWN, Rig } from './rig.js';

test('joins: hello with the token, then playing with the first state', (t) => {
  const r = new Rig(t);
  assert.equal(r.socket.sent.length, 0);
  r.socket.open();
  const h = r.socket.hello()!;
  assert.deepEqual([h.version(), h.token(), h.resume()], [1, 'player-token', null]);
  r.socket.say(welcome({ kinds, player: 7 }));
  assert.equal(r.client.phase, 'connecting');
  r.key(100);
  assert.equal(r.client.phase, 'playing');
  assert.equal(r.client.player, 7);
  assert.equal(r.client.tick, 100);
});

test('resumes at once after a broken connection, saying what it has', (t) => {
  const r = new Rig(t).join();
  r.socket.say(messages([{ number: 1, text: 'a' }, { number: 2, text: 'b' }]));
  r.client.cut();
  assert.equal(r.client.phase, 'reconnecting');
  r.pass(5);
  assert.equal(r.sockets.length, 2);
  r.socket.open();
  const h = r.socket.hello()!;
  assert.deepEqual([h.token(), h.resume(), h.epoch(), h.tick(), h.viewHash(), h.message()], [null, 'r1', 1, 100, 0, 2]);
  r.socket.say(welcome({ kinds, resume: 'r2' }), frame({ tick: 104, base: 4 }));
  assert.equal(r.client.phase, 'playing');
  assert.equal(r.client.tick, 104);
  assert.equal(r.client.stats().reconnects, 1);
  assert.deepEqual(r.log, ['playing', 'reconnecting', 'playing']);
});

test('goes on from its state after a resume, but for the channels that are not its any more', (t) => {
  const r = new Rig(t).join();
  const team = 0x40000001;
  for (const channel of [OWN, team]) r.socket.say(frame({ tick: 101, keyframe: true, channel }));
  r.socket.say(frame({ tick: 101 }));
  const sorts = () => [...r.client.state.parts].map((c) => c.number).sort();
  assert.deepEqual(sorts(), [0, OWN, team].sort());
  r.client.cut();
  r.pass(5);
  r.socket.open();
  r.socket.say(welcome({ kinds }), frame({ tick: 105, keyframe: true, channel: OWN }), frame({ tick: 105, base: 4 }));
  assert.deepEqual(sorts(), [0, OWN]);
  r.socket.say(frame({ tick: 106 }));
  assert.deepEqual(sorts(), [0, OWN]);
  assert.equal(r.client.tick, 106);
  assert.equal(r.socket.sent.filter((m) => m.keyframe()).length, 0);
});

test('keeps the seat when the browser closes the socket, as on leaving a page', (t) => {
  const kept: string[] = [];
  const r = new Rig(t, { keep: (resume) => kept.push(resume) }).join();
  r.socket.lose(1000);
  assert.deepEqual([r.client.phase, kept], ['reconnecting', ['r1']]);
  r.pass(5);
  r.join();
  r.socket.say(bye(1000, 'left'));
  r.socket.lose(1000);
  assert.deepEqual([r.client.phase, kept], ['ended', ['r1', '']]);
});

test('attempts that fail wait longer and longer', (t) => {
  const r = new Rig(t).join();
  r.socket.lose();
  r.pass(5);
  for (const wait of [100, 200, 400]) {
    const n = r.sockets.length;
    r.socket.lose();
    r.pass(wait - 5);
    assert.equal(r.sockets.length, n, `before ${wait} ms`);
    r.pass(10);
    assert.equal(r.sockets.length, n + 1, `after ${wait} ms`);
  }
});

test('obeys the close codes', async (t) => {
  const cases: [number, string[], number][] = [
    [4004, ['ended', 'stop:4004'], 1],
    [4000, ['ended', 'lobby:4000'], 1],
    [4009, ['reconnecting'], 2],
    [4008, ['reconnecting'], 1], // waits first
    [4013, ['reconnecting'], 1],
  ];
  for (const [code, log, sockets] of cases) {
    await t.test(String(code), (t) => {
      const r = new Rig(t).join();
      r.socket.lose(code);
      r.pass(50);
      assert.deepEqual(r.log.slice(1), log);
      assert.equal(r.sockets.length, sockets);
    });
  }
});

test('a bye counts where the close frame is lost', (t) => {
  const r = new Rig(t).join();
  r.socket.say(bye(4014, 'kicked'));
  r.socket.lose(1006);
  assert.deepEqual(r.log, ['playing', 'ended', 'stop:4014']);
});

test('follows a move at once, with its token', (t) => {
  const r = new Rig(t).join();
  r.socket.say(move('ws://three/v1/play', 'moved-token'));
  r.socket.lose(4010, 'ws://three/v1/play');
  assert.equal(r.socket.url, 'ws://three/v1/play');
  r.socket.open();
  assert.equal(r.socket.hello()!.resume(), 'moved-token');
});

test('comes back at once after a move that names no address: whoever moved the match is at the same one', (t) => {
  const r = new Rig(t).join();
  const { url } = r.socket;
  const before = r.sockets.length;
  r.socket.lose(4010);
  r.pass(5);
  assert.equal(r.sockets.length, before + 1);
  assert.equal(r.socket.url, url);
});

test('the newest resume token is used', (t) => {
  const r = new Rig(t).join({ resume: 'r1' });
  r.client.cut();
  r.pass(5);
  r.join({ resume: 'r9' });
  r.client.cut();
  r.pass(5);
  r.socket.open();
  assert.equal(r.socket.hello()!.resume(), 'r9');
});

test('reliable messages arrive once each across a resume', (t) => {
  const r = new Rig(t).join();
  const got: string[] = [];
  r.client.on('message', (m) => got.push(new TextDecoder().decode(m.data)));
  r.socket.say(messages([{ number: 1, text: 'a' }, { number: 2, text: 'b' }]));
  r.client.cut();
  r.pass(5);
  r.join();
  r.socket.say(messages([{ number: 2, text: 'b' }, { number: 3, text: 'c' }]));
  assert.deepEqual(got, ['a', 'b', 'c']);
});

test('one sample a tick, for ticks ahead of the server, acknowledging what came', (t) => {
  const r = new Rig(t).join();
  r.client.controls(() => ({ axes: [100, -40000], buttons: 3 }));
  r.pass(10);
  assert.deepEqual(r.socket.samples(), [], 'no clock yet');
  r.pongs();
  r.socket.say(messages([{ number: 1, text: 'a' }]));
  const { socket } = r;
  r.pass(1000);
  const sent = socket.sent.filter((m) => m.samplesLength() > 0);
  const seqs = socket.samples();
  assert.ok(seqs.length >= 29 && seqs.length <= 31, `${seqs.length} samples in a second`);
  assert.deepEqual(seqs, seqs.map((_, i) => i + 1));
  const s = sent[0]!.samples(0)!;
  assert.deepEqual([s.axis0(), s.axis1(), s.buttons()], [100, -32768, 3]);
  assert.ok(s.tick() > 100 && s.tick() <= 104, `for tick ${s.tick()}`);
  assert.deepEqual([sent[0]!.ackTick(), sent[0]!.ackMessage()], [100, 1]);
});

test('samples and commands that were not answered go out again after a resume, the others do not', (t) => {
  const r = new Rig(t).join();
  r.client.controls(() => ({}));
  r.pongs();
  r.pass(200);
  for (const c of ['x', 'y', 'z']) r.client.command(c);
  const before = r.socket.samples();
  const last = before[before.length - 1]!;
  assert.ok(last >= 4);
  assert.deepEqual(r.socket.commands(), [1, 2, 3]);
  r.client.cut();
  r.pass(5);
  r.socket.open();
  r.socket.say(welcome({ kinds, sample: last - 2, command: 1 }));
  assert.deepEqual(r.socket.samples(), [last - 1, last]);
  assert.deepEqual(r.socket.commands(), [2, 3]);
});

test('an answer in a state frame is enough', (t) => {
  const r = new Rig(t).join();
  r.client.controls(() => ({}));
  r.pongs();
  r.pass(200);
  const sent = r.socket.samples().length;
  assert.equal(r.client.stats().samplesUnanswered, sent);
  const own: FrameSpec = { tick: 101, keyframe: true, channel: OWN, rows: [0, 0b101], small: [1, sent - 1] };
  r.socket.say(frame({ ...own, hash: hashOf(own) }));
  r.socket.say(frame({ tick: 101 }));
  assert.equal(r.client.stats().samplesUnanswered, 1);
});

/** View hash of what a keyframe holds. */
function hashOf(f: FrameSpec): number {
  return viewHash(decode(new Map(), open(frame(f)), 1, f.tick, tables(kinds)));
}

test('asks for a keyframe when the state is not the server\'s, but not over and over', (t) => {
  const r = new Rig(t).join();
  r.socket.sent.length = 0;
  r.socket.say(frame({ tick: 101, hash: 99 }), frame({ tick: 102, hash: 99 }), frame({ tick: 103, hash: 99 }));
  assert.equal(r.socket.sent.filter((m) => m.keyframe()).length, 1);
  assert.equal(r.client.stats().hashMismatches, 1);
  r.key(104);
  assert.equal(r.client.tick, 104);
});

test('bytes that are no message end the connection, not the client', (t) => {
  const r = new Rig(t).join();
  r.socket.say(new Uint8Array([255, 255, 255, 127, 1, 2, 3, 4, 5, 6, 7, 8]).buffer);
  assert.equal(r.client.stats().decodeErrors, 1);
  r.pass(5);
  assert.equal(r.sockets.length, 2);
});

test('a silent connection is asked, then another one is made beside it, which takes its place when it opens', (t) => {
  const r = new Rig(t).join();
  const old = r.socket;
  old.sent.length = 0;
  r.pass(200);
  assert.ok(old.sent.some((m) => m.ping() !== 0));
  assert.equal(r.sockets.length, 1);
  r.pass(100);
  assert.equal(r.sockets.length, 2);
  assert.deepEqual([r.client.phase, old.closedWith, r.client.status.next], ['playing', undefined, 'play']);
  r.socket.open();
  assert.deepEqual([r.client.phase, old.closedWith, r.socket.hello()!.resume()], ['reconnecting', undefined, 'r1']);
  old.lose(4005); // the server replaces it, and so the game sees no disconnect
  r.join();
  assert.deepEqual([r.client.phase, old.closedWith], ['playing', 1000]);
});

test('a stalled server gets three dials in 5 s, and no hello if it answers the last one first', (t) => {
  const r = new Rig(t).join();
  const old = r.socket;
  r.pass(5000);
  assert.deepEqual([r.client.phase, r.client.status.next], ['playing', 'connect']);
  r.socket.open();
  r.pass(150);
  old.say(frame({ tick: 101 }));
  r.pass(100);
  assert.deepEqual(r.sockets.slice(1).map((s) => [s.closedWith, s.sent.length]), Array(3).fill([1000, 0]));
  assert.deepEqual([r.log, r.client.status.text], [['playing'], '']);
});

test('a silent connection that speaks again is kept', (t) => {
  const r = new Rig(t).join();
  const old = r.socket;
  r.pass(1600);
  const beside = r.socket;
  assert.notEqual(beside, old);
  old.say(frame({ tick: 101 }));
  assert.equal(beside.closedWith, 1000);
  assert.deepEqual([r.client.tick, r.client.status.text, r.log], [101, '', ['playing']]);
  r.pass(300);
  old.say(frame({ tick: 102 }));
  assert.equal(r.sockets.length, 3);
});

test('a connection that stays silent is given up, though no other can be made', (t) => {
  const r = new Rig(t).join();
  r.pass(8000);
  assert.equal(r.client.phase, 'reconnecting');
  assert.equal(r.sockets[0]!.closedWith, 1000);
});

test('acknowledges by itself when no samples do', (t) => {
  const r = new Rig(t).join();
  r.socket.sent.length = 0;
  for (let tick = 101; tick <= 106; tick++) r.socket.say(frame({ tick }));
  assert.deepEqual(r.socket.sent.map((m) => m.ackTick()), [102, 104, 106]);
});

test('a bye is answered with an acknowledgement at once, since the close frame waits for it', (t) => {
  const r = new Rig(t).join();
  r.socket.say(messages([{ number: 1, kind: 1, text: '{}' }]), bye(4004, 'finished'));
  assert.equal(r.socket.sent.at(-1)!.ackMessage(), 1);
});

test('fields with texts are read, and a new connection numbers them anew', (t) => {
  const r = new Rig(t).join();
  assert.equal(r.client.text(1), '');
  r.socket.say(texts({ 1: 'Who was it?', 2: 'Ann' }));
  assert.deepEqual([r.client.text(1), r.client.text(2), r.client.text(0)], ['Who was it?', 'Ann', '']);
  r.socket.say(texts({ 2: 'Bob' }));
  assert.equal(r.client.text(2), 'Bob');
  r.client.cut();
  r.pass(5);
  r.socket.open();
  r.socket.say(welcome({ kinds, resume: 'r2' }));
  assert.equal(r.client.text(1), '');
});

test('roster and leaving', (t) => {
  const r = new Rig(t).join();
  r.socket.say(roster([{ number: 7, name: 'Ann', team: 2, flags: 1 }, { number: 8, name: 'Bob', flags: 2 }]));
  assert.deepEqual(r.client.roster.map((m) => [m.number, m.name, m.team, m.online, m.bot]), [[7, 'Ann', 2, true, false], [8, 'Bob', 0, false, true]]);
  r.socket.say(rosterChanges([{ number: 9, name: 'Zoe' }, { number: 7, name: 'Anna' }], [8, 5]));
  assert.deepEqual(r.client.roster.map((m) => [m.number, m.name]), [[7, 'Anna'], [9, 'Zoe']]);
  assert.ok(r.socket.sent[0]!.hello()!.rosterChanges());
  const s = r.socket;
  r.client.leave();
  assert.ok(s.sent.some((m) => m.leave()));
  assert.equal(r.client.phase, 'ended');
  r.pass(5000);
  assert.equal(r.sockets.length, 1);
});

test('gives up in the end', (t) => {
  const r = new Rig(t, { giveUpMs: 3000 }).join();
  for (let i = 0; i < 20 && r.client.phase !== 'ended'; i++) {
    r.socket.lose();
    r.pass(1000);
  }
  assert.equal(r.client.phase, 'ended');
});
