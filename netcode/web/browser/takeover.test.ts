// The node that plays the match is killed while the player runs: the own body runs on, and is where it was when another node has the match.
import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import type { Client } from '../src/index.js';
import type { Foresight } from '../src/client/foresight.js';
import type { Scene } from '../src/page/scene.js';
import { Cluster } from './cluster.js';
import { Network } from './network.js';
import { dataset, until } from './rig.js';
import { openTab, type Tab } from './tab.js';

const PING_MS = 100;
/** Position units that a body runs in a second. */
const SPEED = 1200;
/** For how long a client makes controls without a connection, ms, less what a busy machine takes to notice. */
const GAP_MS = 900;
/** Corrections up to so many units fade, to a third in so many ms; others are jumps. */
const JUMP = 256;
const FADE_MS = 60;

/** Between the moment that a frame shows and the one at which it is written down there may be more time in one than in the next: so many units' worth. */
const SLACK = 60;

/** Where the own body was drawn in a frame. */
interface Frame { now: number; x: number; y: number; phase: string; node: string }

interface Hook {
  overtime: { client?: Client; scene(): Scene | undefined; foresight(): Foresight | undefined };
  way: Frame[];
}

const network = new Network();
const cluster = new Cluster(network, 0);
let page: Tab;

before(async () => {
  page = await openTab();
  await cluster.start();
});

after(async () => {
  await page?.close();
  await cluster.stop();
  network.close();
});

test('the own body runs on while the match changes its node', async () => {
  network.delayMs = PING_MS / 2;
  await page.goto(`${cluster.url}/?autoplay=1`);
  await until('playing', async () => (await dataset(page))['state'] === 'playing');
  await until('the rules', () => page.evaluate(() => (window as unknown as Hook).overtime.foresight()?.whole));
  await page.evaluate(run);
  const way = () => page.evaluate(() => (window as unknown as Hook).way);
  await new Promise((done) => setTimeout(done, 2000));
  const owner = (await way()).at(-1)!.node;
  await cluster.kill(owner);
  const back = await until('another node', async () => (await way()).find((f) => f.node !== owner && f.phase === 'playing'));
  await new Promise((done) => setTimeout(done, 1500));
  const frames = (await way()).filter((f) => f.now > back.now - 5000);
  const lost = frames.find((f) => f.phase !== 'playing')!;
  let still = 0;
  let longest = 0;
  for (const [i, b] of frames.entries()) {
    const a = frames[i - 1];
    if (!a) continue;
    const ms = b.now - a.now;
    const moved = Math.hypot(b.x - a.x, b.y - a.y);
    const most = (1.2 * SPEED * ms) / 1000 + JUMP * (1 - Math.exp(-ms / FADE_MS)) + SLACK;
    assert.ok(moved <= most, `${moved.toFixed(0)} units in ${ms.toFixed(0)} ms, ${(b.now - lost.now).toFixed(0)} ms after the loss`);
    still = moved < (0.1 * SPEED * ms) / 1000 ? still + ms : 0;
    if (b.now < lost.now + GAP_MS || a.now > back.now) longest = Math.max(longest, still);
  }
  console.log(`back after ${(back.now - lost.now).toFixed(0)} ms; the own body stood still for ${longest.toFixed(0)} ms at most`);
  assert.ok(longest < 150, `the own body stood still for ${longest} ms`);
});

/** Runs in the page: has the player run where there is room, and writes down every frame. */
async function run(): Promise<void> {
  const w = window as unknown as Hook;
  const { client, scene } = w.overtime;
  const map = (await (await fetch(`/v1/maps/${client!.welcome!.mapHash}`)).json()) as { tile: number; rows: string[] };
  const wall = (x: number, y: number) => (map.rows[Math.floor(y / map.tile)]?.[Math.floor(x / map.tile)] ?? '#') === '#';
  const keys = { KeyD: [1, 0], KeyS: [0, 1], KeyA: [-1, 0], KeyW: [0, -1] } as const;
  type Key = keyof typeof keys;
  const room = (x: number, y: number, [dx, dy]: readonly [number, number]) => {
    let d = 0;
    while (d < 3000 && ![-60, 60].some((a) => [-60, 60].some((b) => wall(x + a + dx * d, y + b + dy * d)))) d += 32;
    return d;
  };
  const press = (type: string, code: string) => document.body.dispatchEvent(new KeyboardEvent(type, { code, bubbles: true }));
  let held: Key | undefined;
  w.way = [];
  requestAnimationFrame(function look() {
    requestAnimationFrame(look);
    const me = scene()?.me;
    if (!me) return;
    w.way.push({ now: performance.now(), x: me.x, y: me.y, phase: client!.phase, node: client!.welcome!.node });
    if (held && room(me.x, me.y, keys[held]) > 300) return;
    const turn = (k: Key) => (held && keys[k][0] === -keys[held][0] && keys[k][1] === -keys[held][1] ? 0.2 : 1); // rather than back
    const next = (Object.keys(keys) as Key[]).sort((a, b) => turn(b) * room(me.x, me.y, keys[b]) - turn(a) * room(me.x, me.y, keys[a]))[0]!;
    if (held) press('keyup', held);
    press('keydown', (held = next));
  });
}
