// The page of make ranked, on three nodes: a duel whose owner is killed is watched afterwards, by a player and from the
// console. SCREENSHOTS names a folder for pictures.
import assert from 'node:assert/strict';
import path from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { type Client, Server } from '../src/index.js';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { dataset, until } from './rig.js';
import { launch } from './tab.js';

declare const overtime: { client: Client };

async function picture(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `${name}.png`) });
}

const progress = (page: Page) => page.evaluate(() => {
  const { state: { received, epoch }, player } = overtime.client; // in a quiet match, its tick may run ahead
  return { tick: received, epoch, player };
});

test('the replay of a ranked match has every tick, although its owner was killed', async (t) => {
  Object.assign(process.env, {
    OVERTIME_DATA: 'data', // each node has a working directory of its own
    OVERTIME_STORE: 'off', // nobody needs to be rated
    OVERTIME_PLAYERS: repo('game/arena/ranked/players.json'),
    OVERTIME_QUEUES: repo('game/arena/ranked/queues.json'),
  });
  const network = new Network();
  const cluster = new Cluster(network, 0);
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await cluster.stop();
    network.close();
  });
  await cluster.start();
  const context = await browser.newContext({ viewport: { width: 800, height: 600 } });
  const errors: Error[] = [];
  context.setDefaultTimeout(90_000);
  context.on('weberror', (e) => errors.push(e.error()));
  const pages = [await context.newPage(), await context.newPage()] as const;
  for (const [i, page] of pages.entries()) await page.goto(`${cluster.urls[i]}/?name=${['Ada', 'Bob'][i]}`);
  for (const button of ['#ranked', '#accept']) await Promise.all(pages.map((page) => page.click(button)));
  for (const page of pages) await until('some segments', async () => (await progress(page)).tick > 150);
  const match = (await dataset(pages[0]))['match']!;
  await until('a standby', async () => (await (await fetch(`${cluster.admin}/v1/matches/${match}`)).json()).protected);

  // A page asks the node that has served it for the link, so the viewer is one whose node survives.
  const owner = await new Server(cluster.url).route(match);
  const [viewer, rival] = new URL(pages[0].url()).host === new URL(owner).host ? [pages[1], pages[0]] : pages;
  const before = await progress(rival);
  await cluster.kill(owner);
  for (const page of pages) {
    await until('the failover', () => progress(page).then((p) => p.epoch > before.epoch && p.tick > before.tick + 90));
  }
  await rival.click('#leave');
  await viewer.waitForSelector('#watch');
  await rival.close();
  const final = await progress(viewer);
  await picture(viewer, 'result');

  await viewer.click('#watch');
  await viewer.getByLabel('Speed').selectOption('4');
  await until('all of it', () => viewer.evaluate(() => overtime.client.tick > 0 && !overtime.client.replay!.live));
  const ticks = await viewer.evaluate(() => new Promise<number[]>((done, fail) => {
    const { client } = overtime;
    const seen: number[] = [];
    client.on('tick', () => seen.push(client.tick) && client.replay!.ended && done(seen));
    client.on('end', (e) => fail(new Error(e.text)));
    client.replay!.seek(0);
  }));
  assert.ok(ticks[0]! < before.tick && ticks.at(-1) === final.tick, `from ${ticks[0]} to ${ticks.at(-1)}`);
  assert.deepEqual(ticks, ticks.map((_, i) => ticks[0]! + i));

  await viewer.evaluate(() => (overtime.client.replay!.paused = true));
  await viewer.getByLabel('Viewpoint').selectOption(`player-${before.player}`);
  await viewer.getByLabel('Position').press('Home');
  await until('the seek', () => progress(viewer).then((p) => p.player === before.player && p.tick < before.tick));
  await picture(viewer, 'replay');
  await viewer.getByRole('button', { name: 'Leave' }).click();
  await viewer.waitForSelector('#ranked');

  await viewer.evaluate(`import('/overtime.js').then(({ Server }) =>
    new Server(location.href, { playerPerTab: true }).report('${match}', ${before.player}, 'leaving'))`);
  await viewer.goto(`${cluster.admin}/#reports`);
  await viewer.getByRole('button', { name: 'Review' }).click();
  assert.match(await viewer.getByLabel('Link for a game client').inputValue(), /\/v1\/replays\//);
  await picture(viewer, 'review');
  await viewer.setViewportSize({ width: 375, height: 667 });
  await viewer.goto((await viewer.getByRole('link', { name: 'Watch the replay' }).getAttribute('href'))!);
  const menu = viewer.getByLabel('Viewpoint');
  await viewer.getByLabel('Speed').selectOption('4');
  await until('the end', () => viewer.evaluate(() => overtime.client.replay!.ended || !!overtime.client.status.code));
  assert.equal(await viewer.evaluate(() => overtime.client.status.text), '');
  assert.equal(await menu.inputValue(), `screen-${before.player}`);
  await viewer.evaluate(() => overtime.client.replay!.reject('a test')); // another viewpoint must still open
  await viewer.getByRole('status').getByText(/cannot/).waitFor();
  await menu.selectOption(`player-${before.player}`);
  await until('another client', () => viewer.evaluate(() => overtime.client.phase === 'playing'));
  assert.equal(await viewer.evaluate(() => overtime.client.replay!.viewpoint), `player-${before.player}`);
  await picture(viewer, 'review-phone');
  assert.deepEqual(errors, []);
});
