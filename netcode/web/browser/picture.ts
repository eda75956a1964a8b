// Records the README's animation: a player fights in the arena on three nodes, and the match's node is killed. The
// caption shows what the client is connected to. Run npm run picture after make build; it needs img2webp, of libwebp.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import type { Client } from '../src/index.js';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { dataset, until } from './rig.js';
import { launch } from './tab.js';

const SIZE = { width: 960, height: 540 };
const FRAME_MS = 60; // the least time between two frames of the animation

interface At { x: number; y: number }
interface Hook {
  client: Client;
  scene(): { me?: At; bodies: (At & { me: boolean })[] } | undefined;
  where(x: number, y: number): At;
}
declare const window: { overtime: Hook; killed?: string };

const network = new Network();
const cluster = new Cluster(network, 11);
const browser = await launch();
const dir = mkdtempSync(path.join(tmpdir(), 'overtime-picture-'));
try {
  await cluster.start();
  const page = await browser.newPage({ viewport: SIZE, deviceScaleFactor: 1 });
  await page.goto(`${cluster.url}/?autoplay=1&name=Ada`);
  await until('playing', async () => (await dataset(page))['state'] === 'playing');
  await page.evaluate(caption, cluster.urls);
  await fight(page, 20_000); // until there are scores
  const stop = await film(page);
  await fight(page, 2500);
  const owner = await page.evaluate(() => (window.killed = window.overtime.client.welcome?.node));
  await Promise.all([cluster.kill(owner ?? ''), fight(page, 4000)]);
  const frames = await stop();
  execFileSync('img2webp', ['-lossy', '-q', '45', '-m', '6', ...frames, '-o', repo('.github/failover.webp')]);
} finally {
  await browser.close();
  await cluster.stop();
  network.close();
  rmSync(dir, { recursive: true, force: true });
}

/** Saves what the page draws. The function that ends it returns each frame's duration and file for img2webp. */
async function film(page: Page): Promise<() => Promise<string[]>> {
  const session = await page.context().newCDPSession(page);
  const frames: { ms: number; file: string }[] = [];
  session.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined); // the browser may have closed
    const ms = 1000 * (metadata.timestamp ?? 0);
    if (ms < (frames.at(-1)?.ms ?? 0) + FRAME_MS) return;
    const file = path.join(dir, `${frames.length}.jpg`);
    writeFileSync(file, data, 'base64');
    frames.push({ ms, file });
  });
  await session.send('Page.startScreencast', { format: 'jpeg', quality: 90, maxWidth: 720 });
  return async () => {
    await session.detach();
    return frames.flatMap((f, i) => ['-d', String(Math.round((frames[i + 1]?.ms ?? f.ms + FRAME_MS) - f.ms)), f.file]);
  };
}

/** Walks about, and shoots at the nearest enemy. */
async function fight(page: Page, ms: number): Promise<void> {
  for (const end = Date.now() + ms; Date.now() < end;) {
    const near = await page.evaluate(() => {
      const { scene, where } = window.overtime;
      const { me, bodies = [] } = scene() ?? {};
      const others = bodies.filter((b) => me && !b.me)
        .map((b) => ({ distance: Math.hypot(b.x - (me?.x ?? 0), b.y - (me?.y ?? 0)), ...where(b.x, b.y) }));
      return others.sort((a, b) => a.distance - b.distance)[0];
    });
    if (near) {
      const within = (v: number, size: number): number => Math.min(size - 1, Math.max(1, v));
      await page.mouse.move(within(near.x, SIZE.width), within(near.y, SIZE.height));
      await (near.distance < 1800 ? page.mouse.down() : page.mouse.up());
    }
    const key = 'dsaw'.charAt(Math.floor(Date.now() / 800) % 4);
    await page.keyboard.down(key);
    await sleep(200);
    await page.keyboard.up(key);
  }
}

/** Runs in the page: shows the state of each node. */
function caption(urls: string[]): void {
  const bar = document.body.appendChild(document.createElement('div'));
  bar.style.cssText = 'position:fixed;inset:auto 0 0;z-index:99;display:flex;gap:8px;padding:8px;background:#0b0f17;' +
    'font:bold 20px/44px monospace;color:#fff;text-align:center';
  const boxes = urls.map(() => bar.appendChild(document.createElement('div')));
  const same = (a: string, b?: string): boolean => b !== undefined && new URL(a).host === new URL(b).host;
  requestAnimationFrame(function draw() {
    requestAnimationFrame(draw);
    for (const [i, box] of boxes.entries()) {
      const url = urls[i] ?? '';
      let [text, color] = ['ready', '#273246'];
      if (same(url, window.overtime.client.welcome?.node)) [text, color] = ['runs the match', '#15803d'];
      if (same(url, window.killed)) [text, color] = ['kill -9', '#b91c1c'];
      box.textContent = `node ${i + 1}: ${text}`;
      box.style.cssText = `flex:1;border-radius:8px;background:${color}`;
    }
  });
}
