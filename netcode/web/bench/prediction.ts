// Measures a client's CPU time with and without prediction: node prediction.js BUNDLE BUILD GAME BOTS. BUNDLE is an
// overtime.js, and BUILD is what overtime build has made of a game in TypeScript. Both clients play in the same match
// at the same time, with so many bots. It prints one line of JSON, in µs per second.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Network } from '../browser/network.js';
import { freePort } from '../browser/rig.js';

const ROUND_TRIP_MS = 100;
/** Until then, V8 is still optimizing the prediction module. */
const WARMUP_MS = 20_000;
const WINDOW_MS = 10_000;

const [bundle, build, game, bots] = process.argv.slice(2) as [string, string, string, string?];
if (bots === undefined) {
  console.error('usage: node prediction.js BUNDLE BUILD GAME BOTS');
  process.exit(2);
}
const [port, delayedPort] = [await freePort(), await freePort()];
const [direct, admin] = [`127.0.0.1:${port}`, `127.0.0.1:${await freePort()}`];
const children: ChildProcess[] = [];
process.on('exit', () => children.forEach((child) => child.kill('SIGKILL')));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

function overtime(...args: string[]): ChildProcess {
  const child = spawn(join(resolve(build), 'overtime'), args, { cwd: build, stdio: ['ignore', 'ignore', 'pipe'] });
  children.push(child);
  return child;
}

async function serve(): Promise<void> {
  const flags = ['--listen', direct, '--admin', admin, '--bots', '0', '--log-level', 'error', '--durable=false'];
  const server = overtime('serve', '.', ...flags);
  server.stderr!.pipe(process.stderr);
  while (!(await fetch(`http://${direct}/readyz`).then((r) => r.ok, () => false))) {
    if (server.exitCode !== null) throw new Error('the server has ended');
    await sleep(100);
  }
}

/** Resolves once the bots play in a match that has two more seats. */
async function startBots(): Promise<void> {
  const { stderr } = overtime('bots', '--target', `http://${direct}`, '--admin', `http://${admin}`, '--game', game,
    '--players', bots!, '--open', '2', '--duration', '3m');
  let said = '';
  for await (const text of stderr!.iterator({ destroyOnReturn: false })) {
    if (/^counting/m.test((said += text))) return void stderr!.resume();
  }
  throw new Error(`the bots have ended:\n${said}`);
}

async function play(predicts: boolean): Promise<number> {
  const script = fileURLToPath(new URL('player.js', import.meta.url));
  const args = [script, resolve(bundle), `http://127.0.0.1:${delayedPort}`, predicts, WARMUP_MS, WINDOW_MS].map(String);
  const running = promisify(execFile)(process.execPath, args);
  children.push(running.child);
  const { stdout, stderr } = await running;
  if (stderr !== '') throw new Error(stderr); // such as a prediction that was skipped
  return Number(stdout);
}

const network = new Network();
network.delayMs = ROUND_TRIP_MS / 2;
await network.link(delayedPort, port);
await serve();
await startBots();
const [without, predicting] = await Promise.all([play(false), play(true)]);
process.stdout.write(`${JSON.stringify({ without, predicting, ratio: predicting / without })}\n`, () => process.exit());
