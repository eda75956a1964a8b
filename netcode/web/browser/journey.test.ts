// Follows docs/start/tutorial.md from an empty folder, in both languages: creates and changes a game, gives it saves,
// and tests and builds it. In Go, it then starts three nodes, plays in three tabs, kills the match's owner and finishes
// the match. Every command is read from the tutorial's sh blocks. Only the port numbers are replaced.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, type TestContext } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import { repo } from '../test/repo.js';
import { freePort, until } from './rig.js';
import { launch } from './tab.js';

/** For a step that compiles a server, on a busy machine with an empty build cache. */
const BUILD_MS = 600_000;
const PLAY_MS = 240_000;
/** Points that win a match of the starter game. */
const GOAL = 20;
/** Coins on its field. */
const COINS = 3;

const home = mkdtempSync(path.join(tmpdir(), 'overtime-journey-'));
const binary = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const tutorial = await withFreePorts(readFileSync(repo('docs/start/tutorial.md'), 'utf8'));
let unusedCommands = new Set<string>();
const children: Child[] = [];
let cwd = home;
let browser: Browser | undefined;

/** The file, the code to find, and what replaces it. */
type Edit = [file: string, from: string, to: string];

interface Language {
  /** As the tutorial labels its blocks. */
  readonly name: string;
  readonly extension: string;
  readonly shuffles: Edit[];
  readonly saves: Edit[];
}

/** Adds a line below some code. */
const below = (file: string, code: string, line: string): Edit => [file, code, `${code}\n${line}`];

const TYPESCRIPT: Language = {
  name: 'TypeScript',
  extension: 'ts',
  shuffles: [
    below('game.ts', "struct('Player', {", "shuffles: int32.show('all'),"),
    below('game.ts', 'p.points--;', 'p.shuffles++;'),
  ],
  saves: [
    below('game.ts', 'import {', 'playerSave,'),
    below('game.ts', "from 'overtime/game';", "import { Career } from './career.ts';"),
    below('game.ts', "struct('Player', {", "career: Career.show('all'),"),
    below('game.ts', 'version: 1,', 'saves: true,'),
    below('game.ts', 'renames: true },', 'handlers: [playerSave(Career)],'),
    below('game.ts', 'p.points += before - m.coins.length;', 'p.career.coins += before - m.coins.length;'),
  ],
};

const GO: Language = {
  name: 'Go',
  extension: 'go',
  shuffles: [
    below('game.go', 'type Player struct {', 'Shuffles int32 `show:"all"`'),
    below('game.go', 'p.Points--', 'p.Shuffles++'),
  ],
  saves: [
    below('main.go', '"embed"', '_ "modernc.org/sqlite"'),
    below('game.go', 'type Player struct {', 'Career Career `show:"all"`'),
    below('game.go', 'Version: 1,', 'Saves: true,'),
    below('game.go', 'Renames: true},', 'Handlers: []structs.Handler[Match]{structs.PlayerSave((*Match).career)},'),
    below('game.go', 'p.Points += int32(before - len(m.Coins))', 'p.Career.Coins += int32(before - len(m.Coins))'),
  ],
};

let language = GO;

interface Child {
  readonly command: string;
  readonly process: ChildProcess;
  readonly exit: Promise<unknown>;
  output: string;
}

/** Replaces every loopback port. The port after each is free too: nodes link there by default. */
async function withFreePorts(text: string): Promise<string> {
  const address = /(?<=127\.0\.0\.1:)\d+/g;
  const ports = new Map<string, number>();
  for (const port of new Set(text.match(address))) {
    const taken = (p: number) => [...ports.values()].some((q) => Math.abs(p - q) < 2);
    let free = await freePort();
    while (taken(free) || !(await isFree(free + 1))) free = await freePort();
    ports.set(port, free);
  }
  return text.replace(address, (port) => String(ports.get(port)));
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  const free = await once(server, 'listening').then(() => true, () => false);
  await new Promise((done) => server.close(done));
  return free;
}

/** Returns the commands of the blocks that have no label, or that of the language. */
function commandsIn(text: string): string[] {
  const blocks = [...text.matchAll(/^(?:\*\*(\w+)\*\*:\n\n)?```sh\n(.*?)^```/gms)];
  return blocks.filter(([, label]) => label === undefined || label === language.name)
    .flatMap((block) => block[2]!.replaceAll('\\\n', '').trim().split('\n'));
}

function section(title: string): { text: string; commands: string[] } {
  const text = tutorial.split(/^## /m).find((s) => s.startsWith(`${title}\n`));
  assert.ok(text, `the tutorial has no section "${title}"`);
  return { text, commands: commandsIn(text) };
}

/** Starts a command as a terminal would, with the overtime command in PATH. */
function start(command: string, env: Record<string, string> = {}): Child {
  unusedCommands.delete(command);
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('OVERTIME_') && name !== 'PORT');
  const PATH = path.dirname(binary) + path.delimiter + process.env['PATH'];
  const line = command.startsWith('(') ? command : `exec ${command}`;
  const p = spawn('sh', ['-c', line], { cwd, env: { ...Object.fromEntries(inherited), PATH, ...env } });
  const child = { command, process: p, exit: once(p, 'close'), output: '' };
  for (const stream of [p.stdout, p.stderr]) stream.on('data', (data) => (child.output += String(data)));
  children.push(child);
  return child;
}

/** Runs a command to its end, and returns its output. */
async function run(command: string): Promise<string> {
  if (command.startsWith('cd ')) {
    unusedCommands.delete(command);
    cwd = path.join(cwd, command.slice(3));
    return '';
  }
  const child = start(command);
  await child.exit;
  children.splice(children.indexOf(child), 1);
  assert.equal(child.process.exitCode, 0, `${command}\n${child.output}`);
  return child.output;
}

after(async () => {
  await browser?.close();
  for (const child of children) child.process.kill('SIGTERM');
  const late = setTimeout(() => children.forEach((child) => child.process.kill('SIGKILL')), 15_000);
  await Promise.all(children.map((child) => child.exit));
  clearTimeout(late);
  rmSync(home, { recursive: true, force: true });
});

interface Tab {
  readonly page: Page;
  readonly problems: string[];
  loads: number;
  predicts: boolean;
}

async function open(url: string): Promise<Tab> {
  browser ??= await launch();
  const page = await (await browser.newContext({ viewport: { width: 500, height: 640 } })).newPage();
  const tab: Tab = { page, problems: [], loads: 0, predicts: false };
  page.on('pageerror', (error) => tab.problems.push(String(error)));
  page.on('load', () => tab.loads++);
  page.on('response', (r) => (tab.predicts ||= r.url().includes('/v1/rules/') && r.ok()));
  await page.goto(url, { timeout: PLAY_MS });
  await until('the own sprite', () => page.locator('.player.me[transform]').count());
  return tab;
}

/** What a tab shows, as sorted lines: kind, position and label of every sprite, and the rows of the scoreboard. */
async function picture({ page }: Tab): Promise<string[]> {
  const sprites = await page.locator('#field > *').evaluateAll((all) =>
    all.map((s) => `${s.classList[0]} ${s.getAttribute('transform')} ${s.textContent}`.trim()));
  return [...sprites, ...(await page.locator('#scores li').allTextContents())].sort();
}

const points = async ({ page }: Tab) =>
  Number(/: (\d+)/.exec((await page.locator('#scores .mine').textContent())!)![1]);

/** Holds the pointer on the nearest coin until the tab's player has so many points. */
async function collect(tab: Tab, goal: number): Promise<void> {
  const { mouse } = tab.page;
  await mouse.move(250, 300);
  await mouse.down();
  await until(`${goal} points`, async () => {
    const coin = await tab.page.evaluate(() => {
      const centre = (sprite: Element) => {
        const box = sprite.firstElementChild!.getBoundingClientRect();
        return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
      };
      const me = centre(document.querySelector('.player.me')!);
      const distance = (p: typeof me) => Math.hypot(p.x - me.x, p.y - me.y);
      return [...document.querySelectorAll('.coin[transform]')].map(centre).sort((a, b) => distance(a) - distance(b))[0];
    });
    if (coin) await mouse.move(coin.x, coin.y);
    // The points on screen are predicted, so only the result says that the server has counted the last one.
    return goal === GOAL ? (await tab.page.locator('#result').textContent()) !== '' : (await points(tab)) >= goal;
  }, PLAY_MS);
  await mouse.up();
}

/** Replaces code in a file of the game. The last line of the new code must be in that section of the tutorial. */
function change(title: string, file: string, from: string, to: string): void {
  const text = readFileSync(path.join(cwd, file), 'utf8');
  assert.ok(section(title).text.includes(to.split('\n').at(-1)!), `the tutorial has no ${to}`);
  assert.ok(text.includes(from), `${file} has no ${from}`);
  writeFileSync(path.join(cwd, file), text.replace(from, () => to));
}

function addToTheState(): void {
  const title = 'Add to the state';
  for (const edit of language.shuffles) change(title, ...edit);
  change(title, 'page/game.js', '${player.points}', '${player.points} (${player.shuffles} shuffles)');
}

async function startDev(): Promise<{ dev: Child; url: string }> {
  const { text, commands } = section('Play it and change it');
  const url = /http:\S+\d/.exec(text)![0];
  const dev = start(commands[0]!, { OVERTIME_LISTEN: new URL(url).host });
  await until('the first build', () => dev.output.includes('playing, ') || dev.process.exitCode !== null, BUILD_MS);
  assert.equal(dev.process.exitCode, null, dev.output);
  return { dev, url };
}

async function stopDev(dev: Child): Promise<void> {
  dev.process.kill(language === GO ? 'SIGINT' : 'SIGTERM');
  await dev.exit;
  if (language === GO) assert.equal(dev.process.exitCode, 0); // in TypeScript, the process is npm
}

async function develop(): Promise<void> {
  const logic = `game.${language.extension}`;
  const { dev, url } = await startDev();
  change('Play it and change it', logic, 'goal = 20', 'goal = 1000');
  await until('the new goal', () => dev.output.includes('reloaded, '), BUILD_MS);
  const tab = await open(url);
  const position = () => tab.page.locator('.player.me').getAttribute('transform');
  const before = await position();
  const key = Number(/\d+/.exec(before!)![0]) < 500 ? 'ArrowRight' : 'ArrowLeft';
  await tab.page.keyboard.down(key);
  await until('the player to move', async () => (await position()) !== before);
  await tab.page.keyboard.up(key);

  const second = await tab.page.context().newPage();
  await second.goto(url);
  await second.locator('.player.me[transform]').waitFor();
  const names = [tab.page, second].map((page) => page.locator('.player.me').textContent());
  assert.equal(new Set(await Promise.all(names)).size, 2, 'two tabs are two players');
  await second.close();

  addToTheState();
  await until('the new field', () => tab.page.locator('#scores .mine', { hasText: '(0 shuffles)' }).count(), BUILD_MS);
  await until('a shuffle', async () => { // the point may be only predicted so far, and the server may take it back
    if ((await points(tab)) === 0) await collect(tab, 1);
    await tab.page.locator('#shuffle').click();
    return tab.page.locator('#scores .mine', { hasText: /\([1-9]\d* shuffles\)/ }).count();
  }, PLAY_MS);
  await tab.page.context().close();
  await stopDev(dev);
  change('Play it and change it', logic, 'goal = 1000', 'goal = 20');
}

async function saveProgress(): Promise<void> {
  const title = 'Save progress';
  const code = section(title).text.split(`\`\`\`${language.extension}\n`)[1]!.split('```')[0]!;
  writeFileSync(path.join(cwd, `career.${language.extension}`), code);
  for (const edit of language.saves) change(title, ...edit);
  change(title, 'page/game.js', 'shuffles)', 'shuffles), ${player.career.coins} coins');

  const first = await startDev();
  const tab = await open(first.url);
  const { page } = tab;
  const coins = async () => Number(/(\d+) coins/.exec((await page.locator('#scores .mine').textContent())!)![1]);
  await collect(tab, GOAL); // until somebody wins, after which nothing on screen is predicted
  await page.locator('#again').waitFor();
  const collected = await until('the final score', async () => (await coins()) === (await points(tab)) && coins());
  await stopDev(first.dev);

  const second = await startDev();
  await until('a reload', () => page.reload()); // it fails if the page is just reloading by itself
  await until('the saved coins in a new match', async () => (await coins()) - (await points(tab)) === collected);
  await page.context().close();
  await stopDev(second.dev);
}

interface Match {
  match_id: string;
  owner: string;
  protected: boolean;
  online: number;
}

async function playThroughAFailover(): Promise<void> {
  const [secret, ...nodeCommands] = section('Run three nodes').commands;
  await run(secret!);
  const nodes = nodeCommands.map((command) => start(command));
  assert.equal(nodes.length, 3);
  const { text, commands } = section('Kill a node');
  const [health, listMatches] = commands;
  await until('all nodes to start', () => nodes.every((node) => node.output.includes('msg=serving')));
  await until('the cluster to be ready', () => run(health!));

  const tabs: Tab[] = [];
  for (const url of /^Open .*/m.exec(text)![0].match(/http:[^\s,]+\d/g)!) tabs.push(await open(url));
  assert.equal(tabs.length, 3);
  for (const tab of tabs) {
    await until('three players', async () => (await tab.page.locator('.player').count()) === 3);
    await until('the prediction module', () => tab.predicts);
    await tab.page.locator('.player').evaluateAll((all) => all.forEach((s) => s.setAttribute('data-before', '')));
  }
  await collect(tabs[0]!, 2);

  const match = await until('a protected match', async () => {
    const { matches } = JSON.parse(await run(listMatches!)) as { matches: Match[] };
    return matches.find((m) => m.protected && m.online === 3);
  });
  const owner = nodes.findIndex((node) => node.output.includes(`msg=serving node=${match.owner} `));
  nodes[owner]!.process.kill('SIGKILL');
  await nodes[owner]!.exit;

  const winner = tabs[owner]!; // its page came from the node that is gone
  await collect(winner, GOAL);
  for (const tab of tabs) {
    const want = tab === winner ? /^You win!$/ : /^Guest \d+ wins\.$/;
    await until('the result', async () => want.test((await tab.page.locator('#result').textContent())!));
    await until('the end of the match', () => tab.page.locator('#again').isVisible());
  }
  const final = await until('the same final picture in all tabs', async () => {
    const [first, ...others] = await Promise.all(tabs.map(picture));
    for (const other of others) assert.deepEqual(other, first);
    return first;
  });
  const won = await points(winner);
  assert.ok(won >= GOAL && final.some((s) => s.startsWith('Guest') && s.includes(`: ${won} `)), final.join('\n'));
  const coins = final.filter((s) => s.startsWith('coin translate')).length;
  assert.ok(coins < COINS && final.length === coins + 6, `the winning coin is gone:\n${final.join('\n')}`);
  for (const tab of tabs) {
    assert.equal(await tab.page.locator('.player[data-before]').count(), 3, 'the sprites from before the failover');
    assert.deepEqual({ loads: tab.loads, problems: tab.problems }, { loads: 1, problems: [] });
  }

  const admin = /admin=(\S+)/.exec(nodes[(owner + 1) % 3]!.output)![1];
  const shown = await tabs[(owner + 1) % 3]!.page.locator('#result').textContent();
  await until('the result in the admin API', async () => {
    const results = await (await fetch(`${admin}/v1/results`)).text();
    return results.includes(match.match_id) && results.includes(`{"winner":${/\d+/.exec(shown!)![0]}}`);
  });
}

/** Follows the tutorial up to the built game, and then runs the rest. */
async function follow(t: TestContext, chosen: Language, rest?: () => Promise<void>): Promise<void> {
  language = chosen;
  cwd = mkdtempSync(path.join(home, `${language.extension}-`));
  unusedCommands = new Set(commandsIn(rest ? tutorial : tutorial.split('## Run three nodes')[0]!));
  try {
    for (const command of section('Create a game').commands) await run(command);
    await develop();
    await saveProgress();
    for (const command of [...section('Test it').commands, ...section('Build it').commands]) await run(command);
    await rest?.();
    assert.deepEqual([...unusedCommands], [], 'commands of the tutorial that were not run');
  } catch (error) {
    for (const child of children) t.diagnostic(`$ ${child.command}\n${child.output}`);
    throw error;
  }
}

test('the tutorial in TypeScript leads from an empty folder to a built game with saves', (t) => follow(t, TYPESCRIPT));

test('the tutorial in Go leads from an empty folder to a match that survives its node',
  (t) => follow(t, GO, playThroughAFailover));
