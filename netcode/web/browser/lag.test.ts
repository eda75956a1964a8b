// From the key to the picture: the own body moves at once, however long the way to the server is.
import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import type { Foresight } from '../src/client/foresight.js';
import type { Scene } from '../src/page/scene.js';
import { Network } from './network.js';
import { dataset, freePort, Server, until } from './rig.js';
import { openTab, type Tab } from './tab.js';

interface Hook {
  overtime: { scene(): Scene | undefined; rows(kind: string): Record<string, number>[]; stats(): Record<string, number>; foresight(): Foresight | undefined };
  /** Time from each key press to the end of the first frame that draws the own body elsewhere, ms. */
  lags: number[];
}

/** To measure: PINGS=50,100,200 PRESSES=30. */
const PRESSES = Number(process.env['PRESSES'] ?? 12);
const PINGS = (process.env['PINGS'] ?? '100').split(',').map(Number);
/** The median needs no round trip: it is below half of one, or what a busy machine takes to draw, ms. */
const DRAWN_MS = 60;
/** Corrections for each press: none, but for what is held up. Where something is wrong there is one for nearly each. */
const CORRECTED = 0.5;
/** The part of all ticks for which the page made controls, at least: on a busier machine others are made up, and corrected. */
const STEADY = 0.97;

const network = new Network();
let server: Server;
let page: Tab;

before(async () => {
  server = await Server.start(2);
  const port = await freePort();
  await network.link(port, Number(new URL(server.url).port));
  page = await openTab();
  await page.goto(`http://127.0.0.1:${port}/?autoplay=1`);
});

after(async () => {
  await page?.close();
  network.close();
  await server?.stop();
});

test('the page plays the rules of the server', async () => {
  await until('playing', async () => (await dataset(page))['state'] === 'playing');
  await until('the rules', () => page.evaluate(() => (window as unknown as Hook).overtime.foresight()?.whole));
});

for (const ping of PINGS) test(`the own body moves when the key goes down, at ${ping} ms of ping`, async () => {
  network.delayMs = ping / 2;
  await page.evaluate(() => {
    const w = window as unknown as Hook;
    const again = w.lags !== undefined;
    w.lags = [];
    if (again) return;
    let pressed = 0;
    let from: { x: number; y: number } | undefined;
    addEventListener('keydown', (e) => {
      const me = w.overtime.scene()?.me;
      from = me && { x: me.x, y: me.y };
      pressed = e.timeStamp;
    });
    requestAnimationFrame(function look() {
      requestAnimationFrame(look); // runs after the page's own frame callback, which was there first
      const me = w.overtime.scene()?.me;
      if (!from || !me) return;
      const way = Math.hypot(me.x - from.x, me.y - from.y);
      if (way < 0.5) return;
      if (way < 200) w.lags.push(performance.now() - pressed); // else it was born elsewhere
      from = undefined;
    });
  });
  await new Promise((done) => setTimeout(done, 4000));
  const count = () => page.evaluate(() => {
    const { foresight, rows, stats } = (window as unknown as Hook).overtime;
    return { corrections: foresight()!.corrections, samples: rows('overtime.ack')[0]!['sample']!, ticks: stats()['tick']! };
  });
  const was = await count();
  const lags = await until(`${PRESSES} steps`, async () => {
    for (const key of ['d', 'a', 's', 'w']) {
      await page.down(key);
      await new Promise((done) => setTimeout(done, 150));
      await page.up(key);
      await new Promise((done) => setTimeout(done, 400 + Math.random() * 50));
    }
    const all = await page.evaluate(() => (window as unknown as Hook).lags);
    return all.length >= PRESSES && all;
  });
  const median = lags.sort((a, b) => a - b)[lags.length >> 1]!;
  const { pingMs } = await page.evaluate(() => (window as unknown as Hook).overtime.stats());
  const is = await count();
  const corrections = is.corrections - was.corrections;
  const steady = (is.samples - was.samples) / (is.ticks - was.ticks);
  console.log(`from key to picture: median ${median.toFixed(0)} ms of ${lags.length}, ping ${pingMs!.toFixed(0)} ms, ${corrections} corrections, controls for ${(100 * steady).toFixed(0)} % of the ticks`);
  assert.ok(pingMs! >= ping * 0.95, `ping ${pingMs}`);
  assert.ok(steady < STEADY || corrections <= CORRECTED * lags.length, `${corrections} corrections`);
  assert.ok(median <= Math.max(DRAWN_MS, pingMs! / 2), `${median} ms`);
});
