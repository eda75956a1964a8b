// A page that its browser's name makes a Safari: the browser compresses nothing, and what the server sends is small all the same.
import assert from 'node:assert/strict';
import test from 'node:test';
import type * as Overtime from '../src/index.js';
import { Server, until } from './rig.js';
import { launch } from './tab.js';

const SAFARI = 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Mobile/15E148 Safari/604.1';

/** What the page keeps for this test. */
interface Kept {
  sockets: WebSocket[];
  client: Overtime.Client;
}

test('a Safari inflates by itself', async () => {
  const server = await Server.start(6);
  const browser = await launch();
  try {
    const page = await (await browser.newContext({ userAgent: SAFARI })).newPage();
    await page.addInitScript(() => {
      const kept = window as unknown as Kept;
      kept.sockets = [];
      window.WebSocket = class extends WebSocket {
        constructor(url: string | URL, protocols?: string | string[]) {
          super(url, protocols);
          kept.sockets.push(this);
        }
      };
    });
    await page.goto(server.url);
    await page.evaluate(async () => {
      const address = '/overtime.js'; // the client as other pages load it
      const { connect, Server } = (await import(address)) as typeof Overtime;
      (window as unknown as Kept).client = connect(await new Server(location.href).quickplay({ game: 'arena' }));
    });
    const stats = () => page.evaluate(() => (window as unknown as Kept).client.stats());
    await until('states that were checked', async () => (await stats()).hashChecks >= 60);
    const s = await stats();
    assert.deepEqual([s.hashMismatches, s.decodeErrors, s.reconnects], [0, 0, 0]);
    const socket = await page.evaluate(() => (window as unknown as Kept).sockets.map((w) => [w.protocol, w.extensions, new URL(w.url).search]));
    assert.deepEqual(socket, [['overtime.v1.z', '', '?deflate=0']]);
  } finally {
    await browser.close();
    await server.stop();
  }
});
