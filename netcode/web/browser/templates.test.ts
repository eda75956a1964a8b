// The templates, from overtime new to a game on a phone's screen. Those with a Vite project need the npm registry.
// SCREENSHOTS=folder keeps pictures of them.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { Internet } from './internet.js';
import { ORIGINS, publish } from './itch.js';
import { freePort, until } from './rig.js';
import { launch } from './tab.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const run = (cwd: string, command: string, ...args: string[]) => execFileSync(command, args, { cwd, encoding: 'utf8' });

/** Creates, builds and starts a game as its README says, and plays it. Then it opens the game on a portal. */
async function play(t: TestContext, template: string, steps: (page: Page) => Promise<void>): Promise<void> {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-template-'));
  t.after(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }));
  const game = path.join(dir, 'mygame');
  run(dir, overtime, 'new', 'mygame', '--template', template, '--overtime', repo('.'));
  const types = readFileSync(path.join(game, 'web/src/game.gen.ts'), 'utf8');
  assert.equal(types, run(game, overtime, 'types'), 'the types of the template are out of date');
  run(path.join(game, 'web'), 'npm', 'install');
  run(path.join(game, 'web'), 'npm', 'run', 'build');
  run(game, overtime, 'build');
  run(game, overtime, 'zip', '--server', 'play.example.com');

  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const internet = new Internet();
  t.after(() => internet.close());
  internet.hosts.set('play.example.com', { port: () => port });
  const flags = ['--listen', address, '--admin', `127.0.0.1:${await freePort()}`, '--origins', ORIGINS];
  const server = spawn(path.join(game, 'mygame'), flags, { cwd: dir, stdio: 'ignore' });
  const browser = await launch();
  try {
    await until('the server', () => fetch(`http://${address}/readyz`).then((r) => r.ok, () => false));
    const page = await browser.newPage({ viewport: { width: 375, height: 667 }, hasTouch: true });
    const errors: Error[] = [];
    page.on('pageerror', (e) => errors.push(e));
    await page.goto(`http://${address}/`);
    await page.getByText('Connected').waitFor();
    await steps(page);
    const folder = process.env['SCREENSHOTS'];
    if (folder) await page.screenshot({ path: path.join(folder, `${template}.png`) });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'wider than the screen');
    const problems: string[] = [];
    const [, frame] = await publish(internet, path.join(game, 'web.zip'), problems);
    await frame.getByText('Connected').waitFor();
    assert.deepEqual(problems, []);
    server.kill('SIGKILL');
    await page.getByText('Connected').waitFor({ state: 'hidden' });
    assert.deepEqual(errors, []);
  } finally {
    server.kill('SIGKILL');
    await browser.close();
  }
}

test('turns: a round against bots, with only the own dice visible', (t) =>
  play(t, 'turns', async (page) => {
    await page.locator('.seat').nth(2).waitFor();
    await page.getByText('Start the game').tap();
    await page.getByText('Your turn').waitFor();
    assert.equal(await page.locator('.seat .die:not(.dim)').count(), await page.locator('.seat.turn .die').count());
    await page.locator('.bids button').last().tap();
    await page.getByText('Waiting').waitFor();
    await page.getByText('Your turn').waitFor();
    if (await page.locator('.doubt').isEnabled()) await page.locator('.doubt').tap();
    await page.getByText('lost a die').waitFor();
  }));

test('physics: the pitch is drawn, and a goal is scored', (t) =>
  play(t, 'physics', async (page) => {
    await page.locator('canvas').waitFor();
    await page.keyboard.down('ArrowLeft');
    await page.locator('#score', { hasText: /[1-9]/ }).waitFor({ timeout: 120_000 });
  }));

test('coins: an open page offers a reload after a deploy, and keeps its seat', async (t) => {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-deploy-'));
  const game = path.join(dir, 'mygame');
  const browser = await launch();
  let server: ChildProcess | undefined;
  t.after(async () => {
    server?.kill('SIGKILL');
    await browser.close();
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  });
  run(dir, overtime, 'new', 'mygame', '--overtime', repo('.'));
  const source = readFileSync(path.join(game, 'game.go'), 'utf8');
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ['--listen', address, '--admin', '127.0.0.1:0', '--data', 'data', '--durable'];
  const deploy = async (versions: string) => {
    writeFileSync(path.join(game, 'game.go'), source.replace('Version: 1', versions));
    run(game, 'go', 'build', '-o', 'mygame');
    if (server?.kill('SIGTERM')) await once(server, 'exit');
    server = spawn(path.join(game, 'mygame'), flags, { cwd: dir, stdio: 'ignore' });
    await until('the server', () => fetch(`http://${address}/readyz`).then((r) => r.ok, () => false));
  };

  await deploy('Version: 1');
  const page = await browser.newPage();
  await page.goto(`http://${address}/`);
  const [offer, connected] = [page.getByText('Load the new version'), page.getByText('Connected')];
  const position = () => page.locator('.player.me[transform]').getAttribute('transform');
  const before = await position();
  const expectCurrent = async () => {
    await connected.waitFor();
    assert.deepEqual([await offer.isVisible(), await position()], [false, before]);
  };
  const reload = () => Promise.all([page.waitForEvent('load'), offer.click()]).then(expectCurrent);
  await expectCurrent();

  await deploy('Version: 2, Loads: []uint32{1}');
  await offer.waitFor();
  await connected.waitFor(); // the old page plays on
  await reload();

  await deploy('Version: 3, Loads: []uint32{2}, MinClient: 3');
  await offer.waitFor();
  assert.match((await page.locator('#status').textContent())!, /update/i);
  await reload();
});
