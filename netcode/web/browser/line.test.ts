// The page at a full server. SCREENSHOTS names a folder for a picture.
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { Server } from './rig.js';
import { launch } from './tab.js';

const number = (page: Page, n: number) => page.waitForSelector(`#notice:has-text("number ${n} in line")`);

test('players see their place in line, keep it over a reload, may cancel, and get in', async (t) => {
  const server = await Server.start(0, { OVERTIME_MAX_MATCHES: '1' });
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await server.stop();
  });
  const headers = { 'Content-Type': 'application/json' };
  const created = await fetch(`${server.admin}/v1/matches`, { method: 'POST', headers, body: '{"game":"arena"}' });
  const { match_id: match } = (await created.json()) as { match_id: string };
  const occupant = await server.watch(match);
  t.after(() => occupant.close());

  const [ann, bob] = [await browser.newPage(), await browser.newPage()];
  for (const [i, page] of [ann, bob].entries()) {
    await page.goto(server.url);
    await page.click('#play');
    await number(page, i + 1);
  }
  await ann.reload();
  await number(ann, 1);
  const folder = process.env['SCREENSHOTS'];
  if (folder) await bob.screenshot({ path: path.join(folder, 'line.png') });
  await bob.click('#cancel');

  await fetch(`${server.admin}/v1/matches/${match}`, { method: 'DELETE' });
  await ann.waitForSelector('body[data-state="playing"]');
  assert.equal(await bob.innerText('#notice'), 'You have left the line.');
  await bob.click('#play');
  await bob.waitForSelector('body[data-state="playing"]');
});
