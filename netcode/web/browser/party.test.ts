// The template party, from overtime new to a rematch: three phones on three nodes, through a kill and a second release.
// It needs the npm registry. SCREENSHOTS=folder keeps pictures of it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { until } from './rig.js';
import { launch } from './tab.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const home = mkdtempSync(path.join(tmpdir(), 'overtime-party-'));
const game = path.join(home, 'mygame');
const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd: game, encoding: 'utf8' });
const read = (file: string) => readFileSync(path.join(game, file), 'utf8');
const release = (version: number) => path.join(home, `v${version}`);

/** More than the 4 KiB that most requests may have. */
const WORDS = Array.from({ length: 600 }, (_, i) => `secret${1000 + i}`);

const network = new Network();
const cluster = new Cluster(network, 0, overtime, release(1));
const problems: string[] = [];
let browser: Browser;
let ann: Page;
let bob: Page;
let cat: Page;

function edit(file: string, from: string, to: string): void {
  assert.ok(read(file).includes(from), `${file} has no ${from}`);
  writeFileSync(path.join(game, file), read(file).replace(from, to));
}

function build(version: number): void {
  run('npm', 'run', 'build');
  renameSync(path.join(game, 'dist'), release(version));
}

before(async () => {
  execFileSync(overtime, ['new', game, '--template', 'party', '--overtime', repo('.')], { stdio: 'ignore' });
  run('npm', 'install', '--ignore-scripts');
  const types = read('web/src/game.gen.ts');
  run('npm', 'test');
  // No phase may run out on a busy machine. The template's own tests have checked its timers.
  edit('logic/drawing.ts', 'chooseSeconds = 15', 'chooseSeconds = 900');
  edit('logic/drawing.ts', "'draw', m.options.seconds)", "'draw', 8 * m.options.seconds)");
  edit('game.ts', 'pause: 60', 'pause: 900');
  build(1);
  assert.equal(read('web/src/game.gen.ts'), types, 'the types of the template are out of date');
  edit('game.ts', 'version: 1,', 'version: 2, loads: [1],');
  edit('logic/state.ts', "struct('Match', {", "struct('Match', { guesses: uint32.show('all'),");
  edit('logic/drawing.ts', "'has guessed it!'", '`has made guess ${++m.guesses} of the new release`');
  build(2);
  browser = await launch();
  await cluster.start();
});

after(async () => {
  await browser?.close();
  await cluster.stop();
  network.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

async function phone(url: string, name: string): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 375, height: 667 }, hasTouch: true, deviceScaleFactor: 2 });
  page.setDefaultTimeout(60_000);
  page.on('pageerror', (error) => problems.push(`${name}: ${String(error)}`));
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(url);
  await page.getByLabel('Your name').fill(name);
  return page;
}

/** Checks that a page fits its screen. */
async function look(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS'];
  if (folder) await page.screenshot({ path: path.join(folder, `party-${name}.png`) });
  const { width, height } = page.viewportSize()!;
  const size = await page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
  assert.deepEqual(size, [width, height], name);
}

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const shows = (page: Page, text: string | RegExp) => page.getByText(text).locator('visible=true').first().waitFor();
const allShow = (text: string | RegExp) => Promise.all([ann, bob, cat].map((page) => shows(page, text)));
const strokes = (page: Page) =>
  page.locator('.board polyline').evaluateAll((all) => all.map((line) => line.getAttribute('points')));
const linkAt = (node: number) => cluster.urls[node] + new URL(ann.url()).search;

async function say(page: Page, text: string): Promise<void> {
  await page.getByLabel('Chat').fill(text);
  await button(page, 'Send').tap();
}

async function choose(page: Page): Promise<string> {
  const choice = page.locator('.cover button').first();
  const word = (await choice.textContent())!;
  await choice.tap();
  await shows(page, 'Draw this');
  return word;
}

/** Draws a circle around a point, whose coordinates and radius are shares of the board's width. */
async function circle(page: Page, x: number, y: number, radius: number, halfway?: () => Promise<void>): Promise<void> {
  const box = (await page.locator('.board').boundingBox())!;
  for (let i = 0; i <= 24; i++) {
    const angle = (i * Math.PI) / 12;
    await page.mouse.move(box.x + box.width * (x + radius * Math.cos(angle)),
      box.y + box.width * (y + radius * Math.sin(angle)));
    if (i === 0) await page.mouse.down();
    if (i === 12) await halfway?.();
  }
  await page.mouse.up();
}

/** Waits until all have the same drawing, whose strokes are whole circles. */
const sameDrawing = (circles: number) => until('the same drawing', async () => {
  const [first, ...others] = await Promise.all([ann, bob, cat].map(strokes));
  assert.deepEqual(first!.map((points) => points!.split(' ').length), Array(circles).fill(2 * 26));
  for (const other of others) assert.deepEqual(other, first);
  return true;
});

/** Returns the address of the node that runs the room, as soon as it has a standby. */
const protectedOwner = () => until('a standby', async () => {
  const { matches } = (await (await fetch(`${cluster.admin}/v1/matches`)).json()) as
    { matches: { match_id: string; protected: boolean }[] };
  assert.ok(matches[0]!.protected);
  const route = await fetch(`${cluster.url}/v1/route?match=${matches[0]!.match_id}`);
  return ((await route.json()) as { url: string }).url;
});

test('the logic has fewer than 400 lines', () => {
  const logic = readdirSync(path.join(game, 'logic')).map((name) => `logic/${name}`);
  const lines = ['game.ts', ...logic].filter((name) => name.endsWith('.ts')).map(read).join('').split('\n').length;
  assert.ok(lines < 400, `${lines} lines`);
});

test('friends meet in a lobby by code and by link', async () => {
  ann = await phone(cluster.urls[0]!, 'Ann');
  await look(ann, 'home');
  await ann.getByText('Play with your own words').tap();
  await ann.getByLabel('Your own words').fill('one, two');
  await button(ann, 'Create a room').tap();
  await shows(ann, 'Give 10 to 1,000 words.');
  await ann.getByLabel('Your own words').fill(WORDS.join('\n'));
  await button(ann, 'Create a room').tap();
  const code = (await ann.locator('.invite .code').textContent())!;

  bob = await phone(cluster.urls[1]!, 'Robert');
  await bob.getByLabel('Room code').fill(code.toLowerCase());
  await button(bob, 'Join').tap();
  await ann.getByLabel('Players').getByText('Robert').waitFor();

  await button(ann, '1').tap();
  await bob.getByRole('button', { name: '1', exact: true, pressed: true }).waitFor();
  await button(ann, '120').tap();
  await bob.getByRole('button', { name: '120', pressed: true }).waitFor();
  assert.ok(await button(bob, '40').isDisabled());
  await say(bob, '<i>Hello!</i>');
  await shows(ann, '<i>Hello!</i>');
  await look(ann, 'lobby');
});

test('a kicked player and a locked-out one are told why', async () => {
  const dan = await phone(linkAt(2), 'Dan');
  await look(dan, 'invited');
  await button(dan, 'Join the room').tap();
  ann.once('dialog', (dialog) => void dialog.accept());
  await ann.getByRole('listitem').filter({ hasText: 'Dan' }).getByText('Remove', { exact: true }).tap();
  await shows(dan, 'The host has removed you');
  await look(dan, 'kicked');
  await dan.close();

  await button(ann, 'Locked').tap();
  await bob.getByRole('button', { name: 'Locked', pressed: true }).waitFor();
  bob.once('dialog', (dialog) => void dialog.accept('<b>Bob')); // a lock does not hinder those who have a seat
  await button(bob, 'Rename').tap();
  await ann.getByLabel('Players').getByText('<b>Bob').waitFor();
  cat = await phone(linkAt(2), 'Cat');
  await button(cat, 'Join the room').tap();
  await cat.getByRole('alert').getByText('The host has locked this room.').waitFor();
  await look(cat, 'locked');
  await button(ann, 'Open').tap();
  await bob.getByRole('button', { name: 'Open', pressed: true }).waitFor();
});

test('a latecomer finds the drawing, and a kill loses no part of a stroke', async () => {
  await button(ann, 'Start the game').tap();
  await shows(bob, 'Ann is choosing');
  await Promise.all([look(ann, 'choose'), look(bob, 'wait')]);
  const word = await choose(ann);
  assert.ok(WORDS.includes(word));
  await circle(ann, 0.5, 0.4, 0.3);
  await button(cat, 'Join the room').tap();
  await shows(cat, 'Hello!');
  await sameDrawing(1);

  const owner = await protectedOwner();
  await button(ann, 'blue').tap();
  await circle(ann, 0.38, 0.32, 0.07, () => cluster.kill(owner));
  await circle(ann, 0.62, 0.32, 0.07);
  await sameDrawing(3);
  await button(ann, 'Undo').tap();
  await sameDrawing(2);

  await say(bob, word);
  await say(bob, `${word} was easy`);
  await shows(ann, `${word} was easy`);
  await say(cat, 'a face?');
  await allShow('a face?');
  assert.ok(!(await cat.content()).includes(word));
  await Promise.all([look(ann, 'draw'), look(cat, 'guess')]);
  await cat.setViewportSize({ width: 375, height: 380 }); // with the keyboard
  await until('the smaller page', () => look(cat, 'keyboard').then(() => true));
  await cat.setViewportSize({ width: 375, height: 667 });
  await cluster.start();
  await say(cat, word);
  await allShow(`The word was “${word}”.`);
  await look(cat, 'reveal');
});

test('a second release continues the turn, and a reload finds it as it is', async () => {
  const word = await choose(bob);
  await circle(bob, 0.5, 0.4, 0.2);
  await cluster.deploy(overtime, release(2));
  await allShow('Load the new version');
  await circle(bob, 0.5, 0.4, 0.1); // the old page plays on
  await sameDrawing(2);
  const scores = await cat.getByLabel('Scores').innerText();
  for (const page of [bob, cat]) {
    await Promise.all([page.waitForEvent('load'), button(page, 'Load the new version').tap()]);
    await shows(page, 'a face?');
    assert.equal(await button(page, 'Load the new version').count(), 0);
  }
  await sameDrawing(2);
  await shows(cat, '<b>Bob draws');
  assert.equal(await bob.locator('.word').textContent(), word);
  assert.match((await cat.locator('.word').textContent())!, /^(.*_){8}/);
  assert.equal(await cat.getByLabel('Scores').innerText(), scores);
  for (const page of [ann, cat]) await say(page, word);
  await allShow('has made guess 2 of the new release');
});

test('the podium leads to a rematch, which keeps the settings', async () => {
  const word = await choose(cat);
  await button(cat, /^Room /).tap();
  await look(cat, 'menu');
  await button(cat, 'Back to the game').tap();
  for (const page of [ann, bob]) await say(page, word);
  await allShow('0 of 3');
  const podium = await ann.locator('.podium').innerText();
  await bob.reload();
  assert.equal(await bob.locator('.podium').innerText(), podium);
  await say(bob, 'Well played');
  await allShow('Well played');
  await look(ann, 'podium');

  for (const page of [ann, bob, cat]) await button(page, /^Play again/).tap();
  await cat.getByRole('button', { name: '120', pressed: true }).waitFor();
  await allShow('1 win');
  await look(bob, 'rematch');
  await button(ann, 'Start the game').tap();
  assert.ok(WORDS.includes(await choose(ann)));
  await ann.setViewportSize({ width: 1280, height: 720 });
  await until('the larger page', () => look(ann, 'desktop').then(() => true));
  assert.deepEqual(problems, []);
});
