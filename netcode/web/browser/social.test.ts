// The page of make ranked, on three nodes with PostgreSQL: two browsers meet by code, play bots as a party, and then
// two rated duels, one through a failover. Run it with .ci/postgres; SCREENSHOTS names a folder for pictures.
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

/** The rating before and after the last match, once the page shows it. */
async function rating(page: Page): Promise<[number, number]> {
  const line = await page.waitForSelector('#rating:has-text("→")');
  const [, before, after] = /(\d+) → (\d+)/.exec(await line.innerText())!;
  return [Number(before), Number(after)];
}

test('two players meet by code, play ranked through a failover, and count once', { skip: !store }, async (t) => {
  Object.assign(process.env, {
    OVERTIME_DATA: 'data', // for the replays of the queues; each node has a working directory of its own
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
  await bob.waitForSelector('#social-status:has-text("No room has this code")');
  await picture(bob, 'rooms');
  await bob.fill('#code', ` ${code.slice(0, 3)}-${code.slice(3)}`.toLowerCase());
  await bob.press('#code', 'Enter');
  assert.equal(await playing(bob), room);

  await ada.click('#party');
  await ada.waitForSelector(`#room-status:has-text("${HOSTILE}")`);
  await picture(ada, 'party');
  await picture(bob, 'party-phone');
  await bob.click('#party');
  await bob.waitForSelector('#accept');
  await picture(bob, 'ready-phone');
  const accept = async (last: string) => {
    for (const page of [ada, bob]) await page.click('#accept');
    const next = await playing(ada, last);
    assert.equal(await playing(bob, last), next);
    return next;
  };
  let match = await accept(room);

  const shown = () => admin<{ protected: boolean; owner: string; online: number }>(`matches/${match}`);
  await until('two bots', async () => (await shown()).online === 4);
  await admin(`matches/${match}/end`, { result: {} });
  await ada.waitForSelector('#rating:has-text("Not rated")');
  await picture(ada, 'unrated');

  // Ada keeps waiting when Bob declines.
  for (const page of [ada, bob]) await page.click('#ranked');
  await ada.waitForSelector('#accept');
  await bob.click('#decline');
  await bob.waitForSelector('#social-status:has-text("declined")');
  await ada.waitForSelector('#accept', { state: 'hidden' });
  await bob.click('#ranked');
  match = await accept(match);
  await ada.reload();
  assert.equal(await playing(ada), match);
  await bob.click('#leave');
  const [first, won] = await rating(ada);
  const [, lost] = await rating(bob);
  assert.ok(first === 1000 && won > 1000 && lost < 1000, `${first} became ${won} and ${lost}`);
  await picture(ada, 'rated');

  for (const page of [ada, bob]) await page.click('#ranked');
  match = await accept(match);
  const { owner } = await until('protection', async () => {
    const m = await shown();
    return m.protected && m;
  });
  const doomed = await new Server(cluster.url).route(match);
  await cluster.kill(doomed);
  await until('another node', async () => (await shown()).owner !== owner);
  for (const page of [ada, bob]) {
    const tick = () => page.evaluate(() => (window as unknown as { overtime: { client: Client } }).overtime.client.tick);
    const before = await tick();
    await until('new frames', async () => (await tick()) > before + 10);
  }
  await ada.click('#leave');
  // A page asks the node that has served it, and at least one of those is left.
  const bobAsks = new URL(ada.url()).host === new URL(doomed).host;
  const [before, after] = await rating(bobAsks ? bob : ada);
  assert.deepEqual([before, after > before], bobAsks ? [lost, true] : [won, false]);

  const reader = new Server(cluster.url);
  const board = () => reader.board('rating:ranked');
  await until('the result', async () => (await board()).entries.length > 0);
  const page = await open(cluster.url, '', 1000);
  await page.waitForSelector('#board li:has-text("Ada")');
  await picture(page, 'board');
  assert.deepEqual((await page.locator('#board span').allTextContents()).sort(), [HOSTILE, 'Ada']);
  assert.equal((await reader.board('rating:ranked', { around: 'me', limit: 1 })).entries[0]?.rank, 1);
  await new Promise((done) => setTimeout(done, 2000)); // for a second delivery
  assert.deepEqual((await board()).entries.map((e) => e.rounds), [2, 2]);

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
