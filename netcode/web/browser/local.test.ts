// Local matches: the default template in both languages and both browsers, and a game with all that is stored.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after, before, type TestContext } from 'node:test';
import type { BrowserContext, Page } from 'playwright-core';
import type * as overtime from '../src/index.js';
import { repo } from '../test/repo.js';
import { Server, until } from './rig.js';
import { launch, launchProfile, openTab, type Tab } from './tab.js';
import { unzip } from './unzip.js';

const tool = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const starter = (name: string): string => repo(`cmd/overtime/internal/starter/${name}`);
const home = mkdtempSync(path.join(tmpdir(), 'overtime-local-'));
after(() => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

const run = (cwd: string, ...args: string[]) => execFileSync(tool, args, { cwd, encoding: 'utf8', stdio: 'pipe' });
const edit = (file: string, from: string, to: string) =>
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));

function pack(dir: string): Map<string, Buffer> {
  run(dir, 'zip');
  return unzip(readFileSync(path.join(dir, 'web.zip')));
}

function writeScript(name: string, files: Record<string, string>): string {
  const dir = path.join(home, name);
  mkdirSync(path.join(dir, 'page'), { recursive: true });
  symlinkSync(repo('game/script/node_modules'), path.join(dir, 'node_modules'));
  cpSync(starter('mygame-ts'), dir, { recursive: true });
  cpSync(starter('local-ts/local-game.ts'), path.join(dir, 'local-game.ts'));
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(dir, file), text);
  return dir;
}

/** Serves files in a folder, with no header but the types of pages, styles and scripts. */
async function host(t: TestContext, files: () => Map<string, Buffer>): Promise<string> {
  const types: Record<string, string> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };
  const server = createServer(({ url = '' }, response) => {
    const name = new URL(url, 'http://host').pathname.replace('/some/folder/', '');
    const file = files().get(name);
    response.writeHead(file ? 200 : 404, { 'Content-Type': types[path.extname(name)] ?? 'text/plain' }).end(file);
  }).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/some/folder/index.html`;
}

// ------------------------------------------------------------------------------------------------- the template

const templates: Record<string, { files: Map<string, Buffer>; serve(): Promise<Server> }> = {};

before(() => {
  const script = writeScript('script', {});
  run(home, 'new', 'mygame', '--local', '--overtime', repo('.'));
  const go = path.join(home, 'mygame');
  cpSync(path.join(go, 'page'), path.join(script, 'page'), { recursive: true });
  for (const file of [`${script}/game.ts`, `${go}/game.go`]) {
    edit(file, 'goal = 20', 'goal = 60000'); // no match ends before its test
    edit(file, 'reach = 35', 'reach = 200'); // so that a walk finds coins
    run(path.dirname(file), 'build', '--prediction=false');
  }
  templates['Go'] = { files: pack(go), serve: () => Server.start(0, {}, `${go}/mygame`) };
  templates['TypeScript'] = { files: pack(script), serve: () => Server.start(0, {}, tool, `${script}/dist`) };
});

const screen = (tab: Tab) => tab.evaluate(() => ({
  status: document.getElementById('status')!.textContent,
  offered: document.getElementById('offer')!.checkVisibility(),
  scores: [...document.querySelectorAll('#scores li')].map((row) => row.textContent!),
  me: document.querySelector('#field .me')?.getAttribute('transform'),
}));

const botPoints = (scores: string[]): number =>
  scores.filter((row) => row.startsWith('Bot')).reduce((sum, row) => sum + Number(row.split(': ')[1]), 0);

/** Waits until the bots have collected coins, and walks to the left wall. It returns what is shown then. */
async function practise(tab: Tab) {
  await until('three bots that play', async () => {
    const { status, scores } = await screen(tab);
    return status === 'Practising' && scores.length === 4 && botPoints(scores) > 5;
  });
  await tab.down('a');
  await until('the wall', async () => (await screen(tab)).me?.startsWith('translate(0 '));
  await tab.up('a');
  return screen(tab);
}

for (const browser of ['chromium', 'firefox']) {
  test(`the template is played without its server, and through a reload, in ${browser}`, async (t) => {
    const tab = await openTab(browser);
    t.after(() => tab.close());
    for (const [language, { files, serve }] of Object.entries(templates)) {
      const server = await serve();
      t.after(() => server.stop());
      await tab.goto(server.url);
      await until(`a match of ${language}`, async () => (await screen(tab)).status === 'Connected');
      assert.equal((await screen(tab)).offered, false);
      await until('the page to start the worker', () =>
        tab.evaluate(() => performance.getEntriesByType('resource').some(({ name }) => name.includes('-local'))));
      await tab.evaluate(async (module = '/overtime.js') => ((await import(module)) as typeof overtime).preloadLocal());
      await server.stop();
      await until('the offer', async () => (await screen(tab)).offered);
      await tab.evaluate(() => document.getElementById('offer')!.click());
      await practise(tab);

      const url = await host(t, () => files);
      await tab.goto(url);
      const was = await practise(tab);
      await new Promise((done) => setTimeout(done, 1500)); // it is stored every second
      await tab.goto(`${url}?again`);
      const is = await until('the match', () => screen(tab).then((s) => !!s.me && s.status === 'Practising' && s));
      assert.deepEqual([is.me, is.scores.length], [was.me, 4]);
      assert.ok(botPoints(is.scores) >= botPoints(was.scores), `${is.scores} after ${was.scores}`);
      await until('the bots to go on', async () => botPoints((await screen(tab)).scores) > botPoints(is.scores));
    }
    assert.deepEqual(tab.problems, []);
  });
}

// Input that is held from one state of rest to the next has the same effect whenever it begins, so both matches pass
// through the same states. A busy machine may leave frames out, but not those at rest.
test('a local match and a server send the same rows for the same seed and input', async (t) => {
  const browser = await launch();
  t.after(() => browser.close());
  const servers: Record<string, Server> = {};
  for (const [language, { serve }] of Object.entries(templates)) {
    const server = (servers[language] = await serve());
    t.after(() => server.stop());
  }
  await Promise.all(Object.entries(servers).map(async ([language, server]) => {
    const created = await fetch(`${server.admin}/v1/matches`, {
      method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"seed": 7}',
    });
    const place = await server.token(((await created.json()) as { match_id: string }).match_id, 'ada');
    const page = await browser.newPage();
    await page.goto(`${server.url}/style.css`);
    const [remote, here] = await page.evaluate(async (online) => {
      const module = '/overtime.js';
      const { bind, connect, local } = (await import(module)) as typeof overtime;
      type Walk = { rows: Record<string, string>; rests: string[] };
      const walk = (options: overtime.Options) => new Promise<Walk>((done) => {
        const match = bind(connect(options));
        const rows: Record<string, string> = {};
        const rests: string[] = [];
        let leg = 0; // it stands, walks to one corner, and then to the other
        match.input(() => ({ x: [0, 1, -1][leg] ?? 0, y: [0, 1, -1][leg] ?? 0 }));
        match.client.on('frame', (view) => {
          if (leg === 3) return;
          const { players, coins } = match.state as { players: Record<string, number>[]; coins: unknown[] };
          const { x, y, points } = players[0]!;
          const kinds = match.client.welcome!.kinds.filter(({ name }) => !name.startsWith('overtime.'));
          const at = `${leg} ${x} ${y} ${points} ${coins.length}`;
          rows[at] = JSON.stringify(kinds.map((k) => view.each(k.name)));
          const corner = leg === 1 ? 1000 : 0;
          if (coins.length === 3 && (leg === 0 || (x === corner && y === corner))) leg = rests.push(at);
          if (leg === 3) done({ rows, rests });
        });
      });
      const solo = await local({ seed: 7 });
      const offline = await solo.enter({ id: 'ada', name: 'ada' });
      return Promise.all([walk(online), walk(offline)]);
    }, place);
    const common = Object.keys(remote.rows).filter((at) => at in here.rows);
    t.diagnostic(`${language}: both have shown ${common.length} states`);
    assert.deepEqual(here.rests, remote.rests);
    for (const at of common) assert.equal(here.rows[at], remote.rows[at], `${language}, at ${at}`);
    assert.ok(new Set(here.rests.map((at) => at.split(' ')[3])).size > 1, 'no coin was collected on the way');
  }));
});

// ------------------------------------------------------------------------------------------------- seats and storage

const TABLE = `import * as o from 'overtime/game';
const Purse = o.struct('Purse', { gold: o.int32.show('all') });
class Seat extends o.struct('Seat', { id: o.uint32.show('id'), number: o.uint32.show('owner') }) {}
class Player extends Seat.extend('Player', { card: o.uint32.show('own'), purse: Purse.show('all') }) {}
class Dealer extends Seat.extend('Dealer', {}) {}
const Ring = o.struct('Ring', {});
const Rung = o.struct('Rung', { id: o.uint32 });
const Match = o.struct('Match', {
  players: o.list(o.anyOf(Dealer, Player.player())).show('all'), goal: o.int32.show('all'), steps: o.int32.show('all'),
  digger: o.ref(() => Seat, 'players'),
});
const price = o.service('price', o.int32, o.int32);
export default o.rules(Match, {
  def: { name: 'table', version: 1, saves: true },
  settings: o.settings(o.struct('Settings', { goal: o.int32 }), { goal: 1 }, (m, { goal }) => { m.goal = goal; }),
  options: o.options(o.struct('Entry', { card: o.uint32 })),
  door: (_m, _v, { card }) => (card === 13 ? o.refuse('that card is unlucky') : undefined),
  messages: [Rung],
  start(m) { m.players.push(new Dealer({ id: 99 })); },
  join(m, t, p, { card }) {
    m.players.push(new Player({ id: p.number, number: p.number, card: card || 1 + t.rand.intN(1e6) }));
  },
  step(m) { m.steps++; },
  commands: {
    dig: o.command(o.nothing, (m, _, n) => {
      m.digger = m.players.find((p) => p.number === n);
      o.current.state.digger.purse.gold++;
    }),
    ring: o.command(o.nothing, (_, t) => { t.after(0.1, Ring, {}); }),
    ask: o.awaiting(o.int32, price, (_m, _t, _n, count) => count),
  },
  handlers: [
    o.playerSave(Purse), o.sees(Dealer, () => false), o.timer(Ring, (_, t) => t.send(o.all, Rung, { id: t.newID() })),
  ],
});`;
const PAGE = `<!doctype html><link rel="icon" href="data:,">
<meta http-equiv="Content-Security-Policy" content="script-src 'self' 'wasm-unsafe-eval'">
<script type="module" src="page.js"></script>`;

interface Table {
  state: { players: { number: number; card: number; purse: { gold: number } }[]; goal: number; steps: number };
  commands: Record<string, { argument: number | undefined; reply: unknown }>;
  messages: { rung: { id: number } };
  input: object;
  result: unknown;
}
declare const client: typeof overtime;
declare const table: { solo: overtime.LocalMatch; seats: overtime.TypedMatch<Table>[]; troubles: string[] };

let tableFiles: Map<string, Buffer>;
let tableDir: string;

before(() => {
  const script = "import * as client from './overtime.js'; Object.assign(globalThis, { client });";
  tableDir = writeScript('table', { 'game.ts': TABLE, 'page/index.html': PAGE, 'page/page.js': script });
  tableFiles = pack(tableDir);
});

/** Loads the page, and seats Ada and Bob. */
async function sitDown(page: Page, url: string, options: overtime.LocalOptions = {}): Promise<void> {
  await page.goto(url);
  await page.evaluate(async (o) => {
    const troubles: string[] = [];
    const services = { price: (count: number) => (count > 0 ? 3 * count : Promise.reject(new Error('too few'))) };
    const solo = await client.local({ services, ...o, onTrouble: ({ kind }) => troubles.push(kind) });
    const seats = [];
    for (const name of ['Ada', 'Bob']) seats.push(client.bind(client.connect(await solo.enter({ name }))));
    Object.assign(globalThis, { table: { solo, seats, troubles } });
  }, options);
  await page.waitForFunction(() => table.seats.every((seat) => seat.state?.players.length === 2));
}

/** What each seat is shown of the players, and what the page has been told. */
const shown = (page: Page) => page.evaluate(() => ({
  continued: table.solo.continued,
  goal: table.seats[0]!.state!.goal,
  views: table.seats.map(({ state, player }) => ({
    gold: state!.players.find((p) => p.number === player)!.purse.gold,
    cards: state!.players.map((p) => p.card ?? 0),
  })),
  troubles: table.troubles,
}));

const call = (page: Page, name: string, argument?: number) =>
  page.evaluate(([n, a]) => table.seats[0]!.call(n, a as never).catch(String), [name, argument] as const);

async function newContext(t: TestContext): Promise<BrowserContext> {
  const browser = await launch();
  t.after(() => browser.close());
  return browser.newContext();
}

test('two seats have their own views and saves, through reloads, tabs and versions', async (t) => {
  let files = tableFiles;
  const url = await host(t, () => files);
  const context = await newContext(t);
  const page = await context.newPage();
  await sitDown(page, url, { settings: { goal: 9 } });
  await call(page, 'dig');
  assert.equal(await call(page, 'ask', 2), 6);
  assert.match(String(await call(page, 'ask', 0)), /service price failed/);
  await call(page, 'ring');
  assert.ok(await page.evaluate(() => new Promise((done) => table.seats[1]!.on('rung', ({ id }) => done(id)))));
  const first = await shown(page);
  assert.deepEqual(first.views.map(({ gold, cards }) => [gold, cards.filter(Boolean).length]), [[1, 1], [0, 1]]);
  assert.notDeepEqual(first.views[0]!.cards, first.views[1]!.cards);
  assert.deepEqual([first.goal, first.continued, first.troubles], [9, false, []]);

  const hide = (hidden: boolean) => page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
  const steps = () => page.evaluate(() => table.seats[0]!.state!.steps);
  await hide(true);
  await page.waitForFunction(() => table.seats[0]!.client.status.text === 'the match is paused');
  const paused = await steps();
  await page.waitForTimeout(500);
  assert.equal(await steps(), paused);
  await hide(false);
  await until('the match to go on', async () => (await steps()) > paused);

  await sitDown(page, url, { services: {} });
  assert.deepEqual(await shown(page), { ...first, continued: true });
  assert.match(String(await call(page, 'ask', 2)), /^CommandError: .*price/);

  const second = await context.newPage();
  await sitDown(second, url);
  await page.waitForFunction(() => table.seats.every((seat) => seat.client.phase === 'ended'));
  assert.deepEqual((await shown(page)).troubles, ['replaced']);
  assert.deepEqual(await shown(second), { ...first, continued: true });
  await assert.rejects(second.evaluate(() => table.solo.enter({ code: 'ABCDEF' } as never)), /no option "code"/);
  await assert.rejects(second.evaluate(() => client.local({ queue: 'ranked' } as never)), /no option "queue"/);
  await assert.rejects(second.evaluate(() => table.solo.enter('Ada' as never)), /an object, as in enter/);
  await assert.rejects(second.evaluate(() => client.local('table' as never)), /an object, as in local/);
  await assert.rejects(second.evaluate(() => client.local({ services: { price: 3 as never } })), /price must be a f/);
  await assert.rejects(second.evaluate(() => client.local({ services: { prize() {} } })), /no service "prize"/);

  edit(path.join(tableDir, 'game.ts'), 'version: 1', 'version: 2');
  files = pack(tableDir);
  await sitDown(second, url);
  const next = await shown(second);
  assert.deepEqual([next.continued, next.goal, next.views[0]!.gold, next.troubles], [false, 1, 1, ['unloadable']]);
});

test('a player brings options, which the type and the door may refuse', async (t) => {
  const page = await (await newContext(t)).newPage();
  await sitDown(page, await host(t, () => tableFiles));
  const [invalid, refused] = await page.evaluate(async () => {
    const enter = (options: object) => table.solo.enter({ name: 'Cy', options });
    const unknown = await enter({ hat: 1 }).catch(String);
    const unlucky = client.connect(await enter({ card: 13 }));
    const end = await new Promise<overtime.End>((done) => unlucky.on('end', done));
    table.seats.push(client.bind(client.connect(await enter({ card: 7 }))));
    return [unknown, end.text];
  });
  assert.match(String(invalid), /unknown field "hat"/);
  assert.match(String(refused), /that card is unlucky/);
  await page.waitForFunction(() => table.seats[2]!.state?.players.some((p) => p.card === 7));
});

test('the page is told of a full or blocked storage, and plays on', async (t) => {
  const url = await host(t, () => tableFiles);
  const page = await (await newContext(t)).newPage();
  const cdp = await page.context().newCDPSession(page);
  await page.goto(url);
  await cdp.send('Storage.overrideQuotaForOrigin', { origin: new URL(url).origin, quotaSize: 1 });
  await sitDown(page, url);
  await call(page, 'dig');
  await page.waitForFunction(() => table.troubles.length > 0);
  assert.deepEqual((await shown(page)).troubles, ['storage']);

  const profile = path.join(home, 'profile');
  mkdirSync(path.join(profile, 'Default'), { recursive: true });
  const noCookies = { profile: { default_content_setting_values: { cookies: 2 } } };
  writeFileSync(path.join(profile, 'Default/Preferences'), JSON.stringify(noCookies));
  const strict = await launchProfile(profile, []);
  t.after(() => strict.close());
  const blocked = await strict.newPage();
  await sitDown(blocked, url);
  await call(blocked, 'dig');
  assert.deepEqual((await shown(blocked)).troubles, ['storage']);
});

test('the build refuses what a local match cannot have', () => {
  const files = { 'page/index.html': PAGE, 'page/page.js': "import './overtime.js';" };
  const secret = writeScript('secret', {
    ...files, 'goal.server.ts': 'export const goal = 1;',
    'game.ts': `import { goal } from './goal.server';\n${TABLE.replace('{ goal: 1 }', '{ goal }')}`,
  });
  assert.throws(() => pack(secret), /game\.ts imports .*goal\.server.*, which is private/);
  rmSync(path.join(secret, 'local-game.ts'));
  assert.throws(() => pack(secret), /--server: .* a local-game\.ts/);
  const world = TABLE.replace('saves: true },', 'saves: true, worlds: true }, named: () => ({}),');
  assert.throws(() => pack(writeScript('world', { ...files, 'game.ts': world })), /table has worlds/);

  const go = path.join(home, 'mygame');
  writeFileSync(path.join(go, 'words.server.go'), 'package main\n');
  assert.throws(() => pack(go), /words\.server\.go is private/);
});
