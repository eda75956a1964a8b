// The script of a game in TypeScript, in a client without a browser.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { importScript } from '../src/client/rules.js';

test("Node.js runs a server's script only if the caller has asked for that", async (t) => {
  const server = createServer((request, response) => {
    response.writeHead(request.url === '/found' ? 200 : 404).end("export default () => '#ü%20';");
  }).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const at = (name: string) => new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`);
  await assert.rejects(importScript(at('found'), false), /set rules: true/);
  await assert.rejects(importScript(at('missing'), true), /HTTP 404/);
  assert.equal(String(await importScript(at('found'), true)), "() => '#ü%20'");
});
