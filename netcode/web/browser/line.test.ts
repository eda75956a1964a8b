// The page at a full server. SCREENSHOTS names a folder for a picture.
import assert from 'node:assert/strict';
import http from 'node:http';
import path from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { freePort, Server, until } from './rig.js';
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

test('a page on another origin makes no preflight for each poll, and keeps its place in a new tab', async (t) => {
  const [site, front] = [await freePort(), await freePort()];
  const server = await Server.start(0, { OVERTIME_MAX_MATCHES: '1', OVERTIME_ORIGINS: `http://127.0.0.1:${site}` });
  const client = await (await fetch(`${server.url}/overtime.js`)).text();
  const pages = http.createServer((q, a) => {
    const isScript = q.url === '/overtime.js';
    a.writeHead(200, { 'Content-Type': isScript ? 'text/javascript' : 'text/html' }).end(isScript ? client : '<body>');
  });
  // Playwright does not report preflights, so a proxy counts them.
  const asked: string[] = [];
  const proxy = http.createServer((q, a) => {
    const onward = http.request(server.url + q.url!, { method: q.method, headers: q.headers }, (r) => {
      if (/quickplay\?line=(?!new)/.test(q.url!)) asked.push(`${q.method} ${r.statusCode}`);
      r.pipe(a.writeHead(r.statusCode!, r.headers));
    });
    q.pipe(onward.on('error', () => a.destroy()));
    a.on('close', () => onward.destroy());
  });
  pages.listen(site, '127.0.0.1');
  proxy.listen(front, '127.0.0.1');
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    for (const s of [pages, proxy]) s.close().closeAllConnections();
    await server.stop();
  });
  const headers = { 'Content-Type': 'application/json' };
  const created = await fetch(`${server.admin}/v1/matches`, { method: 'POST', headers, body: '{"game":"arena"}' });
  const occupant = await server.watch(((await created.json()) as { match_id: string }).match_id);
  t.after(() => occupant.close());

  const context = await browser.newContext();
  const wait = async () => {
    const tab = await context.newPage();
    await tab.goto(`http://127.0.0.1:${site}/`);
    const request = tab.waitForRequest(/quickplay/);
    await tab.evaluate(`import('/overtime.js').then(({ Server }) =>
      void new Server('http://127.0.0.1:${front}').quickplay({ onStatus() {} }))`);
    return { tab, line: new URL((await request).url()).searchParams.get('line') };
  };
  const first = await wait();
  await until('three polls', () => asked.length >= 4);
  assert.deepEqual(asked.slice(0, 4), ['OPTIONS 204', 'POST 202', 'POST 202', 'POST 202']);
  await first.tab.close();
  assert.match(`${first.line} ${(await wait()).line}`, /^new o1l\./);
});
