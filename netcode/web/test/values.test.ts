// Values that JavaScript's own encoders and decoders would change.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Table, textOf, Writer } from '../src/client/flat.js';
import { parse, stringify } from '../src/client/json.js';

test('a text keeps its leading U+FEFF', () => {
  const message = Writer.message([textOf('\ufeffkite')]);
  assert.equal(new Table(new DataView(message.buffer)).string(0), '\ufeffkite');
});

test('a Map is sent as an object', () => {
  const bids = new Map<unknown, unknown>([['b', 2n ** 60n], [7, new Map([['__proto__', 1]])]]);
  assert.equal(stringify({ bids }), '{"bids":{"7":{"__proto__":1},"b":1152921504606846976}}');
});

test('the infinities of a reply arrive, also beside a bigint', () => {
  assert.deepEqual(parse('{"a":2e308,"b":-2e308,"n":1}', { n: true }), { a: Infinity, b: -Infinity, n: 1n });
});
