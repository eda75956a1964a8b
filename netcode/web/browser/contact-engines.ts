// Compares Chromium, C# and Godot in one match of the physics template, at a round trip of 100 ms:
// npm run contact:engines. They run about at random while two bots play, so all see the same touches. If BASE names a
// checkout of v0.5.0, its Godot addon joins them with a step function. MINUTES sets the duration, and QUICK=1 leaves
// Godot's extension unoptimized. KEEP names a folder that keeps the builds for further runs; empty it after a change.

import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildCSharp, createGodot, follow, importGodot } from './engines.js';
import { buildFootball, type Pitch, playFootball, type Playing, quantile, recordingOf, touches } from './football.js';
import { Network } from './network.js';
import { freePort, until } from './rig.js';
import { launch } from './tab.js';

type Totals = readonly { list: string; others: boolean; total: number }[];

/** One drawn frame of an engine. Times are in ms; script is the cost without the extension's. */
interface Report {
  at: number;
  cost: number;
  script?: number;
  player: number;
  tick: number;
  pitch: Pitch;
  /** The newest state, if it has arrived for this frame. */
  latest?: Pitch;
  corrections: Totals;
}

const { BASE: base, KEEP: keep, QUICK: quick } = process.env;
const minutes = Number(process.env['MINUTES'] ?? 10);
const dir = keep ?? mkdtempSync(path.join(tmpdir(), 'overtime-contact-'));
const game = path.join(dir, 'mygame');

/** Returns the engines' commands by name. */
function build(): Record<string, string[]> {
  mkdirSync(dir, { recursive: true });
  if (!existsSync(game)) buildFootball(dir);
  const project = createGodot(game, ...(quick ? ['--quick'] : []));
  const commands = { 'C#': buildCSharp(game, 'Football.cs'), 'Godot': importGodot(project, 'football.gd') };
  if (!base) return commands;
  const old = path.join(dir, 'base');
  cpSync(path.join(base, 'netcode/godot/addons'), path.join(old, 'addons'), { recursive: true });
  for (const name of ['project.godot', 'mygame.gd']) cpSync(path.join(project, name), path.join(old, name));
  return { ...commands, 'Godot, BASE': importGodot(old, 'football.gd') };
}

function figures(recording: Parameters<typeof touches>[0], from: Totals, to: Totals): Record<string, number> {
  const gaps = touches(recording).map((t) => t.gap);
  const perMinute = (list: string, others: boolean) => {
    const total = (all: Totals) => all.find((c) => c.list === list && c.others === others)?.total ?? 0;
    return (total(to) - total(from)) / minutes;
  };
  return {
    'touches': gaps.length,
    'gap, median': quantile(gaps, 0.5),
    'gap, p90': quantile(gaps, 0.9),
    'ball, m/min': perMinute('ball', false),
    'own, m/min': perMinute('players', false),
    'others, m/min': perMinute('players', true),
    'frames/s': recording.frames.length / (60 * minutes),
  };
}

/** The median of the means of two frames in a row, of which one has a state. */
function typical(costs: number[]): number {
  return quantile(costs.slice(1).map((cost, i) => (cost + costs[i]!) / 2), 0.5);
}

function engineFigures(frames: Report[]): Record<string, number> {
  const [first, last] = [frames[0]!, frames.at(-1)!];
  const states = frames.flatMap(({ at, tick, latest }) => (latest ? [{ at, tick, pitch: latest }] : []));
  return {
    ...figures({ player: first.player, frames, states }, first.corrections, last.corrections),
    ...times(frames),
  };
}

function times(frames: Report[]): Record<string, number> {
  return {
    'ms a frame': typical(frames.map((f) => f.cost)),
    'of that, script': typical(frames.map((f) => f.script ?? 0)),
  };
}

function print(title: string, columns: [string, Record<string, number>][]): void {
  console.log(title);
  console.table(Object.fromEntries(Object.keys(columns.at(-1)![1]).map((what) => [what, Object.fromEntries(
    columns.flatMap(([name, values]) => (values[what] ? [[name, Number(values[what].toPrecision(3))]] : [])),
  )])));
}

const cleanUps: (() => unknown)[] = keep ? [] : [() => rmSync(dir, { recursive: true, force: true })];
try {
  const built = path.join(dir, 'commands.json');
  if (!existsSync(built)) writeFileSync(built, JSON.stringify(build()));
  const commands = Object.entries(JSON.parse(readFileSync(built, 'utf8')) as Record<string, string[]>);
  const [inside, outside, network] = [await freePort(), await freePort(), new Network()];
  const url = `http://127.0.0.1:${outside}`;
  const flags = ['--listen', `127.0.0.1:${inside}`, '--admin', '127.0.0.1:0', '--bots', '2', '--durable=false'];
  const server = spawn(path.join(game, 'mygame'), flags, { cwd: dir, stdio: 'ignore' });
  cleanUps.push(() => server.kill('SIGKILL'), () => network.close());
  await network.link(outside, inside);
  network.delayMs = 50;
  await until('the server', async () => (await fetch(`http://127.0.0.1:${inside}/readyz`)).ok);
  const engines: { name: string; lines: string[] }[] = [];
  const join = async (some: typeof commands) => {
    for (const [name, command] of some) {
      const lines: string[] = [];
      const child = follow([...command, url], (line) => (line.startsWith('{') ? lines.push(line) : console.log(line)));
      cleanUps.push(() => child.kill('SIGKILL'));
      engines.push({ name, lines });
    }
    await until('the engines to predict', () => engines.every((e) => e.lines.length > 300), 120_000);
    for (const e of engines) e.lines.length = 0;
  };
  const parse = (lines: string[]) => lines.map((line) => JSON.parse(line) as Report);

  await join(commands.filter(([name]) => name !== 'C#'));
  await sleep(30_000);
  print(`With ${2 + engines.length} players`, engines.map((e) => [e.name, times(parse(e.lines))]));

  const browser = await launch();
  cleanUps.push(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 100, height: 100 } });
  await page.goto(url);
  await playFootball(page);
  await page.evaluate(() => {
    const { match, recording } = globalThis as unknown as Playing;
    let input = {};
    match.input(() => input);
    requestAnimationFrame(function steer() {
      const me = recording.frames.at(-1)?.pitch.players.find((p) => p.number === match.player);
      if (me && Math.random() < 1 / 15) {
        input = { x: Math.sign(Math.random() * 24 - me.x), y: Math.sign(Math.random() * 36 - me.y), kick: true };
      }
      requestAnimationFrame(steer);
    });
  });
  await join(commands.filter(([name]) => name === 'C#'));

  const totals = () => page.evaluate(() => (globalThis as unknown as Playing).match.corrections());
  await page.evaluate(() => Object.assign((globalThis as unknown as Playing).recording, { frames: [], states: [] }));
  const from = await totals();
  await sleep(minutes * 60_000);
  const to = await totals();
  const reports = engines.map((e) => e.lines.slice());
  const columns: [string, Record<string, number>][] = [['Chromium', figures(await recordingOf(page), from, to)]];
  engines.forEach((e, i) => columns.push([e.name, engineFigures(parse(reports[i]!))]));
  print(`With ${3 + engines.length} players, for ${minutes} minutes; lengths in metres`, columns);
} finally {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
}
