// Two browsers play a new game while its author changes it: both play on under the new rules in the page that they have, with rules that are played ahead of
// the server as soon as there are any, and see what is wrong.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Browser, Frame, Page } from 'playwright-core';
import type { Client } from '../src/index.js';
import { repo } from '../test/repo.js';
import { until } from './rig.js';
import { launch } from './tab.js';

const BUILD_MS = 240_000; // of a server, on a machine that has nothing of it yet
const dir = mkdtempSync(path.join(tmpdir(), 'overtime-dev-test-'));
const game = path.join(dir, 'mygame');
const binary = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');

let dev: ChildProcess;
let browser: Browser;
let said = '';
const pages: { page: Page; loads: number; player: number }[] = [];

before(async () => {
  execFileSync(binary, ['new', game, '--overtime', repo('.')], { stdio: 'ignore' });
  edit('page/game.js', 'bind(client)', 'bind(window.match = client)');
  edit('game.go', 'goal = 20', 'goal = 60000'); // the match must outlast the test
  edit('game.go', '`show:"predict"`', '`show:"all"` /* not yet */'); // it starts without prediction
  dev = spawn(binary, ['dev', game, '--listen', '127.0.0.1:0', '--admin', '127.0.0.1:0', '--', '--seats', '16'], {
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  dev.stderr!.on('data', (d) => (said += String(d)));
  browser = await launch();
});

after(async () => {
  await browser?.close();
  if (dev?.exitCode === null) {
    const gone = new Promise((done) => dev.once('exit', done));
    dev.kill('SIGTERM');
    await gone;
  }
  rmSync(dir, { recursive: true, force: true });
});

function edit(file: string, from: string, to: string): void {
  const at = path.join(game, file);
  const text = readFileSync(at, 'utf8');
  assert.ok(text.includes(from), `${file} has no ${from}`);
  writeFileSync(at, text.replace(from, to));
}

const times = (what: string) => said.split(what).length - 1;
const look = (page: Page | Frame) =>
  page.evaluate(() => {
    const { match } = window as unknown as { match?: Client };
    return { tick: match?.tick ?? 0, player: match?.player ?? 0, ahead: match?.foresight !== undefined };
  });

/** Everybody plays on, as who they were. */
async function play(): Promise<void> {
  for (const p of pages) {
    const { tick, player } = await look(p.page);
    assert.equal(player, p.player);
    assert.equal(p.loads, 1);
    await until('more ticks', async () => (await look(p.page)).tick > tick + 10);
  }
}

test('two browsers play while rules change', async () => {
  await until('the first build', () => times('playing, ') > 0, BUILD_MS);
  const url = /http:\S+/.exec(said)![0];
  for (let i = 0; i < 2; i++) {
    const p = { page: await browser.newPage(), loads: 0, player: 0 };
    p.page.on('load', () => p.loads++);
    await p.page.goto(url);
    p.player = await until('a seat', async () => (await look(p.page)).player);
    pages.push(p);
  }
  edit('game.go', 'speed = 10', 'speed = 20');
  await until('reloaded, ', () => times('reloaded, ') === 1, BUILD_MS);
  await play();
});

test('the console expects no standbys', async () => {
  const admin = /(http:\S+) serves the console/.exec(said)![1]!;
  const page = await browser.newPage();
  await page.goto(`${admin}/#matches`);
  await page.locator('#match-list').getByText('no standby').first().waitFor();
  await until('no alarm', async () => (await page.locator('#alarms .bad, .row.off').count()) === 0);
  await page.close();
});

test('rules are played ahead of the server as soon as they are there', async () => {
  edit('game.go', '`show:"all"` /* not yet */', '`show:"predict"`');
  await until('reloaded, ', () => times('reloaded, ') === 2, BUILD_MS);
  for (const p of pages) await until('rules in the page', async () => (await look(p.page)).ahead, BUILD_MS);
  await play();
});

test('an overlay shows the corrections, and turns prediction off', async () => {
  const { page } = pages[0]!;
  const summary = page.getByText('prediction', { exact: true });
  await summary.click();
  // The table lists what has moved.
  for (const key of ['ArrowLeft', 'ArrowRight']) await page.keyboard.press(key, { delay: 500 });
  await page.getByText(/largest\s+players +\d/).waitFor();
  const isOff = () => page.evaluate(() => (window as unknown as { match: Client }).match.foresight!.off);
  await page.getByLabel('turn prediction off').check();
  assert.equal(await isOff(), true);
  await page.getByLabel('turn prediction off').uncheck();
  assert.equal(await isOff(), false);
  await summary.click();
});

test('what is wrong is said over the game, which goes on', async () => {
  edit('game.go', 'speed = 20', 'speed = fast');
  for (const p of pages) await until('the mistake', async () => (await p.page.locator('pre').allTextContents()).some((s) => s.includes('undefined: fast')), BUILD_MS);
  await play();
  edit('game.go', 'speed = fast', 'speed = 30');
  await until('reloaded, ', () => times('reloaded, ') === 3, BUILD_MS);
  for (const p of pages) await until('no mistake', async () => (await p.page.locator('pre').count()) === 0);
  await play();
});

test('four players side by side each have a network of their own', async () => {
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  await page.goto(`${/http:\S+\/_dev\/players/.exec(said)![0]}?n=4`);
  const frames = page.mainFrame().childFrames();
  const players = await Promise.all(frames.map((f) => until('a seat', async () => (await look(f)).player)));
  assert.equal(new Set(players).size, 4);
  const [first, second] = frames as [Frame, Frame];
  const lead = async () => {
    const [a, b] = await Promise.all([look(first), look(second)]);
    return a.tick - b.tick;
  };
  const controls = page.getByRole('region', { name: 'Player 2' });
  const roundTrip = (frame: Frame) =>
    frame.evaluate(async () => {
      const start = performance.now();
      await fetch('/healthz', { cache: 'no-store' });
      return performance.now() - start;
    });

  await controls.getByLabel('Round trip').selectOption('400');
  await until('a slow player', async () => (await roundTrip(second)) >= 400);
  await until('a fast one', async () => (await roundTrip(first)) < 200);
  await controls.getByLabel('Round trip').selectOption('0');
  await controls.getByLabel('Stall every').selectOption('1000');
  await until('a stall', async () => (await lead()) > 20);
  await until('its end', async () => Math.abs(await lead()) < 5);
  assert.equal((await look(second)).player, players[1]);
  await page.close();
});

test('eight tabs load, and all reload when the page is saved', async () => {
  const context = await browser.newContext(); // its tabs share six HTTP connections
  const url = /http:\S+/.exec(said)![0];
  const tabs: Page[] = [];
  for (let i = 0; i < 8; i++) {
    const tab = await context.newPage();
    await tab.goto(url);
    tabs.push(tab);
  }
  edit('page/index.html', '<title>mygame', '<title>edited');
  for (const tab of tabs) await until('the new page', async () => (await tab.title()) === 'edited', BUILD_MS);
  await context.close();
});
