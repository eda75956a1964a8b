// Follows docs/clients/drawing.md, and plays its page. It needs the npm registry. SCREENSHOTS=folder keeps a picture.
import assert from 'node:assert/strict';
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import type { Page } from 'playwright-core';
import { connect, Server as Remote } from '../src/index.js';
import { repo } from '../test/repo.js';
import { Network } from './network.js';
import { freePort, Server, until } from './rig.js';
import { launch } from './tab.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const [OWN, OTHER, COIN] = [0xff5544, 0x55aaff, 0xffcc33];

/** What the test reads of a container of PixiJS. */
interface Drawn {
  children: Drawn[];
  tint: number;
  x: number;
}
type Drawing = { stage: Drawn };

function build(game: string): void {
  execFileSync(overtime, ['new', game, '--typescript', '--overtime', repo('.')], { stdio: 'ignore' });
  cpSync(repo('game/script/testdata/pixi'), game, { recursive: true });
  const config = path.join(game, 'tsconfig.json');
  writeFileSync(config, readFileSync(config, 'utf8').replace('"page"', '"page", "web"'));
  const [, commands] = /```sh\n(.*?)```/s.exec(readFileSync(repo('docs/clients/drawing.md'), 'utf8'))!;
  execSync(`set -e\n${commands}npm run build`, { cwd: game, stdio: ['ignore', 'inherit', 'inherit'] });
}

const count = (page: Page, tint: number) => page.evaluate(
  (wanted) => (globalThis as unknown as Drawing).stage.children[0]!.children.filter((c) => c.tint === wanted).length,
  tint,
);

/** Holds a key, and returns the ms after which the player's own sprite has moved 20 units in its direction. */
const react = (page: Page, code: string, direction: number) => page.evaluate(async (o) => {
  await new Promise((done) => setTimeout(done, 1500)); // until the last move has ended
  const sprite = (globalThis as unknown as Drawing).stage.children[0]!.children.find((c) => c.tint === o.tint)!;
  const [from, start] = [sprite.x, performance.now()];
  dispatchEvent(new KeyboardEvent('keydown', { code: o.code }));
  while ((sprite.x - from) * o.direction < 20 && performance.now() < start + 2000) {
    await new Promise(requestAnimationFrame);
  }
  dispatchEvent(new KeyboardEvent('keyup', { code: o.code }));
  return performance.now() - start;
}, { code, direction, tint: OWN });

async function colorOfCenter(page: Page): Promise<number> {
  const png = await page.screenshot({ clip: { x: 400, y: 300, width: 1, height: 1 } });
  return page.evaluate(async (bytes) => {
    const context = new OffscreenCanvas(1, 1).getContext('2d')!;
    context.drawImage(await createImageBitmap(new Blob([new Uint8Array(bytes)])), 0, 0);
    return new DataView(context.getImageData(0, 0, 1, 1).data.buffer).getUint32(0) >>> 8;
  }, [...png]);
}

test('sprites come and go, and the camera follows a predicted player', async (t) => {
  const home = mkdtempSync(path.join(tmpdir(), 'overtime-pixi-'));
  const network = new Network();
  let server: Server | undefined;
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    network.close();
    await server?.stop();
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
  build(path.join(home, 'mygame'));
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  server = await Server.start(0, { OVERTIME_PUBLIC_URL: url }, overtime, path.join(home, 'mygame/dist'));
  await network.link(port, Number(new URL(server.url).port));

  const page = await browser.newPage({ viewport: { width: 800, height: 600 } });
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  // PixiJS calls this hook for its developer tools.
  await page.addInitScript('globalThis.__PIXI_APP_INIT__ = (app) => void (globalThis.stage = app.stage)');
  await page.goto(url);
  await until('a player and three coins', async () => await count(page, OWN) === 1 && await count(page, COIN) === 3);

  const other = connect({ ...(await new Remote(url).enter()), rules: false });
  t.after(() => other.close());
  await until('the other player', async () => await count(page, OTHER) === 1);
  const pictures = process.env['SCREENSHOTS'];
  if (pictures) await page.screenshot({ path: path.join(pictures, 'pixi.png') });
  other.leave();
  await until('the other player to go', async () => await count(page, OTHER) === 0);

  // Without prediction, no move can show within a round trip.
  network.delayMs = 300;
  for (const [code, direction] of [['ArrowLeft', -1], ['ArrowRight', 1]] as const) {
    await until(`a predicted move by ${code}`, async () => {
      if (await react(page, code, direction) < 2 * network.delayMs) return true;
      await react(page, direction < 0 ? 'ArrowRight' : 'ArrowLeft', -direction); // it may stand at the edge
      return false;
    }, 180_000);
  }
  await until('the player in the center', async () => await colorOfCenter(page) === OWN);
  assert.deepEqual(errors, []);
});
