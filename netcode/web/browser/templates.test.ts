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

/** Returns the folder of a new game. */
function create(t: TestContext, template: string, ...flags: string[]): string {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-template-'));
  t.after(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }));
  run(dir, overtime, 'new', 'mygame', '--template', template, '--overtime', repo('.'), ...flags);
  return path.join(dir, 'mygame');
}

async function screenshot(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `${name}.png`) });
}

const UNDER_A_PATH = 'https://example.com/game/';

/** Serves a built game at UNDER_A_PATH, as the manual says, while steps runs. No request may leave that path. */
async function underAPath(game: string, flags: string[], steps: (internet: Internet) => Promise<void>): Promise<void> {
  const port = await freePort();
  const internet = new Internet();
  internet.hosts.set('example.com', { port: () => port, prefix: '/game' });
  const addresses = ['--listen', `127.0.0.1:${port}`, '--admin', '127.0.0.1:0', '--public-url', UNDER_A_PATH];
  const args = [...addresses, '--durable=false', ...flags]; // or the game's next server would continue these matches
  const server = spawn(path.join(game, 'mygame'), args, { cwd: game, stdio: 'ignore' });
  try {
    await until('the server', () => fetch(`http://127.0.0.1:${port}/readyz`).then((r) => r.ok, () => false));
    await steps(internet);
    assert.deepEqual(internet.requests.filter((request) => !request.startsWith('example.com/game/')), []);
  } finally {
    server.kill('SIGKILL');
    await internet.close();
  }
}

/** Opens the game in a new browser, which allows storage. */
async function visit(internet: Internet, query = ''): Promise<Page> {
  const page = await (await internet.browser(true)).newPage();
  await page.goto(UNDER_A_PATH + query);
  return page;
}

/** Creates, builds and starts a game as its README says, and plays it. Then it tries a portal, and a proxy's path. */
async function play(t: TestContext, template: string, steps: (page: Page) => Promise<void>): Promise<void> {
  const game = create(t, template);
  const dir = path.dirname(game);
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
    await screenshot(page, template);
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
  await underAPath(game, [], async (proxy) => (await visit(proxy)).getByText('Connected').waitFor());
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

test('cards: a hand is dealt under a path', async (t) => {
  const game = create(t, 'cards');
  run(game, overtime, 'build');
  await underAPath(game, [], async (internet) => (await visit(internet)).locator('#hand button').nth(1).waitFor());
});

test('coins, under a path', async (t) => {
  const game = create(t, 'coins', '--local');
  run(game, overtime, 'build');
  const scores = (page: Page) => page.locator('#scores li').allTextContents();

  await t.test('bots collect coins and win, and a reopened tab is the same player', () =>
    underAPath(game, [], async (internet) => {
      const first = await visit(internet);
      await first.locator('#scores', { hasText: /Bot \d: [1-9]/ }).waitFor();
      await until('the prediction module', () => internet.requests.some((request) => request.includes('/v1/rules/')));
      const page = await first.context().newPage();
      await first.close();
      await page.setViewportSize({ width: 375, height: 667 });
      await page.goto(UNDER_A_PATH);
      await page.locator('.player.me', { hasText: 'Guest 1' }).waitFor();
      const names = (await scores(page)).map((row) => row.split(':')[0]).sort();
      assert.deepEqual(names, ['Bot 1', 'Bot 2', 'Bot 3', 'Guest 1']);
      await screenshot(page, 'coins');

      await page.locator('#result', { hasText: /^Bot \d wins\.$/ }).waitFor({ timeout: 240_000 });
      const winner = (await page.locator('#result').textContent())!.replace(' wins.', '');
      await until('the final score', async () => (await scores(page)).some((row) => row.startsWith(`${winner}: 2`)));
      await page.getByLabel('Your name').pressSequentially('<b>Ada');
      await screenshot(page, 'coins-result');
      assert.ok(await page.evaluate(() => document.body.scrollHeight <= innerHeight), 'higher than the screen');
      await page.getByText('Play again').click();
      await page.locator('#scores .mine', { hasText: '<b>Ada: ' }).waitFor();
      assert.equal(page.url(), UNDER_A_PATH);
    }));

  await t.test('a player practises with bots', () =>
    underAPath(game, ['--bots', '0'], async (internet) => {
      const page = await visit(internet);
      await page.getByText('Connected').waitFor();
      await page.locator('#mode').click();
      await page.getByText('Practising').waitFor({ timeout: 120_000 });
      await page.locator('#scores', { hasText: 'Bot 3: ' }).waitFor();
    }));

  await t.test('a friend is told that a link has failed, and changes their name during the match', () =>
    underAPath(game, ['--bots', '0'], async (internet) => {
      const stranger = await visit(internet);
      const friend = await visit(internet, '?match=gone');
      await friend.getByRole('alert').getByText('is over or does not exist').waitFor();
      await friend.locator('.player.me').waitFor();
      await friend.getByLabel('Your name').fill('Ada');
      await friend.keyboard.press('Enter');
      await stranger.locator('#scores', { hasText: 'Ada: ' }).waitFor();
    }));

  await t.test('a tab takes its seat back from a newer one', () =>
    underAPath(game, ['--bots', '0'], async (internet) => {
      const older = await visit(internet);
      await older.locator('.player.me').waitFor();
      const newer = await older.context().newPage();
      await newer.goto(UNDER_A_PATH);
      await older.bringToFront();
      await older.getByText('Play again').click();
      await newer.getByText('Play again').waitFor();
      await older.getByText('Connected').waitFor();
    }));

  await t.test('a player sees their place in line, and keeps it in a reopened tab', () =>
    underAPath(game, ['--bots', '0', '--seats', '1', '--max-matches', '1'], async (internet) => {
      await (await visit(internet)).getByText('Connected').waitFor();
      const first = await visit(internet);
      await first.getByText('number 1 in line').waitFor();
      await (await visit(internet)).getByText('number 2 in line').waitFor();
      const reopened = await first.context().newPage();
      await first.close();
      await reopened.goto(UNDER_A_PATH);
      await reopened.getByText('number 1 in line').waitFor();
      await screenshot(reopened, 'coins-line');
    }));
});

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
  const flags = ['--listen', address, '--admin', '127.0.0.1:0', '--data', 'data', '--durable', '--bots', '0'];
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

  await deploy('Version: 1'); // a rollback
  await offer.waitFor();
  await reload();
  await deploy('Version: 2, Loads: []uint32{1}');
  await offer.waitFor();
  await reload();

  await deploy('Version: 3, Loads: []uint32{2}, MinClient: 3');
  await offer.waitFor();
  assert.match((await page.locator('#status').textContent())!, /update/i);
  await reload();
});
