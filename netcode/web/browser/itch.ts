// A mock of itch.io. It enforces the rules of https://itch.io/docs/creators/html5.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Frame, Page } from 'playwright-core';
import { type Internet, page } from './internet.js';
import { unzip } from './unzip.js';

export const ORIGINS = 'https://*.itch.zone';
const FOLDER = '/html/4711/';
const TYPES: Record<string, string> = {
  '.html': 'text/html', '.js': 'text/javascript', '.mjs': 'text/javascript', '.css': 'text/css',
};

/** Uploads a zip file, and opens the game's page in a browser without storage. problems collects what goes wrong. */
export async function publish(internet: Internet, zip: string, problems: string[]): Promise<[Page, Frame]> {
  const files = unzip(readFileSync(zip));
  assert.ok(files.has('index.html') && files.size <= 1000 && [...files.keys()].every((name) => name.length <= 240));
  internet.hosts.set('html-classic.itch.zone', ({ url = '' }, response) => {
    const name = decodeURI(url.split('?')[0]!);
    const file = name.startsWith(FOLDER) ? files.get(name.slice(FOLDER.length)) : undefined; // no folders, and by case
    if (!file) problems.push(`itch.io has no ${url}`);
    response.writeHead(file ? 200 : 403, { 'Content-Type': TYPES[path.extname(name)] ?? 'text/plain' }).end(file);
  });
  const frame = `<iframe src="https://html-classic.itch.zone${FOLDER}index.html" width=800 height=600></iframe>`;
  internet.hosts.set('author.itch.io', page(`${frame}<p style="height: 3000px">`));

  const tab = await (await internet.browser()).newPage();
  tab.on('pageerror', (error) => problems.push(error.message));
  tab.on('console', (line) => line.text().includes('prediction') && problems.push(line.text()));
  await tab.goto('https://author.itch.io/mygame');
  const game = tab.frames()[1]!;
  await assert.rejects(game.evaluate(() => localStorage.length), /SecurityError/);
  return [tab, game];
}
