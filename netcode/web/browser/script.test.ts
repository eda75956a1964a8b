// Prediction of games in TypeScript, 60 ms from a real server, in a page whose policy forbids eval.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import type * as overtime from '../src/index.js';
import { repo } from '../test/repo.js';
import { Network } from './network.js';
import { freePort, Server, until } from './rig.js';
import { openTab, type Tab } from './tab.js';

const tool = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const TWIN = readFileSync(repo('cmd/overtime/internal/starter/mygame-ts/game.ts'), 'utf8')
  .replace('goal = 20', 'goal = 60000');
const PAGE = `<!doctype html><link rel="icon" href="data:,">
<meta http-equiv="Content-Security-Policy" content="script-src 'self' 'wasm-unsafe-eval'">`;

interface Game {
  state: { players: { number: number; x: number; y: number; kind?: string }[]; shots?: { id: number; born: number }[] };
  commands: object;
  messages: { bang: object };
  input: { x?: number; y?: number; fire?: boolean; cheat?: boolean };
  result: unknown;
}
type Playing = { match: overtime.TypedMatch<Game>; held: Game['input']; warnings: string[]; before: unknown[] };

function folder(t: TestContext): string {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-script-'));
  t.after(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }));
  return dir;
}

function writeScript(t: TestContext, files: Record<string, string>): string {
  const dir = folder(t);
  mkdirSync(path.join(dir, 'page'));
  symlinkSync(repo('game/script/node_modules'), path.join(dir, 'node_modules'));
  for (const [name, text] of Object.entries({ ...files, 'package.json': '{}', 'page/index.html': PAGE })) {
    writeFileSync(path.join(dir, name), text);
  }
  return dir;
}

function buildScript(t: TestContext, files: Record<string, string>): string {
  const dir = writeScript(t, files);
  execFileSync(tool, ['build'], { cwd: dir, stdio: ['ignore', 'ignore', 'inherit'] });
  return path.join(dir, 'dist');
}

function buildTemplate(t: TestContext): string {
  const dir = path.join(folder(t), 'mygame');
  execFileSync(tool, ['new', dir, '--overtime', repo('.')], { stdio: 'ignore' });
  writeFileSync(path.join(dir, 'page/index.html'), PAGE);
  const source = path.join(dir, 'game.go');
  writeFileSync(source, readFileSync(source, 'utf8').replace('goal = 20', 'goal = 60000')); // it outlasts the test
  execFileSync(tool, ['build'], { cwd: dir, stdio: ['ignore', 'ignore', 'inherit'] });
  return path.join(dir, 'mygame');
}

/** Returns a tab that predicts. With `apart`, its page is not from the address of the match. */
async function play(t: TestContext, binary: string, built?: string, apart = false): Promise<Tab> {
  const network = Object.assign(new Network(), { delayMs: 30 });
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const server = await Server.start(0, { OVERTIME_PUBLIC_URL: url, OVERTIME_ORIGINS: '*' }, binary, built);
  t.after(async () => {
    network.close();
    await server.stop();
  });
  await network.link(port, Number(new URL(server.url).port));
  return join(t, apart ? server.url : url, () => server.log);
}

async function join(t: TestContext, url: string, log: () => string): Promise<Tab> {
  const tab = await openTab();
  t.after(() => tab.close());
  await tab.goto(url);
  await tab.evaluate(async () => {
    const page = globalThis as unknown as Playing;
    page.before = [Math, Math.random, Date, Date.now, setTimeout, Promise, fetch, performance, console];
    page.warnings = [];
    page.held = {};
    console.warn = (...all: unknown[]) => void page.warnings.push(all.join(' '));
    const module = '/overtime.js';
    const { bind, connect, Server: Remote } = (await import(module)) as typeof overtime;
    page.match = bind<Game>(connect(await new Remote(location.origin).enter()));
    page.match.input(() => page.held);
    setInterval(() => page.match.frame(), 16);
  });
  await until('the module', () => tab.evaluate(() => !!(globalThis as unknown as Playing).match.client.foresight),
    180_000).catch(async (err: unknown) => assert.fail(`${String(err)}\n${await warningsOf(tab)}\n${log()}`));
  return tab;
}

const warningsOf = (tab: Tab) => tab.evaluate(() => (globalThis as unknown as Playing).warnings.join('\n'));

/** Walks in a circle for 90 ticks. It counts the corrections, and the ticks in which the player is drawn ahead. */
const walk = (tab: Tab) => tab.evaluate(async () => {
  const page = globalThis as unknown as Playing;
  const { match } = page;
  const count = () => match.corrections().reduce((sum, list) => sum + list.count, 0);
  const own = (state?: Game['state']) => state!.players.find((p) => p.number === match.player)!;
  const before = count();
  let ahead = 0;
  for (let i = 0; i < 90; i++) {
    const x = Math.cos(i / 7);
    const y = Math.sin(i / 7);
    page.held = { x, y };
    await new Promise((done) => setTimeout(done, 33));
    const [drawn, sent] = [own(match.frame()), own(match.state)];
    if ((drawn.x - sent.x) * x + (drawn.y - sent.y) * y > 5) ahead++;
  }
  return { corrections: count() - before, ahead };
});

// Input that a busy machine delays is corrected in either language, so one undisturbed walk decides. A wrong prediction
// would be corrected in most of its ticks.
test('the twin of the default template has no more corrections than the template', async (t) => {
  const built = buildScript(t, { 'game.ts': TWIN });
  const program = buildTemplate(t);
  const [go, script] = [await play(t, program), await play(t, tool, built)];
  await until('a walk with no more corrections', async () => {
    const [want, got] = await Promise.all([walk(go), walk(script)]);
    t.diagnostic(`Go: ${JSON.stringify(want)}, TypeScript: ${JSON.stringify(got)}`);
    return got.ahead > 60 && got.corrections <= Math.min(want.corrections, 15);
  }, 240_000);
  assert.deepEqual([script.problems, await warningsOf(script)], [[], '']);
});

test('overtime dev predicts with the handlers that were saved last', async (t) => {
  const dir = writeScript(t, { 'game.ts': TWIN });
  const dev = spawn(tool, ['dev', dir, '--listen', '127.0.0.1:0', '--admin', '127.0.0.1:0', '--latency', '60ms']);
  let said = '';
  dev.stderr.on('data', (d) => (said += String(d)));
  t.after(async () => dev.kill() && once(dev, 'exit'));
  const says = (text: string) => until(text, () => said.includes(text), 180_000).catch(() => assert.fail(said));
  await says('playing, ');
  const tab = await join(t, /http:\S+/.exec(said)![0], () => said);
  writeFileSync(path.join(dir, 'game.ts'), TWIN.replace('speed = 10', 'speed = 20'));
  await says('reloaded, ');
  await until('a walk that is predicted at the new speed', async () => {
    const { ahead, corrections } = await walk(tab);
    return ahead > 60 && corrections <= 15;
  }, 240_000);

  writeFileSync(path.join(dir, 'speed.server.ts'), 'export const speeds = [10];');
  const secret = "import { speeds } from './speed.server'; const speed = speeds[0]";
  writeFileSync(path.join(dir, 'game.ts'), TWIN.replace('const speed = 10', secret));
  await says('no client-side prediction: speeds is imported from ./speed.server.ts');
});

const MILL = `import * as o from 'overtime/game';
const place = o.float.show('linear,scale=100');
const Player = o.struct('Player', { number: o.uint32.show('player'), x: place, y: place });
const gears = o.list(o.struct('Gear', { phase: o.float.show('scale=10') })).show('all');
class Match extends o.struct('Match', {
  players: o.list(Player).show('predict'), turning: gears, resting: gears, fixed: gears, unused: gears,
  turns: o.collection(o.uint32, o.int32).show('all'), ticks: o.int32.show('all'),
  gust: o.optional(o.struct('Gust', { x: o.int32.show('all') })).show('all'),
}) {
  wind() { return this.turning[0].phase * this.fixed[0].phase + (this.turns.get(1) ?? 0) / 10 + (this.ticks % 2) / 2; }
}
export default o.rules(Match, {
  def: { name: 'mill', version: 1 },
  start(m) { for (const key of Object.keys(m).slice(1, 5)) m[key] = [{ phase: key.length / 13 }]; },
  join(m, _, p) { m.players.push(Player({ number: p.number })); },
  input: o.input(o.struct('Input', { x: o.float, y: o.float }), (m, _, number, { x, y }) => {
    const p = m.players.find((other) => other.number === number);
    if (p) [p.x, p.y] = [p.x + 10 * x + m.wind() + (m.gust?.x ?? 0), p.y + 10 * y];
  }),
  step(m, t) {
    const { turning, resting } = t.n % 5 === 0 ? { ...m } : m;
    turning[0].phase = (turning[0].phase + 0.27) % 1;
    if (t.n % 3 === 0) [m.turning, m.resting] = [resting, turning];
    if (t.n % 2 === 0) m.turns.set(1, t.n % 7);
    if (t.n % 4 === 0) Object.defineProperty(m, 'gust', { value: { x: 1 } });
    if (t.n % 4 === 2) delete m.gust;
    Object.create(m).ticks = 0;
    m.ticks++;
  },
});`;

// A predicted tick gets the fields of the state one by one, and returns only those that it has changed.
test('a movement is predicted that depends on fields which are rounded, swapped, deleted or only read', async (t) => {
  const tab = await play(t, tool, buildScript(t, { 'game.ts': MILL }));
  await until('a walk with few corrections', async () => {
    const got = await walk(tab);
    t.diagnostic(JSON.stringify(got));
    return got.ahead > 60 && got.corrections <= 15;
  }, 240_000);
  assert.deepEqual([tab.problems, await warningsOf(tab)], [[], '']);
});

const RIVER = `import * as o from 'overtime/game';
const place = o.float.show('linear,scale=100');
class Entity extends o.struct('Entity', { x: place, y: place }) {}
class Raft extends Entity.extend('Raft', { id: o.uint32.show('id') }) {}
class Player extends Entity.extend('Player', {
  number: o.uint32.show('player'), raft: o.ref(() => Raft, 'rafts').show('all'), laps: o.set(o.uint8).show('all'),
}) {
  move(x, y) {
    const { rafts, flagship, weather } = o.current.state, { n } = o.current.tick;
    this.raft = n % 3 === 0 ? null : (this.raft ?? rafts[n % 2]);
    if (!this.laps.delete(n % 4)) this.laps.add(n % 4);
    this.x += 10 * x + (this.raft?.x ?? 0) + flagship.x + weather.wind[0] + this.laps.size / 4;
    this.y += 10 * y;
  }
}
const Match = o.struct('Match', {
  players: o.list(Player).show('predict'), rafts: o.list(Raft).show('all'), weather: o.json.show('all'),
  flagship: o.ref(() => Entity, 'rafts').show('all'),
});
export default o.rules(Match, {
  def: { name: 'river', version: 1 },
  start(m) {
    m.rafts = [new Raft({ id: 0, x: -1 }), new Raft({ id: 1, x: 0.5 })];
    [m.flagship, m.weather] = [m.rafts[0], { wind: [-0.25] }];
  },
  join(m, _, { number }) { m.players.push(new Player({ number })); },
  input: o.input(o.struct('Input', { x: o.float, y: o.float }), (m, _, number, { x, y }) => {
    m.players.find((p) => p.number === number)?.move(x, y);
  }),
  step(m, t) { if (t.n % 2 === 0) m.flagship = m.rafts[1 - m.flagship.id]; },
});`;

test('a movement is predicted that depends on subclasses, references, a set and JSON', async (t) => {
  const tab = await play(t, tool, buildScript(t, { 'game.ts': RIVER }));
  await until('a walk with few corrections', async () => {
    const got = await walk(tab);
    t.diagnostic(JSON.stringify(got));
    return got.ahead > 60 && got.corrections <= 15;
  }, 240_000);
  assert.deepEqual([tab.problems, await warningsOf(tab)], [[], '']);
});

const MARSH = `import * as o from 'overtime/game';
const place = o.float.show('linear,scale=100');
class Entity extends o.struct('Entity', {
  id: o.uint32.show('id'), owner: o.uint32.show('owner'), number: o.uint32.show('all'), x: place, y: place,
}) {}
class Wisp extends Entity.extend('Wisp', { pull: o.int32.show('all') }) {}
class Trap extends Entity.extend('Trap', {}) {}
class Hero extends Entity.extend('Hero', {
  steps: o.int32.show('own'), guide: o.ref(() => Wisp, 'players').show('all'),
}) {
  move(x, y) {
    this.x += 10 * x + (this.steps++ % 2 ? 1 : -1) * this.guide.pull;
    this.y += 10 * y;
  }
}
export default o.rules(o.struct('Match', { players: o.list(o.anyOf(Wisp, Hero.player(), Trap)).show('predict') }), {
  def: { name: 'marsh', version: 1 },
  join(m, t, { number }) {
    const guide = new Wisp({ id: t.newID(), pull: 2 });
    m.players.push(new Trap({ id: t.newID() }), guide, new Hero({ id: t.newID(), owner: number, number, guide }));
  },
  input: o.input(o.struct('Input', { x: o.float, y: o.float }), (m, _, number, { x, y }) => {
    m.players.find((e) => e instanceof Hero && e.owner === number)?.move(x, y);
  }),
  handlers: [o.sees(Trap, () => false)],
});`;

test('a movement is predicted in one container of entities', async (t) => {
  const tab = await play(t, tool, buildScript(t, { 'game.ts': MARSH }));
  await until('a walk with few corrections', async () => {
    const got = await walk(tab);
    t.diagnostic(JSON.stringify(got));
    return got.ahead > 60 && got.corrections <= 15;
  }, 240_000);
  const kinds = await tab.evaluate(() => {
    const { match } = globalThis as unknown as Playing;
    return [match.state, match.frame()].map((state) => state!.players.map(({ kind }) => kind).sort());
  });
  assert.deepEqual(kinds, [['Hero', 'Wisp'], ['Hero', 'Wisp']]);
  assert.deepEqual([tab.problems, await warningsOf(tab)], [[], '']);
});

const SECRETS = `import * as o from 'overtime/game';
export const word = 'swordfish';
export const Fuse = o.struct('Fuse', {});
export const guess = o.command(o.string, (_m, _t, _p, text) => (text === word ? undefined : o.refuse('no')));
export const fuse = o.timer(Fuse, () => {});`;

const SHOOTER = `import * as o from 'overtime/game';
import { fuse, Fuse, guess, word } from './secrets.server';
const Player = o.struct('Player', { number: o.uint32.show('player'), x: o.float.show('linear,scale=10') });
const Shot = o.struct('Shot', { id: o.uint32.show('id'), born: o.uint32.show('all') });
const Bang = o.struct('Bang', { at: o.float, text: o.string, seeded: o.bool });
const Aged = o.struct('Aged', {});
const Match = o.struct('Match', {
  players: o.list(Player).show('predict'), shots: o.list(Shot).show('predict'), text: o.string, word: o.string,
});
export default o.rules(Match, {
  def: { name: 'shooter', version: 1 },
  settings: o.settings(o.struct('Settings', { text: o.string.show('all') }), { text: 'päng' }, (m, s) => {
    m.text = s.text;
  }),
  start(m) { m.word = word; },
  join(m, _, p) { m.players.push(Player({ number: p.number })); },
  messages: [Bang],
  commands: { guess },
  handlers: [fuse, o.timer(Aged, (m) => { m.shots = []; })],
  input: o.input(o.struct('Input', { fire: o.bool, cheat: o.bool }), (m, t, player, { fire, cheat }) => {
    if (cheat && m.word === word) t.log('cheat');
    if (!fire) return;
    for (let i = 0; i < 50; i++) m.shots.push({ id: t.newID(), born: t.n });
    t.after(1, Aged, {});
    if (!t.predicting) t.after(1, Fuse, {});
    const at = performance.now() - Math.floor((1000 * t.n) / t.hz);
    t.sendPredicted(o.all, player, Bang, { at, text: m.text, seeded: !String(Math.random).includes('native') });
  }),
});`;

test('a game with secrets is predicted without them, and leaves the globals of the page alone', async (t) => {
  const tab = await play(t, tool, buildScript(t, { 'game.ts': SHOOTER, 'secrets.server.ts': SECRETS }), true);
  const shoot = () => tab.evaluate(async () => {
    const page = globalThis as unknown as Playing;
    const { match } = page;
    const pause = (ms: number) => new Promise((done) => setTimeout(done, ms));
    while (match.state?.shots?.length !== 0) await pause(50);
    let early: unknown;
    const stop = match.on('bang', (value) => {
      if (match.state!.shots!.length === 0) early = { ...value };
    });
    let drawn = 0;
    page.held = { fire: true };
    for (let i = 0; i < 200 && match.state.shots.length === 0; i++) {
      drawn = Math.max(drawn, new Set(match.frame()!.shots!.map((shot) => shot.id)).size);
      await pause(5);
    }
    page.held = {};
    stop();
    await pause(200);
    return drawn >= 50 && early;
  });
  const bang = { at: 0, text: 'päng', seeded: true };
  assert.deepEqual(await until('shots before the server has them', shoot, 120_000), bang);
  assert.equal(await warningsOf(tab), '');

  await tab.evaluate(() => void ((globalThis as unknown as Playing).held = { cheat: true }));
  const warning = await until('a warning', () => warningsOf(tab));
  assert.match(warning, /word is imported from \.\/secrets\.server\.ts, .* if t\.predicting/);
  await tab.evaluate(() => void ((globalThis as unknown as Playing).held = {}));
  await until('prediction after an exception', shoot, 120_000);

  assert.ok(await tab.evaluate(() => {
    const now = [Math, Math.random, Date, Date.now, setTimeout, Promise, fetch, performance, console];
    return now.every((value, i) => value === (globalThis as unknown as Playing).before[i]);
  }));
  const addresses = await tab.evaluate(() => performance.getEntriesByType('resource').map((entry) => entry.name));
  const files = await Promise.all(addresses.map(async (address) => (await fetch(address)).text()));
  assert.ok(files.some((text) => text.includes('Aged')));
  assert.ok(!files.some((text) => /swordfish|sourceMappingURL/.test(text)));
});
