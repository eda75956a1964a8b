// Measures the shooter template with nine running bots, at a round trip of 100 ms: how often a Godot client with
// perfect aim hits the head, and how often its own movement is corrected. "npm run aim -- SECONDS ROUNDS" runs it.

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { follow, importGodot, run, tool } from './engines.js';
import { Network } from './network.js';
import { freePort, until } from './rig.js';
import { createShooter, Shooter } from './shooter.js';

const [seconds = 60, rounds = 3] = process.argv.slice(2).map(Number);
const game = createShooter();

function edit(name: string, from: RegExp, to: string): void {
  const text = readFileSync(path.join(game, name), 'utf8');
  if (!from.test(text)) throw new Error(`${name} lacks ${from}`);
  writeFileSync(path.join(game, name), text.replace(from, to));
}

edit('combat.go', /s\.Health-amount/, 's.Health'); // no target is dead when the shot arrives
edit('bot.go', /self\.fight\(me, enemy\)/, 'self.patrol(me)');
edit('game.go', /best\.Position\.Up\(0\.1\)/, 'Vec{Y: 0.1, Z: 6.5}'); // in the open
run(game, tool, 'client', 'godot', 'godot');
run(game, tool, 'build', '--out', 'server');
const command = importGodot(path.join(game, 'godot'), 'shooter.gd');

async function measure(fps: number, roles: string[]): Promise<void> {
  const [inside, outside] = [await freePort(), await freePort()];
  const network = Object.assign(new Network(), { delayMs: 50 });
  await network.link(outside, inside);
  const flags = ['--listen', `127.0.0.1:${inside}`, '--admin', '127.0.0.1:0', '--data', '', '--durable=false', '--bots', '9'];
  const server = follow([path.join(game, 'server'), ...flags], () => {});
  let player: Shooter | undefined;
  try {
    await until('the server', async () => (await fetch(`http://127.0.0.1:${inside}/readyz`)).ok);
    player = new Shooter([...command, `http://127.0.0.1:${outside}`, 'play_now', `${fps}`, ...roles]);
    await until('prediction', () => player!.report!.lead > 0);
    await sleep(5000);
    const from = player.report!;
    await sleep(seconds * 1000);
    const to = player.report!;
    console.log(`${to.fps} fps, ${roles.join(' and ')}, ${to.bots} bots: ${to.heads - from.heads} heads of ` +
      `${to.shots - from.shots} shots, ${to.corrections - from.corrections} corrections, lead ${to.lead.toFixed(1)}`);
  } finally {
    player?.child.kill('SIGKILL');
    server.kill('SIGKILL');
    network.close();
  }
}

try {
  for (let round = 0; round < rounds; round++) {
    for (const fps of [30, 144]) for (const roles of [['shoots'], ['runs', 'shoots']]) await measure(fps, roles);
  }
} finally {
  rmSync(path.dirname(game), { recursive: true, force: true });
}
