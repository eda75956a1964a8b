// Measures the physics template on screen, in Chromium, at a round trip of 100 ms: npm run contact.
// It plays against the template's bots, once for each way to predict, and prints the corrections and the gap: the
// distance on screen between an opponent and the ball when they touch. docs/logic/prediction.md compares the ways.
// MINUTES sets the duration, ONLY some of the variants, and BASE names another checkout to compare with.

import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildFootball, playFootball, quantile, type Recording, recordingOf, touches } from './football.js';
import { Network } from './network.js';
import { freePort, until } from './rig.js';
import { launch } from './tab.js';

const minutes = Number(process.env['MINUTES'] ?? 10);
const base = process.env['BASE'];

const withoutInput = (source: string) => source.replace('`show:"input"`', '');
const interpolated = (source: string) =>
  withoutInput(source).replaceAll(/`show:"predict[^"]*"`/g, '`show:"predict"`')
    .replaceAll(/SendPredicted\(game\.All, [\w.]+,/g, 'Send(game.All,');

const variants: { name: string; bots: number; edit?: (source: string) => string; checkout?: string }[] = [
  { name: 'interpolated', bots: 3, edit: interpolated },
  { name: 'no-input', bots: 3, edit: withoutInput },
  { name: 'template', bots: 3 },
  ...(base ? [{ name: 'base', bots: 3, checkout: base }] : []),
  { name: 'delay', bots: 3, edit: (source: string) => source.replace(/\n\t\tBot: /, '\nInputDelay: 67,$&') },
  { name: 'eight', bots: 7 },
].filter((v) => process.env['ONLY']?.split(',').includes(v.name) ?? true);

/** The figures of a recording from a time on. */
function figures(r: Recording, from: number, to: number): Record<string, number> {
  const within = <T extends { at: number }>(list: T[]) => list.filter((x) => x.at >= from && x.at < to);
  const [found, costs, kicks] = [within(touches(r)), within(r.frames).map((f) => f.cost), within(r.kicks)];
  const perMinute = (of: string) =>
    within(r.corrections).reduce((sum, c) => sum + (c.of === of ? c.distance : 0), 0) / ((to - from) / 60_000);
  const [gaps, serverGaps] = [found.map((t) => t.gap), found.map((t) => t.serverGap)];
  return {
    'touches': found.length,
    'gap, median': quantile(gaps, 0.5),
    'gap, p90': quantile(gaps, 0.9),
    'gap on the server, median': quantile(serverGaps, 0.5),
    'gap on the server, p90': quantile(serverGaps, 0.9),
    'ball, m/min': perMinute('ball'),
    'own, m/min': perMinute('own'),
    'others, m/min': perMinute('others'),
    'kicks withdrawn, %': (100 * kicks.filter((k) => k.confirmed === false).length) / kicks.length,
    'ms a frame, mean': costs.reduce((a, b) => a + b, 0) / costs.length,
    'ms a frame, p99': quantile(costs, 0.99),
    'frames/s': costs.length / ((to - from) / 1000),
  };
}

const dir = mkdtempSync(path.join(tmpdir(), 'overtime-contact-'));
const cleanUps: (() => unknown)[] = [() => rmSync(dir, { recursive: true, force: true })];
try {
  const binaries = variants.map((v) => buildFootball(mkdtempSync(path.join(dir, v.name)), v.edit, v.checkout));
  const browser = await launch();
  cleanUps.push(() => browser.close());
  const columns = await Promise.all(variants.map(async ({ name, bots }, i) => {
    const [inside, outside, network] = [await freePort(), await freePort(), new Network()];
    const url = `http://127.0.0.1:${outside}`;
    const flags = ['--listen', `127.0.0.1:${inside}`, '--admin', '127.0.0.1:0', '--bots', `${bots}`, '--durable=false'];
    const server = spawn(binaries[i]!, flags, { cwd: dir, stdio: 'ignore' });
    cleanUps.push(() => server.kill('SIGKILL'), () => network.close());
    await network.link(outside, inside);
    network.delayMs = 50;
    await until('the server', async () => (await fetch(`http://127.0.0.1:${inside}/readyz`)).ok);
    const page = await browser.newPage({ viewport: { width: 100, height: 100 } });
    await page.goto(url);
    await playFootball(page);
    await sleep(5000);
    const [from, bytes] = [await page.evaluate(() => performance.now()), network.bytesDown];
    await sleep(minutes * 60_000);
    const traffic = (network.bytesDown - bytes) / (minutes * 60);
    await sleep(2000); // until all have finished
    const recording = await recordingOf(page);
    const third = minutes * 20_000;
    const parts = [0, 1, 2].map((n) => figures(recording, from + n * third, from + (n + 1) * third));
    const medians = Object.keys(parts[0]!).map((what) => [what, quantile(parts.map((p) => p[what]!), 0.5)] as const);
    return { name, values: new Map([...medians, ['bytes/s', traffic]]) };
  }));
  console.log(`Medians of three parts of ${minutes} minutes; lengths in metres`);
  console.table(Object.fromEntries(Array.from(columns[0]!.values.keys(), (what) => [
    what, Object.fromEntries(columns.map((c) => [c.name, Number(c.values.get(what)!.toPrecision(3))])),
  ])));
} finally {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp();
}
