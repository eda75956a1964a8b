// What is inflated here for browsers whose own compression is not used, against zlib.
import assert from 'node:assert/strict';
import test from 'node:test';
import { constants, deflateRawSync } from 'node:zlib';
import { Inflater, MARKED, MarkedSocket } from '../src/client/marked.js';
import { FakeSocket } from './rig.js';

/** Numbers that look random and are the same each time. */
function random(seed: number): (below: number) => number {
  return (below) => {
    seed = (Math.imul(seed, 1103515245) + 12345) >>> 0;
    return Math.floor((seed / 2 ** 32) * below);
  };
}

/** Compresses messages as permessage-deflate has them, over one window. */
class Deflater {
  private window = Buffer.alloc(0);

  message(m: Buffer, strategy: number, level: number): Buffer {
    const { window } = this;
    const out = deflateRawSync(m, { level, strategy, finishFlush: constants.Z_SYNC_FLUSH, ...(window.length > 0 && { dictionary: window }) });
    this.window = Buffer.concat([window, m]).subarray(-32768);
    assert.deepEqual([...out.subarray(-4)], [0, 0, 255, 255]);
    return out.subarray(0, -4);
  }
}

test('inflates what zlib makes, one message after the other', () => {
  const next = random(7);
  const d = new Deflater();
  const inflater = new Inflater();
  let before = Buffer.alloc(0);
  for (let n = 0; n < 400; n++) {
    const m = Buffer.from(Array.from({ length: next(n % 50 === 49 ? 60_000 : 600) }, (_, i) => (next(3) > 0 && i < before.length ? before[i]! : next(1 + (n % 256)))));
    const strategy = [constants.Z_DEFAULT_STRATEGY, constants.Z_FIXED, constants.Z_HUFFMAN_ONLY, constants.Z_RLE][n % 4]!;
    const got = inflater.message(d.message(m, strategy, n % 5 === 0 ? 0 : 9));
    assert.ok(m.equals(got), `message ${n} of ${m.length} bytes`);
    before = m;
  }
});

test('throws for what is no compressed message, and ends for everything', () => {
  const next = random(3);
  const whole = new Deflater().message(Buffer.from('a message that a server sends, and sends, and sends'), constants.Z_DEFAULT_STRATEGY, 9);
  for (const bad of [whole.subarray(0, 20), Buffer.from([0x06]), Buffer.from([0x02, 0x21, 0x00]), Buffer.from([0x01])]) {
    assert.throws(() => new Inflater().message(bad), RangeError);
  }
  for (let n = 0; n < 3000; n++) {
    const b = Buffer.from(whole);
    for (let i = 0; i <= n % 3; i++) b[next(b.length)] = next(256);
    try {
      assert.ok(new Inflater().message(b).length < 1 << 17);
    } catch (err) {
      assert.ok(err instanceof RangeError, String(err));
    }
  }
});

function socket(protocol: string): { far: FakeSocket; got: string[] } {
  const far = Object.assign(new FakeSocket('ws://one'), { protocol });
  const s = new MarkedSocket(far);
  const got: string[] = [];
  s.onmessage = (e: { data: ArrayBuffer }) => got.push(Buffer.from(e.data).toString());
  s.onclose = (e: { code: number }) => got.push(String(e.code));
  return { far, got };
}

const bytes = (...parts: (number | Buffer)[]): ArrayBuffer => {
  return Uint8Array.from(parts.flatMap((p) => (typeof p === 'number' ? [p] : [...p]))).buffer;
};

test('a marked socket gives the messages that were meant', () => {
  const d = new Deflater();
  const { far, got } = socket(MARKED);
  far.say(bytes(0, Buffer.from('plain')));
  for (const m of ['one and one', 'one and one and two']) far.say(bytes(1, d.message(Buffer.from(m), constants.Z_DEFAULT_STRATEGY, 9)));
  assert.deepEqual(got.splice(0), ['plain', 'one and one', 'one and one and two']);
  far.say(bytes(1, 0x06));
  far.say(bytes(0, Buffer.from('too late')));
  assert.deepEqual(got, ['1006']);
  assert.notEqual(far.closedWith, undefined);
});

test('a server that knows no marks is understood', () => {
  const { far, got } = socket('overtime.v1');
  far.say(bytes(1, Buffer.from('as it is')));
  assert.deepEqual(got, ['\u0001as it is']);
});
