// Measuring a region at another origin, on a page that never stops loading.
import assert from 'node:assert/strict';
import test from 'node:test';
import type * as overtime from '../src/index.js';
import { Server } from './rig.js';
import { launch } from './tab.js';

test('the browser times the regions without the long frames of the page', async (t) => {
  const [home, region] = [await Server.start(0), await Server.start(0)];
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await Promise.all([home.stop(), region.stop()]);
  });
  const page = await browser.newPage();
  await page.goto(`${home.url}/healthz`);
  const { latencyMs, keys } = await page.evaluate(async (url) => {
    const client = (await import(`${location.origin}/overtime.js`)) as typeof overtime;
    performance.setResourceTimingBufferSize(0); // as if assets had filled it
    const server = new client.Server(location.origin, {
      fetch: async (to, init) => {
        if (to !== url) return Response.json({ regions: [{ name: 'eu', url }] });
        const response = fetch(to, init);
        for (const began = performance.now(); performance.now() - began < 400; );
        return response;
      },
    });
    return { ...(await server.regions())[0]!, keys: Object.keys(localStorage) };
  }, `${region.url}/healthz`);
  assert.ok(latencyMs < 400, `${latencyMs} ms include a frame`);
  assert.match(keys.join(), /overtime\.regions/);
});
