// A recording in the page of its game: the bar over it is dragged, stops, goes tick by tick, and says what the page shows.
import { type ChildProcess, spawn } from 'node:child_process';
import test, { after, before } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { dataset, until } from './rig.js';
import { launch } from './tab.js';

interface Hook {
  overtime: { rows(kind: string): Record<string, number>[] };
}

let replay: ChildProcess;
let browser: Browser;
let page: Page;
let said = '';

before(async () => {
  const binary = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
  replay = spawn(binary, ['replay', '--page', repo('game/journal/testdata/332c350/arena.otj')], { cwd: repo('schema') });
  for (const s of [replay.stdout!, replay.stderr!]) s.on('data', (d) => (said += String(d)));
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
});

after(async () => {
  await browser?.close();
  replay?.kill('SIGTERM');
});

const bar = () => page.locator('overtime-replay').evaluate((e: HTMLElement) => ({ tick: Number(e.dataset['tick']), playing: e.dataset['playing'] }));

test('plays a recording of the first release in the page of its game', async () => {
  const url = await until('the address of the page', () => /http:\S+/.exec(said)?.[0]);
  await page.goto(`${url}/?autoplay=1`);
  await until('the game', async () => (await dataset(page))['state'] === 'playing');
  await until('the recording to run', async () => (await bar()).tick > 3);
});

test('pauses, is dragged, and goes tick by tick', async () => {
  await page.getByRole('button', { name: 'Pause' }).click();
  await until('the pause', async () => (await bar()).playing === 'false');
  const slider = (await page.getByRole('slider').boundingBox())!;
  const y = slider.y + slider.height / 2;
  await page.mouse.move(slider.x + 10, y);
  await page.mouse.down();
  await page.mouse.move(slider.x + slider.width / 2, y, { steps: 5 });
  await page.mouse.up();
  const middle = await until('the middle', async () => {
    const { tick } = await bar();
    return tick > 140 && tick < 170 && tick;
  });
  await page.getByTitle('next tick').click();
  await until('a tick more', async () => (await bar()).tick === middle + 1);
  await page.getByTitle('previous tick').click();
  await until('a tick less', async () => (await bar()).tick === middle);
});

test('shows the values of any row, which are those that the page draws', async () => {
  await page.getByRole('button', { name: 'Values' }).click();
  await until('the same values', async () => {
    const drawn = await page.evaluate(() => (window as unknown as Hook).overtime.rows('body'));
    const row = drawn[0]!;
    const cells = await page.locator(`[data-row="body ${row['id']}"] td`).allTextContents();
    return cells.includes(String(row['x'])) && cells.includes(String(row['y']));
  });
});
