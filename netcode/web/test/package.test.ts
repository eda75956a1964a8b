// The npm package as others get it: packed, installed in a project of their own, compiled and run there.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { repo } from './repo.js';

const tsc = repo('netcode/web/node_modules/.bin/tsc');

const program = `import { bind, connect, type GameTypes, Server, type Status } from 'overtime-client';
import { liveState } from 'overtime-client/live';
interface Game extends GameTypes { state: { heroes: { readonly [key: string]: { readonly hp: number } } } }
export async function play(): Promise<void> {
  const match = connect(await new Server('http://127.0.0.1:8080').enter({ game: 'tag' }));
  match.on('status', (s: Status) => console.log(s.text));
  const x: number | undefined = match.each('player', match.moment())[0]?.['x'];
  const live = await liveState(bind<Game>(match));
  live.onAdd(live.state.heroes, (hero, key) => live.onField(hero, 'hp', (hp) => hp.toFixed(x) + key.trim()));
}
`;

/** Also loads what the client loads later. */
const start = `import { connect, Server } from 'overtime-client';
import { liveState } from 'overtime-client/live';
const match = connect({ url: 'ws://127.0.0.1/', token: 'none', socket: () => ({ close() {} }) });
await match.predict('player', {});
match.close();
console.log(typeof Server, typeof liveState);
`;

test('installs from a packed file, and compiles and runs without anything else', (t) => {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-package-'));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd: dir, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  execFileSync('npm', ['pack', '--silent', '--pack-destination', dir], { cwd: repo('netcode/web'), stdio: 'ignore' });
  const packed = readdirSync(dir).filter((f) => f.endsWith('.tgz'));
  assert.equal(packed.length, 1);
  writeFileSync(path.join(dir, 'package.json'), '{"name": "game", "private": true}');
  run('npm', 'install', '--offline', '--no-audit', '--no-fund', `./${packed[0]}`);
  assert.deepEqual(readdirSync(path.join(dir, 'node_modules')).filter((f) => !f.startsWith('.')), ['overtime-client']);
  writeFileSync(path.join(dir, 'game.mts'), program);
  writeFileSync(path.join(dir, 'game.ts'), program);
  const strict = ['--noEmit', '--strict', '--target', 'es2022', '--lib', 'es2022,dom', '--types', ''];
  run(tsc, ...strict, '--module', 'nodenext', 'game.mts');
  run(tsc, ...strict, '--module', 'esnext', '--moduleResolution', 'bundler', 'game.ts');
  writeFileSync(path.join(dir, 'run.mjs'), start);
  assert.equal(run('node', 'run.mjs').trim(), 'function function');
});
