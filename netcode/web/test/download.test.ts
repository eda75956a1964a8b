// The download of the prediction module, when its node fails.
import assert from 'node:assert/strict';
import test from 'node:test';
import { load } from '../src/client/rules.js';

test('a failed download is repeated on the next node and the next connection', async (t) => {
  const client = { welcome: { match: 'm' }, o: {}, all: {}, connection: { url: 'ws://a/v1/play' } };
  const message = { string: () => 'hash', data: () => undefined };
  const asked: string[] = [];
  const warn = t.mock.method(console, 'warn', () => {});
  t.mock.method(globalThis, 'fetch', async (url: URL) => {
    asked.push(url.host);
    client.connection.url = 'ws://b/v1/play';
    throw new TypeError('the connection broke');
  });
  await load(client as never, message as never);
  assert.deepEqual(asked, ['a', 'b']);
  assert.equal(warn.mock.callCount(), 1);
  await load(client as never, message as never);
  assert.deepEqual(asked, ['a', 'b', 'b']);
});
