// Installs the packages of make npm outside the checkout, without Go and without install scripts, and plays.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type * as overtime from '../src/index.js';
import { repo } from '../test/repo.js';
import { serveTarballs, withoutGo } from './registry.js';
import { freePort, until } from './rig.js';
import { openTab } from './tab.js';

const tool = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const PROGRAM = `@overtime-server/${process.platform}-${process.arch}`;

const home = mkdtempSync(path.join(tmpdir(), 'overtime-npm-'));
const registry = await serveTarballs(repo('bin/npm'));
const env = {
  ...withoutGo(path.join(home, 'bin'), registry),
  // The same version may have had other contents in an earlier run.
  npm_config_cache: path.join(home, 'cache'),
  XDG_CACHE_HOME: path.join(home, 'pnpm'),
  XDG_DATA_HOME: path.join(home, 'pnpm'),
};
symlinkSync(repo('.ci/node_modules/.bin/pnpm'), path.join(home, 'bin/pnpm'));
after(() => {
  registry.close();
  rmSync(home, { recursive: true, force: true, maxRetries: 5 });
});

/** Returns the output of a shell command. It rejects with the exit code and all output. */
const run = (cwd: string, line: string): Promise<string> =>
  promisify(execFile)('sh', ['-c', line], { cwd, env }).then(
    ({ stdout }) => stdout,
    (error: { code: number; stdout: string; stderr: string }) =>
      assert.fail(`${line}: exit code ${error.code}\n${error.stdout}${error.stderr}`),
  );

interface Game {
  state: { players: { number: number; x: number }[] };
  commands: object;
  messages: object;
  input: { x: number; y: number };
  result: unknown;
}

/** Runs a server, and moves a predicted player there. Returns the exit code after SIGTERM to that one process. */
async function play(t: TestContext, cwd: string, line: string): Promise<unknown> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const addresses = { OVERTIME_LISTEN: new URL(url).host, OVERTIME_ADMIN: `127.0.0.1:${await freePort()}` };
  const server = spawn('sh', ['-c', `exec ${line}`], { cwd, env: { ...env, ...addresses }, detached: true });
  let log = '';
  for (const stream of [server.stdout, server.stderr]) stream.on('data', (text) => (log += String(text)));
  const closed = once(server, 'close'); // of the streams, which the program has too
  let ended = false;
  void closed.then(() => (ended = true));
  t.after(() => void (ended || process.kill(-server.pid!, 'SIGKILL')));
  const tab = await openTab();
  try {
    await until('the server', async () => (await fetch(`${url}/readyz`)).ok, 120_000);
    await tab.goto(url); // the template's own page
    await until('a predicted player who moves', () => tab.evaluate(async () => {
      const module = '/overtime.js';
      const { bind, connect, Server } = (await import(module)) as typeof overtime;
      const match = bind<Game>(connect(await new Server(location.origin).quickplay()));
      const positions = new Set<number>();
      let x = 0;
      match.input(() => ({ x, y: 0 }));
      for (let i = 0; i < 300 && !(positions.size > 5 && match.client.foresight); i++) {
        await new Promise((done) => setTimeout(done, 33));
        match.frame();
        const own = match.state?.players.find((p) => p.number === match.player);
        if (own) positions.add(own.x);
        if (own) x ||= own.x < 500 ? 1 : -1;
      }
      return positions.size > 5 && !!match.client.foresight;
    }), 120_000);
    assert.deepEqual(tab.problems, []);
  } catch (error) {
    assert.fail(`${String(error)}\n${log}`);
  } finally {
    await tab.close();
  }
  server.kill('SIGTERM');
  return (await closed)[0];
}

test('npm creates a game that passes its test and runs', async (t) => {
  const game = path.join(home, 'with-npm');
  assert.match(await run(home, 'npm create overtime with-npm'), /cd with-npm\n {2}npm install\n {2}npm run dev\n/);
  assert.ok(!existsSync(path.join(game, 'third_party')));

  await run(game, 'npm install --omit=optional');
  const refusal = await run(game, 'npx overtime version').catch(String);
  assert.match(refusal, new RegExp(`exit code 2\n.*${PROGRAM}.* is not installed`));
  await run(game, /^ +(npm install .*)$/m.exec(refusal)![1]!);

  await run(game, 'npm test');
  assert.equal(await play(t, game, 'node_modules/.bin/overtime dev'), 0);

  // The types need no option of tsc but strict, and the client keeps its imports.
  await run(game, 'npm install overtime-client');
  writeFileSync(path.join(game, 'main.ts'), "export { Server } from 'overtime-client';\n");
  for (const module of ['nodenext', 'preserve']) {
    await run(game, `npx tsc --ignoreConfig --strict --noEmit --module ${module} game.ts main.ts`);
  }
  await run(game, `node --input-type=module -e "import 'overtime-client'; import 'overtime-client/vite'"`);
});

test('pnpm creates a game that builds and runs', async (t) => {
  const game = path.join(home, 'with-pnpm');
  await run(home, 'pnpm create overtime with-pnpm');
  await run(game, 'pnpm install && pnpm run build');
  assert.equal(await play(t, game, 'node_modules/.bin/overtime serve dist'), 0);
});

test('a game from a clone has its own packages, with which the steps of its Dockerfile work', async (t) => {
  const game = path.join(home, 'from a clone', 'copied');
  await promisify(execFile)(tool, ['new', game, '--typescript']);
  await run(game, 'pnpm install && pnpm exec overtime version');
  rmSync(path.join(game, 'node_modules'), { recursive: true });

  const dockerfile = readFileSync(path.join(game, 'Dockerfile'), 'utf8');
  await run(game, /^RUN (npm .*)$/m.exec(dockerfile)![1]!);
  rmSync(path.join(game, 'node_modules', PROGRAM), { recursive: true });
  await assert.rejects(run(game, 'npx overtime version'), /make npm GAME=/);
  await promisify(execFile)('make', ['npm', `GAME=${game}`, 'VERSION=v9.9.9'], { cwd: repo('.') });
  assert.match(await run(game, 'npm install ./third_party/overtime*.tgz && npx overtime version'), / v9\.9\.9 /);
  rmSync(path.join(game, 'node_modules'), { recursive: true });
  assert.equal(await play(t, path.join(game, 'dist'), './overtime serve .'), 0);
});
