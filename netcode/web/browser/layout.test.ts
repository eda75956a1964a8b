// The page on phones, held both ways, and on a laptop: nothing covers the player's own body or the controls, a reload leads back to the seat,
// and who leaves is out.
import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { Scene } from '../src/page/scene.js';
import { dataset, Server, until } from './rig.js';
import { launch } from './tab.js';

interface Hook {
  overtime: { scene(): Scene | undefined; where(x: number, y: number): { x: number; y: number } };
}

/** What is written or pressed on the screen while playing. */
const PANELS = '#menu, #clock, #goal, #scores, #feed, #vitals, #network, #minimap, #rocket-button';
/** How long each is looked at, ms: the player is born at several places. */
const LOOK_MS = 12_000;

let server: Server;
let browser: Browser;

before(async () => {
  server = await Server.start(6);
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await server?.stop();
});

for (const [width, height, touch] of [[390, 844, true], [844, 390, true], [1440, 900, false]] as const) {
  test(`nothing is covered at ${width} x ${height}`, async (t) => {
    const context = await browser.newContext({ viewport: { width, height }, hasTouch: touch, isMobile: touch });
    t.after(() => context.close());
    const page = await context.newPage();
    await page.goto(`${server.url}/`);
    assert.equal(await page.locator(touch ? '.for-touch' : '.for-keys').isVisible(), true, 'the controls of this device are explained');
    assert.equal(await page.locator(touch ? '.for-keys' : '.for-touch').isVisible(), false);
    const play = (await page.locator('#play').boundingBox())!;
    assert.ok(play.y >= 0 && play.y + play.height <= height, 'the button can be seen');
    await page.locator('#play').click();
    await until('a body', () => page.evaluate(() => Boolean((window as unknown as Hook).overtime.scene()?.me)));
    const end = Date.now() + LOOK_MS;
    let looks = 0;
    while (Date.now() < end) {
      const covered = await page.evaluate(look, PANELS);
      if (process.env['SCREENSHOTS'] && looks === 20) await page.screenshot({ path: `${process.env['SCREENSHOTS']}/${width}x${height}.png` });
      if (covered === undefined) continue;
      looks++;
      assert.deepEqual(covered, []);
    }
    assert.ok(looks > 10, `${looks} looks`);
    await context.setOffline(true);
    await page.locator('#banner.on', { hasText: 'offline' }).waitFor();
    assert.deepEqual(await page.evaluate(written), [], 'nothing is under what is said about the connection');
  });
}

/** Runs in the page: what overlaps the own body or a control; undefined while there is no body. */
function look(panels: string): string[] | undefined {
  const { scene, where } = (window as unknown as Hook).overtime;
  const me = scene()?.me;
  if (!me) return undefined;
  const [a, b] = [where(me.x - 60, me.y - 60), where(me.x + 60, me.y + 60)];
  const boxes: [string, number, number, number, number][] = [['body', a.x, a.y, b.x, b.y]];
  for (const e of document.querySelectorAll<HTMLElement>(panels)) {
    const r = e.getBoundingClientRect();
    if (r.width > 0 && r.height > 0 && getComputedStyle(e).display !== 'none') boxes.push([`#${e.id}`, r.left, r.top, r.right, r.bottom]);
  }
  const found: string[] = [];
  boxes.forEach((x, i) => {
    for (const y of boxes.slice(i + 1)) {
      const over = Math.min(x[3], y[3]) - Math.max(x[1], y[1]) > 1 && Math.min(x[4], y[4]) - Math.max(x[2], y[2]) > 1;
      if (over) found.push(`${x[0]} and ${y[0]}`);
    }
    if (x[1] < -1 || x[2] < -1 || x[3] > innerWidth + 1 || x[4] > innerHeight + 1) found.push(`${x[0]} leaves the screen`);
  });
  return found;
}

/** Runs in the page: what the words of the banner cover at the top of the screen. */
function written(): string[] {
  const boxes: DOMRect[] = [];
  const texts = document.createTreeWalker(document.getElementById('banner')!, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const words = document.createRange();
    words.selectNode(texts.currentNode);
    boxes.push(words.getBoundingClientRect());
  }
  return ['menu', 'clock', 'goal', 'scores'].filter((id) => {
    const r = document.getElementById(id)!.getBoundingClientRect();
    return boxes.some((w) => Math.min(w.right, r.right) > Math.max(w.left, r.left) && Math.min(w.bottom, r.bottom) > Math.max(w.top, r.top));
  });
}

test('a reload leads back to the seat, and who leaves is out', async (t) => {
  const server = await Server.start(6); // without the seats that are kept for the players of other tests
  t.after(() => server.stop());
  const context = await browser.newContext();
  t.after(() => context.close());
  const page: Page = await context.newPage();
  const playing = async () => {
    const d = await dataset(page);
    return d['state'] === 'playing' && d;
  };
  await page.goto(`${server.url}/?autoplay=1&name=Mia`);
  const was = await until('playing', playing);
  for (let i = 0; i < 3; i++) {
    await page.reload();
    const is = await until('playing again', playing, 20_000);
    assert.deepEqual([is['match'], is['player']], [was['match'], was['player']]);
  }
  await page.goto(`${server.url}/?name=Mia`);
  await until('playing after a visit elsewhere', playing, 20_000);
  await page.locator('#leave').click();
  assert.equal((await dataset(page))['state'], 'ended');
  await until('the seat to be free', async () => {
    const { players } = (await server.match(was['match']!)) as { players: number };
    return players === 6;
  }, 20_000); // sooner than the seat of an absent player expires
  await page.reload();
  await page.waitForTimeout(1000);
  assert.equal((await dataset(page))['state'], 'idle');
});

test('an invite link leads into the same match, in another tab as another player', async (t) => {
  const context = await browser.newContext();
  t.after(() => context.close());
  const host = await context.newPage();
  await host.goto(`${server.url}/?autoplay=1`);
  const match = await until('the host', async () => (await dataset(host))['match']);
  const friend = await context.newPage();
  await friend.goto(`${server.url}/?match=${match}`);
  await friend.locator('#play').click();
  assert.equal(await until('the friend', async () => (await dataset(friend))['match']), match);
  assert.ok(!friend.url().includes('match='), friend.url());
  const [first, second] = [await dataset(host), await dataset(friend)];
  assert.equal(first['state'], 'playing');
  assert.notEqual(first['player'], second['player']);
});

test('a friend whose invitation leads nowhere is told that they play another match', async (t) => {
  const context = await browser.newContext();
  t.after(() => context.close());
  const friend = await context.newPage();
  await friend.goto(`${server.url}/?match=gone`);
  await friend.locator('#play').click();
  await friend.locator('#feed', { hasText: 'the match that you were invited to is over' }).waitFor();
  assert.equal((await dataset(friend))['state'], 'playing');
});
