// A game without a backend: two browsers on three nodes with PostgreSQL meet by code, queue as a party, lose a node
// during the match, and are on the leaderboard once. Run it with .ci/postgres; SCREENSHOTS names a folder for pictures.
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

const store = process.env['TEST_POSTGRES_URL'];
const HOSTILE = '<img src=x>Bob';

async function picture(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `${name}.png`) });
}

const playing = (page: Page, other = '') =>
  until('a match', async () => {
    const { state, match } = await dataset(page);
    return state === 'playing' && match !== other && match;
  });

test('two players meet by code, play ranked through a failover, and count once', { skip: !store }, async (t) => {
  Object.assign(process.env, {
    OVERTIME_STORE: store,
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
  const admin = async <T>(route: string, body?: object) => {
    const post = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    const r = await fetch(`${cluster.admin}/v1/${route}`, body && post);
    assert.ok(r.ok, `${route}: ${r.status}`);
    return (await r.json()) as T;
  };
  const urls = await until('three nodes', async () => {
    const { nodes } = await admin<{ nodes: { public_url: string }[] }>('nodes');
    return nodes.length === 3 && nodes.map((n) => `http://${new URL(n.public_url).host}`);
  });
  const errors: Error[] = [];
  const open = async (url: string, name: string, width: number) => {
    const page = await browser.newPage({ viewport: { width, height: 720 } });
    page.on('pageerror', (e) => errors.push(e));
    await page.goto(url);
    await page.fill('#name', name);
    return page;
  };
  const ada = await open(urls[0]!, 'Ada', 1000);
  const bob = await open(urls[1]!, HOSTILE, 375);

  await ada.check('#listed');
  await ada.click('#create');
  const room = await playing(ada);
  const code = (await ada.textContent('#room-code'))!;
  await bob.waitForSelector('#rooms li:has-text("Ada")');
  await bob.fill('#code', '222222');
  await bob.press('#code', 'Enter');
  await bob.waitForSelector('#social-status:has-text("No room has the code")');
  await picture(bob, 'rooms');
  await bob.fill('#code', ` ${code.slice(0, 3)}-${code.slice(3)}`.toLowerCase());
  await bob.press('#code', 'Enter');
  assert.equal(await playing(bob), room);

  await ada.click('#party');
  await ada.waitForSelector(`#room-status:has-text("${HOSTILE}")`);
  await picture(ada, 'party');
  await picture(bob, 'party-phone');
  await bob.click('#party');
  const match = await playing(ada, room);
  assert.equal(await playing(bob, room), match);

  const shown = () => admin<{ protected: boolean; owner: string; online: number }>(`matches/${match}`);
  const { owner } = await until('protection', async () => {
    const m = await shown();
    return m.protected && m;
  });
  await cluster.kill(await new Server(cluster.url).route(match));
  await until('another node', async () => (await shown()).owner !== owner);
  for (const page of [ada, bob]) {
    const tick = () => page.evaluate(() => (window as unknown as { overtime: { client: Client } }).overtime.client.tick);
    const before = await tick();
    await until('new frames', async () => (await tick()) > before + 10);
  }
  await admin(`matches/${match}/end`, { result: {} });

  const reader = new Server(cluster.url);
  const board = () => reader.board('rating:ranked');
  await until('the result', async () => (await board()).entries.length > 0);
  const page = await open(cluster.url, '', 1000);
  await page.waitForSelector('#board li:has-text("Ada")');
  await picture(page, 'board');
  assert.deepEqual((await page.locator('#board span').allTextContents()).sort(), [HOSTILE, 'Ada']);
  assert.equal((await reader.board('rating:ranked', { around: 'me', limit: 1 })).entries[0]?.rank, 1);
  await new Promise((done) => setTimeout(done, 2000)); // for a second delivery
  assert.deepEqual((await board()).entries.map((e) => e.rounds), [1, 1]);

  await page.goto(`${cluster.admin}/`);
  await page.fill('#player-search', HOSTILE);
  await page.press('#player-search', 'Enter');
  await page.getByRole('button', { name: 'Ban', exact: true }).click();
  await page.getByLabel('Reason').fill('rude name');
  await page.click('#ask-yes');
  await page.waitForSelector('.player .bad:has-text("rude name")');
  await picture(page, 'console');
  assert.deepEqual(errors, []);
});
