// The default template, changed as the manual says, on three nodes: on itch.io and as a Discord Activity. Both are
// mocks, and the browser blocks storage. It needs the npm registry, for Discord's SDK.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before } from 'node:test';
import type { Frame } from 'playwright-core';
import { repo } from '../test/repo.js';
import { APP, BOT_TOKEN, Discord, PROXY, SECRET } from './discord.js';
import { Internet } from './internet.js';
import { ORIGINS, publish } from './itch.js';
import { freePort, until } from './rig.js';

const overtime = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const home = mkdtempSync(path.join(tmpdir(), 'overtime-publish-'));
const game = path.join(home, 'mygame');
const run = (cwd: string, command: string, ...args: string[]) => execFileSync(command, args, { cwd, encoding: 'utf8' });

const nodes: { ports: Record<'listen' | 'admin' | 'gossip' | 'link', number>; child?: ChildProcess }[] = [];
const alive = () => nodes.filter((node) => !node.child?.killed);
let turn = 0;
const balance = () => alive()[turn++ % alive().length]!.ports.listen;

const internet = new Internet();
const discord = new Discord(internet, 'play.example.com', balance);

/** Returns the code block of a language in the manual's section on Discord. */
function recipe(language: string): string {
  const page = readFileSync(repo('docs/clients/publishing.md'), 'utf8');
  const section = page.split('## Publish as a Discord Activity')[1]!;
  return section.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
}

function edit(name: string, ...changes: [string | RegExp, string][]): void {
  let text = readFileSync(path.join(game, name), 'utf8');
  for (const [old, fresh] of changes) {
    assert.notEqual(text, (text = text.replace(old, () => fresh)), `${name} has no ${String(old)}`);
  }
  writeFileSync(path.join(game, name), text);
}

function build(): void {
  run(home, overtime, 'new', 'mygame', '--overtime', repo('.'));
  run(home, 'npm', 'install', '--prefix', '.', '@discord/embedded-app-sdk@2.5.0');
  const sdk = path.join(home, 'node_modules/@discord/embedded-app-sdk/output');
  cpSync(sdk, path.join(game, 'page/discord'), { recursive: true });
  const client = recipe('js').replace('@discord/embedded-app-sdk', './discord/index.mjs');
  edit('page/game.js', ['server.enter({ name, onStatus, signal })', 'enter({ name, onStatus })'],
    [/const server = .*/, `${client}globalThis.enter = enter;`]);
  edit('game.go', ['import (', 'import (\n"strings"'], ['Version: 1,', `Version: 1,\n${recipe('go')}`]);
  run(game, overtime, 'build');
}

before(async () => {
  build();
  const players = recipe('json').replace('"client_id"', `"url": "${await discord.listen()}", "client_id"`);
  writeFileSync(path.join(home, 'players.json'), players);
  const keys = { KEYS: randomBytes(32).toString('base64'), DISCORD_SECRET: SECRET, DISCORD_BOT_TOKEN: BOT_TOKEN };
  const env = { ...process.env, ...keys };
  while (nodes.length < 3) {
    const [listen, admin, gossip, link] = await Promise.all([freePort(), freePort(), freePort(), freePort()]);
    nodes.push({ ports: { listen, admin, gossip, link } });
  }
  // Each node has an address of its own, to which it redirects players by default.
  internet.hosts.set('play.example.com', { port: balance });
  for (const [i, node] of nodes.entries()) {
    internet.hosts.set(`node${i}.example.com`, { port: () => node.ports.listen });
    const flags = [
      ...Object.entries(node.ports).flatMap(([flag, port]) => [`--${flag}`, `127.0.0.1:${port}`]),
      '--join', nodes.map(({ ports }) => `127.0.0.1:${ports.gossip}`).join(), '--secret-file', 'env:KEYS',
      '--bots', '0', '--log-level', 'warn', '--store', 'off',
      '--public-url', `wss://node${i}.example.com`, '--origins', ORIGINS, ...recipe('sh').trim().split(' '),
    ];
    node.child = spawn(path.join(game, 'mygame'), flags, { cwd: home, env, stdio: ['ignore', 'ignore', 'inherit'] });
  }
  for (const { ports } of nodes) {
    await until('a node', async () => (await fetch(`http://127.0.0.1:${ports.listen}/readyz`)).ok);
  }
});

after(async () => {
  await internet.close();
  for (const node of nodes) node.child?.kill('SIGKILL');
  discord.api.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

const position = (frame: Frame) => frame.locator('.player.me[transform]').getAttribute('transform');

/** Walks down and up again until the player has moved. One of the two ways may be blocked by the edge. */
async function walk(frame: Frame): Promise<void> {
  await frame.getByText('Connected').click();
  const start = await position(frame);
  let steps = 0;
  await until('the player to move', async () => {
    await frame.page().keyboard.press(steps++ % 2 ? 'ArrowUp' : 'ArrowDown', { delay: 300 });
    return (await position(frame)) !== start;
  });
}

test('the zip plays on itch.io', async () => {
  assert.equal(run(game, overtime, 'zip', '--server', 'https://play.example.com'), 'web.zip\n');
  const problems: string[] = [];
  const [tab, frame] = await publish(internet, path.join(game, 'web.zip'), problems);
  await walk(frame);
  await until('the prediction module', () => internet.requests.some((request) => request.includes('/v1/rules/')));
  assert.equal(await tab.evaluate(() => scrollY), 0);
  assert.ok(!internet.requests.some((request) => request.includes('/v1/features')), 'it asks for the version');
  assert.deepEqual(problems, []);
  await tab.context().close();
});

async function reload(frame: Frame): Promise<void> {
  const reloaded = frame.page().waitForEvent('framenavigated');
  await frame.evaluate(() => void setTimeout(() => location.reload()));
  await reloaded;
}

test('an Activity enters after a failed sign-in, and after a reload', async () => {
  const browser = await internet.browser(true);
  discord.failures = 1;
  const frame = await discord.open(browser, '5', 'i-3-gc-5-8');
  await until('the failure', () => discord.failures <= 0);
  await frame.waitForFunction('globalThis.enter');
  assert.equal(await frame.evaluate('enter().then((place) => place.matchName)'), 'discord:i-3-gc-5-8');
  await reload(frame);
  await walk(frame);
  await browser.close();
});

test('an instance of the Activity is one match, for its users only, through a failover', async () => {
  const browser = await internet.browser();
  const blocked: string[] = [];
  browser.on('console', (line) => /Content Security Policy|prediction/.test(line.text()) && blocked.push(line.text()));
  internet.requests.length = 0;
  const friends = [await discord.open(browser, '1', 'i-1-gc-5-6'), await discord.open(browser, '2', 'i-1-gc-5-6')];
  const other = await discord.open(browser, '3', 'i-2-gc-5-7');
  const stranger = await discord.open(browser, '4', 'i-2-gc-5-7', 'i-1-gc-5-6');
  await stranger.getByText('join this Activity in Discord first').waitFor();
  await other.locator('.player.me').waitFor();
  for (const frame of friends) await frame.locator('.player').nth(1).waitFor();
  assert.deepEqual([await friends[0]!.locator('.player').count(), await other.locator('.player').count()], [2, 1]);
  for (const frame of [other, stranger]) await frame.page().close();

  const admin = async <T>(route: string, node = alive()[0]!) =>
    (await (await fetch(`http://127.0.0.1:${node.ports.admin}/v1/${route}`)).json()) as T;
  const theirMatch = async () => {
    type Match = { match_id: string; name?: string; owner: string; protected: boolean };
    const { matches } = await admin<{ matches: Match[] }>('matches?state=running');
    return matches.find((match) => match.name === 'discord:i-1-gc-5-6');
  };
  const match = await until('a standby', async () => [await theirMatch()].find((m) => m?.protected));
  const route = `http://127.0.0.1:${balance()}/v1/route?match=${match.match_id}`;
  const { url } = (await (await fetch(route)).json()) as { url: string };
  nodes[Number(/node(\d)/.exec(url)![1])]!.child!.kill('SIGKILL');
  const moved = await until('the failover', async () => [await theirMatch()].find((m) => m?.owner !== match.owner));
  assert.equal(moved.match_id, match.match_id);
  for (const frame of friends) await walk(frame);
  await reload(friends[0]!);
  await friends[0]!.getByText('Leave the Activity, and start it again').waitFor();

  assert.deepEqual(blocked, []);
  assert.deepEqual(internet.requests.filter((r) => !r.startsWith(PROXY) && !r.startsWith('discord.com')), []);
  assert.ok(internet.requests.some((request) => request.startsWith(`${APP}.discordsays.com/v1/rules/`)));
});
