// Messages of the client, of every size, read by code that FlatBuffers has generated.
import assert from 'node:assert/strict';
import test from 'node:test';
import { encode, MAX_COMMAND, MAX_SAMPLES } from '../src/client/messages.js';
import { read } from './frames.js';

test('commands and tokens of every length', () => {
  for (let n = 1; n <= MAX_COMMAND; n++) {
    const data = new Uint8Array(n).fill(n);
    const m = read(encode({ command: { number: n, data }, ackTick: 7 }));
    assert.deepEqual([m.commandNumber(), m.commandArray(), m.ackTick()], [n, data, 7]);
    const token = 't'.repeat(n);
    const hello = read(encode({ hello: { token, resume: token, epoch: n } })).hello()!;
    assert.deepEqual([hello.token(), hello.resume(), hello.epoch()], [token, token, n]);
  }
});

test('as many samples as a message carries', () => {
  for (let n = 1; n <= MAX_SAMPLES; n++) {
    const samples = Array.from({ length: n }, (_, i) => ({ seq: i + 1, tick: i + 9, shown: i, frac: i, axes: [i, -i], buttons: i }));
    const m = read(encode({ samples, ackTick: 3, ackMessage: 4 }));
    assert.deepEqual([m.samplesLength(), m.ackTick(), m.ackMessage()], [n, 3, 4]);
    for (let i = 0; i < n; i++) {
      const s = m.samples(i)!;
      assert.deepEqual([s.seq(), s.tick(), s.shown(), s.frac(), s.buttons()], [i + 1, i + 9, i, i, i]);
    }
  }
});

test('axes beyond the fourth follow the samples', () => {
  const sample = (seq: number, axes: number[]) => ({ seq, tick: 9, shown: 1, frac: 0, axes, buttons: 0 });
  const m = read(encode({ samples: [sample(1, [1]), sample(2, [1, 2, 3, 4, 5, -6])] }));
  assert.deepEqual([m.extraAxesLength(), m.extraAxes(0), m.extraAxes(8), m.extraAxes(9)], [16, 0, 5, -6]);
  assert.equal(read(encode({ samples: [sample(1, [1, 2, 3, 4])] })).extraAxesLength(), 0);
});
