// The C# and Godot clients predict with translated modules, and Godot's code for the web with the served one, against
// real servers at a round trip of 100 ms. ".ci/engines prediction" runs it. Each test continues the one before it.

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { repo } from '../test/repo.js';
import { Cluster } from './cluster.js';
import { buildCSharp, createGodot, follow, importGodot, run, source, tool } from './engines.js';
import { Network } from './network.js';
import { freePort, Server, until } from './rig.js';

interface Frame {
  active: boolean;
  /** How far the player is drawn ahead of the newest state. */
  lead: number;
  title: string;
  shots: number;
  corrections: number;
  match: string;
  version: number;
  url: string;
  /** Whether the server repeats the input; only Godot says. */
  quiet?: boolean;
  /** In the newest state. */
  x: number;
  drawn: number;
  hasShot: boolean;
  /** 0 in the frame that has read a press. */
  sincePress: number;
  /** Whether the server sees the button Predicting. */
  reports: boolean;
  /** The leads of a near and a distant drone, and of buoys with a small and a large correction. */
  drones: [number, number];
  ticks: [predicted: number, drawn: number];
  buoys: [number, number];
}

class Player {
  frame: Frame | undefined;
  frames: Frame[] = [];
  events: string[] = [];
  readonly log: string[] = [];
  readonly child: ChildProcess;

  constructor(readonly name: string, command: string[]) {
    this.child = follow(command, (line) => {
      if (line.startsWith('{')) this.frames.push((this.frame = JSON.parse(line) as Frame));
      else (/^(shot|spark|row|message): /.test(line) ? this.events : this.log).push(line);
    });
  }

  get warnings(): string[] {
    return this.log.filter((line) => line.includes('prediction is off'));
  }
}

const PREDICTED = [
  'message: confirmed', 'message: early', 'row: added provisional provisional', 'row: removed provisional real',
  'shot: added provisional', 'shot: removed real early', 'spark: added', 'spark: removed',
];
const WRONG = [
  'message: early', 'message: withdrawn', 'row: added provisional provisional', 'row: removed provisional provisional',
  'shot: added provisional', 'shot: removed provisional', 'spark: added', 'spark: removed',
];
const INTERPOLATED = [
  'message: confirmed', 'message: late', 'row: added real real', 'row: removed real real',
  'shot: added real', 'shot: removed real', 'spark: added', 'spark: removed',
];

const dir = mkdtempSync(path.join(tmpdir(), 'overtime-engines-'));
const network = Object.assign(new Network(), { delayMs: 50, drains: true });
const cluster = new Cluster(network, 0, path.join(dir, 'first'));
let single: Server | undefined;
let csharp: string[], godot: string[];
let players: Player[] = [];

before(async () => {
  const [game, text] = [path.join(dir, 'gallery'), readFileSync(source('game.go'), 'utf8')];
  const write = (version: string) => writeFileSync(path.join(game, 'game.go'), version);
  run(dir, tool, 'new', game, '--overtime', repo('.'));
  write(text.replace(/.*\/\/misfit\n/, ''));
  run(game, 'go', 'build', '-o', '../misfit');
  const types = (lang: string) => run(dir, './misfit', 'types', '--lang', lang); // which fit every version
  write(text);
  const [main, tag] = [path.join(game, 'main.go'), path.join(game, 'tag')];
  const oneGame = readFileSync(main, 'utf8');
  cpSync(repo('game/tag'), tag, { recursive: true });
  writeFileSync(main, oneGame.replace('"embed"', '"embed"; "gallery/tag"').replace('Game()', 'Game(), tag.Game()'));
  run(game, 'go', 'build', '-o', '../first');
  csharp = buildCSharp(game, 'Player.cs', { 'Gallery.cs': types('csharp') }, ['tag']);
  const project = createGodot(game, '--quick');
  createGodot(game, '--quick', '--game', 'tag');
  writeFileSync(path.join(project, 'gallery.gd'), types('gdscript'));
  godot = importGodot(project, 'player.gd');
  rmSync(tag, { recursive: true });
  writeFileSync(main, oneGame);
  write(text.replaceAll('//later ', ''));
  run(game, tool, 'build');
  renameSync(path.join(game, 'gallery'), path.join(dir, 'later'));
  await cluster.start();
  join(cluster.url);
  players.push(new Player('web export', [...godot, cluster.url, 'web', source('bridge.mjs')]));
});

after(async () => {
  for (const p of players) p.child.kill('SIGKILL');
  await Promise.all([cluster.stop(), single?.stop()]);
  network.close();
  rmSync(dir, { recursive: true, force: true });
});

function join(...args: string[]): void {
  for (const p of players) p.child.kill('SIGKILL');
  players = start(...args);
}

function start(...args: string[]): Player[] {
  return [new Player('C#', [...csharp, ...args]), new Player('Godot', [...godot, ...args])];
}

/** Replaces all servers with one, and returns its address. */
async function serve(binary: string, env: Record<string, string> = {}): Promise<string> {
  for (const p of players) p.child.kill('SIGKILL');
  await Promise.all([cluster.stop(), single?.stop()]);
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  await network.link(port, () => Number(new URL(single!.url).port));
  single = await Server.start(0, { ...env, OVERTIME_PUBLIC_URL: url }, path.join(dir, binary));
  return url;
}

async function post(route: string, body: object): Promise<void> {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  await until(route, async () => (await fetch(`${(single ?? cluster).admin}/v1/${route}`, request)).ok);
}

const tell = (text: string) => post('messages', { match: players[0]!.frame!.match, text });

async function expect(what: string, holds: (f: Frame, p: Player) => boolean, some = players): Promise<void> {
  await Promise.all(some.map(async (p) => {
    await until(what, () => p.frame && holds(p.frame, p), 30_000).catch(() =>
      assert.fail([`${p.name} waited for ${what}`, JSON.stringify(p.frame), ...p.events, ...p.log].join('\n')));
    assert.ok(!p.log.some((line) => line.includes('ERROR')), p.log.join('\n'));
  }));
}

async function expectRunning(what: 'ahead' | 'behind', some = players): Promise<void> {
  await expect(`prediction to be ${what === 'ahead' ? 'on' : 'off'}`, (f) => f.active === (what === 'ahead'), some);
  await expect('the server to know', (f) => f.reports === f.active, some);
  await tell('run');
  await expect(`a player ${what}`, (f) => (what === 'ahead' ? f.lead > 1 : f.lead < 0) && f.title === 'Sir', some);
  await tell('stop');
  await expect('the player to rest where the server has them', (f) => f.lead === 0, some);
}

/**
 * Presses a button until each player has had exactly these events for one press. On a busy machine some input is late,
 * and its prediction is rightly withdrawn. What any press adds must be removed, though.
 */
async function expectShot(button: string, events: string[], some = players): Promise<void> {
  const count = (p: Player, pattern: RegExp) => p.events.filter((e) => pattern.test(e)).length;
  for (let left = 5; some.length > 0; left--) {
    for (const p of players) p.events = [];
    await tell(button);
    await expect('the shot to end', (f, p) => f.shots === 0 && p.events.length >= events.length &&
      count(p, /added|: early|: late/) === count(p, /removed|confirmed|withdrawn/), some);
    if (left === 1) for (const p of some) assert.deepEqual([p.name, ...p.events.toSorted()], [p.name, ...events]);
    some = some.filter((p) => !isDeepStrictEqual(p.events.toSorted(), events));
    for (const p of some) console.log(`${p.name} presses again after ${p.events.join(', ')}`);
  }
}

/** Expects a shot and a move to show some frames after the press. Irregular frames shift that, so it tries again. */
async function expectResponse(...frames: number[]): Promise<void> {
  for (const button of ['fire', 'run']) {
    for (let left = 20, some = players; some.length > 0; left--) {
      await expect('rest', (f) => f.reports && f.shots === 0 && f.lead === 0 && f.sincePress > 15);
      for (const p of players) p.frames = [p.frame!];
      const response = (p: Player) => p.frames.find((f) => f.hasShot || f.drawn > p.frames[0]!.drawn)?.sincePress;
      await tell(button);
      await expect('a response', (_, p) => response(p) !== undefined);
      await tell('stop');
      const report = some.map((p) => `${p.name} shows "${button}" after ${response(p)} frames`).join(', ');
      console.log(report);
      some = some.filter((p) => !frames.includes(response(p)!));
      assert.ok(some.length === 0 || left > 1, report);
    }
  }
}

test('a shipped module predicts with the settings and the map of a server that serves none', async () => {
  await expect('a state', () => true);
  await expectRunning('ahead', players.slice(0, 2));
  await expectShot('fire', PREDICTED, players.slice(0, 2));
  await expect('a warning', (f, p) => !f.active && p.warnings.length === 1, players.slice(2));
});

test('it goes on after a deploy that adds a list, a field and a button', async () => {
  await cluster.deploy(path.join(dir, 'later'));
  await expect('the later version', (f) => f.version === 2);
  await expectRunning('ahead');
  await expectShot('fire', PREDICTED);
});

test('input shows in the frame of the press or the next', () => expectResponse(0, 1));

test('a spectator interpolates, without a warning', async (t) => {
  const spectators = start(cluster.url, 'watch', players[0]!.frame!.match);
  t.after(() => spectators.forEach((p) => p.child.kill('SIGKILL')));
  await tell('run');
  await expect('a player behind', (f) => f.lead < 0, spectators);
  await expectRunning('ahead');
  for (const p of spectators) assert.deepEqual([...p.warnings, ...p.frames.filter((f) => f.active)], []);
});

test('a wrong prediction is taken back, and counted', async () => {
  await expectShot('dud', WRONG);
  const earlier = new Map(players.map((p) => [p, p.frame!.corrections]));
  await tell('slip');
  await expect('a correction', (f, p) => f.corrections >= earlier.get(p)! + 0.4 && f.lead === 0);
});

test('the program can turn it off, or replace it with a step function', async () => {
  await tell('off');
  await expectRunning('behind');
  await expectShot('fire', INTERPOLATED);
  await tell('on');
  await expect('the module', (f) => f.active);
  await tell('step');
  await tell('run');
  await expect('the step function', (f) => !f.active && !f.reports && f.lead < -50);
  await tell('module');
  await expectRunning('ahead');
});

test('it stops during a pause', async () => {
  const route = `matches/${players[0]!.frame!.match}/pause`;
  await tell('run');
  await expect('a player ahead', (f) => f.lead > 1);
  await post(route, { paused: true });
  await expect("the server's position", (f) => f.lead === 0);
  await post(route, { paused: false });
  await expectRunning('ahead');
});

test('it responds at once in a quiet match', async () => {
  await expect('quiet', (f) => f.quiet !== false);
  await expectShot('fire', PREDICTED);
});

test('it goes on in the next round', async () => {
  await tell('win');
  await expect('the start', (f) => f.x === 0 && f.lead === 0);
  await expectRunning('ahead');
});

test('it goes on after a failover', async () => {
  const { url } = players[0]!.frame!;
  await cluster.kill(url);
  await expect('another node', (f) => f.url !== url);
  await expectRunning('ahead');
  await expectShot('fire', PREDICTED);
});

test('it goes on after a transfer', async () => {
  const { match } = players[0]!.frame!;
  await cluster.start();
  await tell('travel');
  await expect('another match', (f) => f.match !== match);
  await expectRunning('ahead');
  assert.deepEqual(players.slice(0, 2).flatMap((p) => p.warnings), []);
});

test('a module that ends causes one warning, and the client interpolates', async () => {
  await tell('trap');
  await expectRunning('behind');
  await expectShot('fire', INTERPOLATED);
  for (const p of players) assert.equal(p.warnings.length, 1, p.log.join('\n'));
});

test('so does a server that lacks a field of the module', async () => {
  join(await serve('misfit'));
  await expect('a warning that names the field', (_, p) => /drag/i.test(p.warnings.join()));
  await expectRunning('behind');
  for (const p of players) assert.equal(p.warnings.length, 1, p.log.join('\n'));
});

test('predict=N predicts only what is near', async () => {
  join(await serve('first', { FAST: '1' }));
  await expect('one drone ahead and one behind', (f) => f.drones[0] > 5 && f.drones[1] < 0);
  await expect('their ticks', (f) => f.ticks.every((tick, i) => Math.abs(tick - f.drones[i]!) < 0.05));
});

test('input shows at once at 128 ticks and 30 frames a second', () => expectResponse(0));

test('a small correction fades as slowly as its tag says, and a large one snaps', async () => {
  const begin = performance.now();
  await tell('slip');
  await Promise.all(players.map(async (p) => {
    await expect('a correction', () => p.frames.some((f) => f.buoys[0] < -0.1), [p]);
    await expect('it to fade', (f) => f.buoys[0] > -0.1, [p]);
    assert.ok(performance.now() - begin > 1000, `${p.name} has faded too fast`);
    assert.deepEqual(p.frames.filter((f) => f.buoys[1]), []);
  }));
});

test('an input delay of 80 ms takes two frames', async () => {
  join(await serve('first', { FAST: '1', DELAYED: '1' }));
  await expect("the client to know its frames' length", (_, p) => p.frames.length > 60);
  await expectResponse(2);
});

test('a second game of the project, written on rows, is predicted', async () => {
  join(await serve('first'), 'tag');
  const leads = (f: Frame, earlier: Frame) => f.active && f.x > 300 && f.x < 500 && f.lead * (f.x - earlier.x) > 0;
  await expect('a player ahead', (_, p) => p.frames.slice(1).filter((f, i) => leads(f, p.frames[i]!)).length > 10);
  assert.deepEqual(players.flatMap((p) => p.warnings), []);
});
