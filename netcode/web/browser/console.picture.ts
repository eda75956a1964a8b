// Takes the manual's picture of the console: three nodes with matches, some of them played by bots, one paused. npm run picture, after make build.

import { spawn } from 'node:child_process';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { until } from './rig.js';
import { launch } from './tab.js';

const PLAYED = 9;
const EMPTY = 21;

const network = new Network();
const cluster = new Cluster(network);
const browser = await launch();
let bots: ReturnType<typeof spawn> | undefined;

async function post(path: string, body: unknown): Promise<void> {
  const r = await fetch(`${cluster.admin}/v1/${path}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  if (!r.ok) throw new Error(`${path}: ${r.status} ${await r.text()}`);
}

try {
  await cluster.start();
  const args = ['bots', '--admin', cluster.admin, '--target', cluster.url, '--matches', String(PLAYED), '--players', '1', '--duration', '5m'];
  bots = spawn(process.env['OVERTIME_BIN'] ?? repo('bin/overtime'), args, { stdio: 'ignore' });
  const matches = await until('a bot in each match', async () => {
    const { matches } = (await (await fetch(`${cluster.admin}/v1/matches?limit=1000`)).json()) as { matches: { match_id: string; online: number }[] };
    return matches.filter((m) => m.online > 0).length >= PLAYED && matches;
  }, 180_000);
  await post(`matches/${matches.find((m) => m.online > 0)!.match_id}/pause`, { paused: true });
  for (let i = 0; i < 5; i++) await post('tickets', { queue: 'ranked', game: 'arena', size: 8, players: [{ id: `p${i}` }] });
  const page = await browser.newPage({ viewport: { width: 1200, height: 440 }, colorScheme: 'dark' });
  await page.goto(`${cluster.admin}/`);
  await until('all matches to be protected', async () => {
    const there = await page.locator('.cells a').count();
    for (let i = there; i < PLAYED + EMPTY; i++) await post('matches', { game: 'arena' }); // they end after a minute
    return there >= PLAYED + EMPTY && (await page.locator('.cells .bad').count()) === 0;
  }, 180_000);
  await page.screenshot({ path: repo('cluster/admin/console/screenshot.png') });
} finally {
  bots?.kill();
  await browser.close();
  await cluster.stop();
  network.close();
}
