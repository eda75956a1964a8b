// Two browsers play a new game while its author changes it: both play on under the new rules in the page that they have, with rules that are played ahead of
// the server as soon as there are any, and see what is wrong.
import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import type { Browser, Frame, Page } from 'playwright-core';
import type { Client } from '../src/index.js';
import { BUILD_MS, Project } from './project.js';
import { until } from './rig.js';
import { launch } from './tab.js';

const project = new Project();
const edit = project.edit.bind(project);
let browser: Browser;
const pages: { page: Page; loads: number; player: number }[] = [];

before(async () => {
  edit('page/game.js', 'bind(client)', 'bind(window.match = client)');
  edit('game.go', 'goal = 20', 'goal = 60000'); // the match must outlast the test
  edit('game.go', '`show:"predict"`', '`show:"all"` /* not yet */'); // it starts without prediction
  project.develop('--seats', '16');
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await project.remove();
});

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
  await project.says('playing, ');
  const url = /http:\S+/.exec(project.said)![0];
  for (let i = 0; i < 2; i++) {
    const p = { page: await browser.newPage(), loads: 0, player: 0 };
    await p.page.request.get(/http:\S+\/_dev\/playground\S+/.exec(project.said)![0]); // its key shows errors
    p.page.on('load', () => p.loads++);
    await p.page.goto(url);
    p.player = await until('a seat', async () => (await look(p.page)).player);
    pages.push(p);
  }
  edit('game.go', 'speed = 10', 'speed = 20');
  await project.says('reloaded, ', 1);
  await play();
});

test('the console expects no standbys', async () => {
  const admin = /(http:\S+) serves the console/.exec(project.said)![1]!;
  const page = await browser.newPage();
  await page.goto(`${admin}/#matches`);
  await page.locator('#match-list').getByText('no standby').first().waitFor();
  await until('no alarm', async () => (await page.locator('#alarms .bad, .row.off').count()) === 0);
  await page.close();
});

test('rules are played ahead of the server as soon as they are there', async () => {
  edit('game.go', '`show:"all"` /* not yet */', '`show:"predict"`');
  await project.says('reloaded, ', 2);
  for (const p of pages) await until('rules in the page', async () => (await look(p.page)).ahead, BUILD_MS);
  await play();
});

test('an overlay shows the corrections, and turns prediction off', async () => {
  const { page } = pages[0]!;
  const summary = page.getByText('prediction', { exact: true });
  const [label, text] = [(await summary.boundingBox())!, (await page.getByRole('status').boundingBox())!];
  assert.ok(label.y > text.y + text.height, "the label is below the template's text");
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
  await project.says('reloaded, ', 3);
  for (const p of pages) await until('no mistake', async () => (await p.page.locator('pre').count()) === 0);
  await play();
});

test('four players side by side each have a network of their own', async () => {
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
  await page.goto(`${/http:\S+\/_dev\/players\S+/.exec(project.said)![0]}&n=4`);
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
  const url = /http:\S+/.exec(project.said)![0];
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
