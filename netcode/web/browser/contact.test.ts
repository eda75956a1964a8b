// The physics template in Chromium, 100 ms from three nodes: prediction of other players and of messages, through a
// lost connection and a killed node.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { Cluster } from './cluster.js';
import { buildFootball, playFootball, type Playing, recordingOf } from './football.js';
import { Network } from './network.js';
import { until } from './rig.js';
import { launch } from './tab.js';

test('each kick reaches the page once, and other players are drawn ahead', async (t) => {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-contact-'));
  const network = Object.assign(new Network(), { delayMs: 50 });
  const cluster = new Cluster(network, 5, buildFootball(dir));
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await cluster.stop();
    network.close();
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  });
  await cluster.start();
  const page = await browser.newPage();
  const errors: Error[] = [];
  page.on('pageerror', (e) => errors.push(e));
  await page.goto(cluster.url);
  await playFootball(page);
  const foreseen = () => page.evaluate(() =>
    (globalThis as unknown as Playing).recording.kicks.filter((k) => k.confirmed && k.settledAt! - k.at > 30).length);
  const play = async () => {
    const before = await foreseen();
    await until('kicks that come before the server sends them', async () => (await foreseen()) >= before + 3, 120_000);
  };

  await play();
  await page.evaluate(() => (globalThis as unknown as Playing).match.client.cut());
  await play();
  await cluster.kill(await page.evaluate(() => (globalThis as unknown as Playing).match.client.welcome!.node));
  await play();

  await page.evaluate(() => void ((globalThis as unknown as Playing).drawing = false));
  const { kicks, copies, frames, states, player } = await until('all kicks to be settled', async () => {
    const r = await recordingOf(page);
    return r.kicks.every((k) => k.confirmed !== undefined) && r;
  });
  assert.deepEqual(kicks.filter((k) => k.confirmed).map((k) => k.player).sort(), copies.sort());

  // A player who runs is drawn beyond the newest state, where an interpolated one would be behind it.
  const leads = frames.flatMap((f) => {
    const newest = states.findLast((s) => s.at <= f.at)!.pitch.players;
    return newest.filter((p) => p.number !== player && Math.hypot(p.vx, p.vy) > 4).map((p) => {
      const drawn = f.pitch.players.find((d) => d.number === p.number) ?? p;
      return (drawn.x - p.x) * p.vx + (drawn.y - p.y) * p.vy;
    });
  });
  assert.ok(leads.length > 0 && leads.filter((l) => l > 0).length > 0.8 * leads.length);
  const sizes = await page.evaluate(() => (globalThis as unknown as Playing).match.corrections());
  assert.deepEqual(sizes.map((s) => `${s.list} ${s.others}`).sort(), ['ball false', 'players false', 'players true']);
  assert.ok(sizes.some((s) => s.others && s.total > 0));
  assert.deepEqual(errors, []);
});
