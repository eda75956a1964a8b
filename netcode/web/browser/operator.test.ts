// What an operator's Message, Watch and Follow show in each template, and the dungeon's shop while an operator acts.
// It needs the npm registry. SCREENSHOTS=folder keeps pictures.
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { freePort, until } from './rig.js';
import { launch } from './tab.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const run = (cwd: string, command: string, ...args: string[]) => execFileSync(command, args, { cwd, encoding: 'utf8' });

const UPRIGHT = { width: 390, height: 844 };
const SIDEWAYS = { width: 750, height: 342 };

interface Template {
  /** Gets a new page into a match. */
  enter?(page: Page, name: string): Promise<void>;
  /** Something that is on screen only with the state of a match. */
  shows: string;
}

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });

const TEMPLATES: Record<string, Template> = {
  coins: { shows: '.player[transform]' },
  party: {
    shows: '.people li',
    async enter(page, name) {
      await page.getByLabel('Your name').fill(name);
      await button(page, 'Create a room').click();
    },
  },
  turns: { shows: '.seat' },
  physics: { shows: '#pitch canvas' },
  dungeon: {
    shows: ':is(.town, .crypt) #scene',
    async enter(page, name) {
      await page.getByLabel('Your name').fill(name);
      await button(page, 'Enter the town').click();
    },
  },
  cards: { shows: '#players li' },
  arena: { shows: '#clock:not(:empty)', enter: (page) => page.locator('#join input').first().press('Enter') },
};

/** A new game on a node of its own, and a browser. */
async function serve(t: TestContext, template: string, ...flags: string[]) {
  const home = mkdtempSync(path.join(tmpdir(), 'overtime-operator-'));
  t.after(() => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));
  const dir = path.join(home, 'mygame');
  run(home, overtime, 'new', 'mygame', '--template', template, '--overtime', repo('.'), ...flags);
  for (const folder of [dir, path.join(dir, 'web')].filter((f) => existsSync(path.join(f, 'package.json')))) {
    run(folder, 'npm', 'install', '--ignore-scripts');
    run(folder, 'npm', 'run', 'build');
  }
  const isGo = existsSync(path.join(dir, 'go.mod'));
  if (isGo) run(dir, overtime, 'build', '--prediction=false');
  const [url, adminURL] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const args = [...(isGo ? [] : ['serve', 'dist']), '--listen', url, '--admin', adminURL, '--data', 'data'];
  const server = spawn(isGo ? path.join(dir, 'mygame') : overtime, args, { cwd: dir, stdio: 'ignore' });
  t.after(() => server.kill('SIGKILL'));
  const browser = await launch();
  t.after(() => browser.close());
  await until('the server', async () => (await fetch(`http://${url}/readyz`)).ok);

  const errors: Error[] = [];
  const open = async (address = `http://${url}/`): Promise<Page> => {
    const page = await browser.newPage({ viewport: UPRIGHT, hasTouch: true, reducedMotion: 'reduce' });
    page.setDefaultTimeout(60_000);
    page.on('pageerror', (e) => errors.push(e));
    await page.goto(address);
    return page;
  };
  const admin = async (route: string, body?: object): Promise<any> => {
    const headers = {
      'Content-Type': 'application/json', 'Idempotency-Key': crypto.randomUUID(), 'Overtime-Reason': 'a test',
    };
    const post = body && { method: 'POST', headers, body: JSON.stringify(body) };
    const response = await fetch(`http://${adminURL}/v1/${route}`, post);
    if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
    return response.json().catch(() => undefined);
  };
  const { enter, shows } = TEMPLATES[template]!;
  const play = async (name: string): Promise<Page> => {
    const page = await open();
    await enter?.(page, name);
    await page.locator(shows).first().waitFor();
    return page;
  };
  return { errors, open, admin, play, shows, name: [template, ...flags].join('') };
}

type Game = Awaited<ReturnType<typeof serve>>;

async function picture(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `${name}.png`) });
}

/** Returns the share of the middle of the screen that is not nearly black. */
async function brightness(page: Page): Promise<number> {
  const png = await page.screenshot({ clip: { x: 145, y: 372, width: 100, height: 100 } });
  return page.evaluate(async (bytes) => {
    const pen = new OffscreenCanvas(100, 100).getContext('2d')!;
    pen.drawImage(await createImageBitmap(new Blob([new Uint8Array(bytes)])), 0, 0);
    const { data } = pen.getImageData(0, 0, 100, 100);
    return data.filter((value, i) => i % 4 !== 3 && value > 30).length / 30_000;
  }, [...png]);
}

const matchOf = ({ admin }: Game, game?: string): Promise<string> => until('a match', async () =>
  (await admin('matches?state=running')).matches.find((m: any) => !game || m.game === game)?.match_id);

/** Does what the console's Watch, Follow and Message do. */
async function operate(game: Game, player: Page, which?: string): Promise<void> {
  const { admin } = game;
  const match = await matchOf(game, which);
  const { id } = await until('the player', async () =>
    (await admin(`matches/${match}`)).roster.find((p: any) => !p.bot));
  const link = (viewpoint?: object) => admin(`matches/${match}/watch`, { viewpoint });
  const links = {
    watch: await link({ overview: true }).catch(() => link()),
    follow: await link({ player: id }),
  };
  for (const [how, { page_url: address }] of Object.entries(links)) {
    const operator = await game.open(address);
    await operator.locator(game.shows).first().waitFor();
    if (which) await until(`a picture to ${how}`, async () => (await brightness(operator)) > 0.1);
    const text = `<b>Back</b> in five minutes (${how})`;
    await admin('messages', { match, text });
    for (const page of [player, operator]) await page.getByRole('alert').getByText(text).waitFor();
    await picture(operator, `${game.name}-${which ?? 'match'}-${how}`);
    await operator.close();
    await player.getByText(text).click();
    await player.getByText(text).waitFor({ state: 'detached' });
  }
}

test('no template is left out', () => {
  const { stderr } = spawnSync(overtime, ['new', 'mygame', '--template', 'none'], { encoding: 'utf8' });
  const offered = [...stderr.matchAll(/(\w+) \(/g)].map(([, name]) => name);
  assert.deepEqual(offered.sort(), [...Object.keys(TEMPLATES), 'shooter'].sort()); // shooter.test.ts has that one
});

for (const template of Object.keys(TEMPLATES).filter((name) => name !== 'dungeon')) {
  test(`${template} shows a message, and can be watched`, async (t) => {
    const game = await serve(t, template);
    await operate(game, await game.play('Ada'));
    assert.deepEqual(game.errors, []);
  });
}

/** Walks with the keys, in short steps, since a busy machine reports the position late. */
async function walk(game: Game, page: Page, name: string, x: number, y: number): Promise<void> {
  const town = await matchOf(game, 'town');
  await until(`${name} to reach ${x}, ${y}`, async () => {
    const text = JSON.stringify(await game.admin(`matches/${town}/state`)).toLowerCase(); // as in TypeScript
    const me = JSON.parse(text).state.villagers.find((v: any) => v.name.startsWith(name));
    const [dx, dy] = [x - (me.point ?? me).x, y - (me.point ?? me).y];
    const key = Math.abs(dx) > Math.abs(dy) ? (dx > 0 ? 'KeyD' : 'KeyA') : dy > 0 ? 'KeyS' : 'KeyW';
    const far = Math.max(Math.abs(dx), Math.abs(dy));
    if (far < 0.6) return true;
    await page.keyboard.press(key, { delay: Math.min(600, 120 * far) });
    await sleep(300);
    return false;
  }, 150_000);
}

async function say(page: Page, text: string): Promise<void> {
  await page.getByLabel('Chat').fill(text);
  await page.keyboard.press('Enter');
}

for (const flags of [[], ['--typescript']]) {
  test(['the dungeon', ...flags].join(' '), async (t) => {
    const game = await serve(t, 'dungeon', ...flags);
    const ada = await game.play('Ada');
    await t.test('the town shows a message, and can be watched', () => operate(game, ada, 'town'));
    const bob = await game.play('Bob with a very long name');
    const { roster } = await game.admin(`matches/${await matchOf(game, 'town')}`);
    const idOf = (name: string): string => roster.find((p: any) => p.name.startsWith(name)).id;

    await t.test('in the shop, a click does one thing, and nobody changes it by walking past', async () => {
      await walk(game, ada, 'ada', 7.2, 7.2);
      await button(ada, 'Bag').click();
      for (const tier of [1, 2, 3]) {
        await game.admin(`players/${idOf('Ada')}/grants`, { kind: 'parcel', data: { slot: 'sword', tier } });
      }
      await ada.locator('#bag').getByText('You have received a sword').first().waitFor();
      const sell = button(ada, /^Sell for/);
      await sell.nth(2).waitFor();
      const before = await sell.first().boundingBox();
      await walk(game, bob, 'bob', 7.8, 7.2);
      await ada.getByLabel('Gifts go to').waitFor();
      assert.deepEqual(await sell.first().boundingBox(), before);
      assert.equal(await button(ada, /^Give to/).count(), 0);
      await sell.first().dblclick({ delay: 60 });
      await sleep(1000);
      assert.equal(await sell.count(), 2);

      await ada.getByLabel('Gifts go to').selectOption({ index: 1 });
      for (const size of [SIDEWAYS, UPRIGHT]) {
        await ada.setViewportSize(size);
        await button(ada, /^Give to Bob/).last().scrollIntoViewIfNeeded();
        await picture(ada, `${game.name}-shop-${size.width}`);
        assert.ok(await ada.locator('#bag').evaluate((bag) => bag.scrollWidth <= bag.clientWidth), 'too wide');
      }
      await button(ada, /^Give to Bob/).first().click();
      await bob.getByText('Ada has given you a sword').waitFor();
      await ada.keyboard.press('Escape');
    });

    await t.test('a crypt can be watched, and its whispers keep their place in the chat', async () => {
      await walk(game, ada, 'ada', 13.5, 7.5);
      await walk(game, ada, 'ada', 13.5, 3.2);
      await ada.getByText('Descend').click();
      await ada.locator('body.crypt').waitFor();
      await say(bob, 'first');
      await ada.locator('#lines', { hasText: 'first' }).waitFor();
      await button(bob, 'Online').click();
      await button(bob, 'Whisper').click();
      await say(bob, 'second');
      await ada.locator('#lines', { hasText: 'second' }).waitFor();
      await button(bob, 'Stop whispering').click();
      await sleep(1000); // the page knows the town's time only to within its latency
      await say(bob, 'third');
      await operate(game, ada, 'crypt');
      await button(ada, 'Flee').click();
      await ada.locator('#lines', { hasText: /first.*second.*third.*Ada came back/ }).waitFor();
    });

    await t.test('neither a message nor a ban is hidden by the shop', async () => {
      await button(bob, 'Bag').click();
      await game.admin('messages', { text: 'The shop closes soon' });
      await bob.getByText('The shop closes soon').waitFor();
      await picture(bob, `${game.name}-message`);
      await game.admin(`players/${idOf('Bob')}/ban`, { reason: 'cheating' });
      await bob.locator('#status', { hasText: 'cheating' }).waitFor();
      await bob.locator('#bag').waitFor({ state: 'hidden' });
      await picture(bob, `${game.name}-ban`);
    });
    assert.deepEqual(game.errors, []);
  });
}
