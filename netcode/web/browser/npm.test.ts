// Installs the packages of make npm outside the checkout, without Go and with each package manager, and plays.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import type * as overtime from '../src/index.js';
import { repo } from '../test/repo.js';
import { serveTarballs, withoutGo } from './registry.js';
import { freePort, until } from './rig.js';
import { openTab } from './tab.js';
import { unzip } from './unzip.js';

const tool = process.env['OVERTIME_BIN'] ?? repo('bin/overtime');
const PROGRAM = `@overtime-server/${process.platform}-${process.arch}`;

const home = mkdtempSync(path.join(tmpdir(), 'overtime-npm-'));
const games = path.join(home, 'Zoë Иванова', 'my games');
mkdirSync(games, { recursive: true });
const registry = await serveTarballs(repo('bin/npm'));
const env = {
  ...withoutGo(path.join(home, 'bin'), registry),
  // The same version may have had other contents in an earlier run.
  npm_config_cache: path.join(home, 'cache'),
  XDG_CACHE_HOME: path.join(home, 'caches'),
  XDG_DATA_HOME: path.join(home, 'data'),
  YARN_GLOBAL_FOLDER: path.join(home, 'yarn'),
  BUN_INSTALL_CACHE_DIR: path.join(home, 'bun'),
};
const tools = repo('.ci/managers/node_modules');
const native = (scope: string): string => path.join(scope, readdirSync(path.join(tools, scope))[0]!); // this platform's
for (const program of ['.bin/yarn', `${native('@pnpm')}/pnpm`, `${native('@oven')}/bin/bun`]) {
  symlinkSync(path.join(tools, program), path.join(home, 'bin', path.basename(program)));
}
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

function write(dir: string, files: Record<string, string | object>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    writeFileSync(path.join(dir, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
}

function edit(file: string, from: string, to: string): void {
  const text = readFileSync(file, 'utf8');
  assert.ok(text.includes(from), `${file} has no ${from}`);
  writeFileSync(file, text.replace(from, to));
}

/** Runs a server for a visit. Returns the exit code after SIGTERM to that one process. */
async function serve(t: TestContext, cwd: string, line: string, visit: (url: string) => Promise<void>) {
  const url = `http://127.0.0.1:${await freePort()}`;
  const addresses = { OVERTIME_LISTEN: new URL(url).host, OVERTIME_ADMIN: `127.0.0.1:${await freePort()}` };
  const server = spawn('sh', ['-c', `exec ${line}`], { cwd, env: { ...env, ...addresses }, detached: true });
  let log = '';
  for (const stream of [server.stdout, server.stderr]) stream.on('data', (text) => (log += String(text)));
  const closed = once(server, 'close'); // of the streams, which the program has too
  let ended = false;
  void closed.then(() => (ended = true));
  t.after(() => void (ended || process.kill(-server.pid!, 'SIGKILL')));
  try {
    await until('the server', async () => (await fetch(`${url}/readyz`)).ok, 120_000);
    await visit(url);
  } catch (error) {
    assert.fail(`${String(error)}\n${log}`);
  }
  server.kill('SIGTERM');
  return (await closed)[0] as unknown;
}

async function download(url: string): Promise<void> {
  assert.match(await (await fetch(url)).text(), /<script/);
}

/** Moves a predicted player. */
async function play(url: string): Promise<void> {
  const tab = await openTab();
  try {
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
  } finally {
    await tab.close();
  }
}

const strictest = {
  erasableSyntaxOnly: true, noUnusedLocals: true, noUnusedParameters: true, noImplicitOverride: true,
  noPropertyAccessFromIndexSignature: true, exactOptionalPropertyTypes: true,
};
/** The options of usual projects, besides those of tsc --init. */
const configurations = {
  vite: { module: 'esnext', moduleResolution: 'bundler', lib: ['es2023', 'dom'], verbatimModuleSyntax: true },
  node: { module: 'nodenext', lib: ['es2023'], types: ['node'], declaration: true, ...strictest },
  bare: { module: 'preserve', lib: ['es2023'] },
  loose: { module: 'node16', lib: ['es2023', 'webworker'], strict: false },
};

test('npm creates a game that passes its test and runs', async (t) => {
  const game = path.join(games, 'with-npm');
  const created = await run(games, 'npm create overtime with-npm -- --local');
  assert.match(created, /cd with-npm\n {2}npm install\n {2}npm run dev\n/);
  assert.ok(!existsSync(path.join(game, 'third_party')));

  await run(game, 'npm install --omit=optional');
  const refusal = await run(game, 'npx overtime version').catch(String);
  assert.match(refusal, new RegExp(`exit code 2\n.*${PROGRAM}.* is not installed`));
  await run(game, /^ +(npm install .*)$/m.exec(refusal)![1]!);

  assert.ok(existsSync(path.join(game, 'node_modules/overtime/docs/README.md')));
  await run(game, 'npm test');
  assert.equal(await serve(t, game, 'node_modules/.bin/overtime dev', play), 0);

  await t.test('it is packed to play without a server', async () => {
    await run(game, 'npx overtime zip');
    const files = unzip(readFileSync(path.join(game, 'web.zip')));
    const shipped = (name: string) => readFileSync(path.join(game, 'node_modules/overtime', name));
    const local = (type: string) => [...files].find(([name]) => name.match(`^overtime-local/game-\\w+\\.${type}$`))?.[1];
    assert.ok(local('js'));
    assert.ok(local('wasm')?.equals(shipped('overtime-local.wasm')));
    assert.ok(files.get('overtime-local/worker.js')?.includes(shipped('overtime-local-exec.js')));
    for (const name of ['index.html', 'overtime.js', 'overtime-local.js']) {
      assert.ok(files.has(name), name);
    }
  });

  await t.test('the packages pass under any usual tsconfig.json, and their types hold', async () => {
    await run(game, 'npm install overtime-client');
    await run(game, `node --input-type=module -e "import 'overtime-client'; import 'overtime-client/vite'"`);
    write(game, {
      'local-game.ts': "export { default } from './game.js';", // only the template's own options allow .ts there
      'main.ts': `import { simulate } from 'overtime/test';
        import { Server } from 'overtime-client';
        import plugin from 'overtime-client/vite';
        import game from './game.js';
        export const all = [new Server('').quickplay(), plugin(), simulate(game).state.coins[0]?.x];
        // @ts-expect-error
        simulate(game).state.cions;
        // @ts-expect-error
        new Server('').quickpaly();`,
    });
    const check = 'node_modules/.bin/tsc --noEmit --skipLibCheck false';
    const original = readFileSync(path.join(game, 'tsconfig.json'), 'utf8');
    rmSync(path.join(game, 'tsconfig.json'));
    await run(game, `node_modules/.bin/tsc --init && ${check}`);
    for (const [name, compilerOptions] of Object.entries(configurations)) {
      write(game, { [`${name}.json`]: { compilerOptions } });
      await run(game, `${check} -p ${name}.json`);
    }
    write(game, { 'tsconfig.json': original });
  });

  await t.test('a type error stops the build', async () => {
    edit(path.join(game, 'game.ts'), 'p.points >= goal', 'p.point >= goal');
    await assert.rejects(run(game, 'npm run build'), /game\.ts.*'point'/);
    assert.ok(!existsSync(path.join(game, 'dist')));
  });
});

// party has the most packages.
for (const manager of ['pnpm', 'yarn', 'bun']) {
  const template = 'party';
  test(`${manager} creates ${template}, which builds and runs`, async (t) => {
    const game = path.join(games, `with-${manager}`);
    const advice = await run(games, `${manager} create overtime with-${manager} --template ${template}`);
    assert.ok(advice.includes(`${manager} install`), advice);
    if (template === 'party') {
      const rule = "import { minPlayers } from '../../logic/lobby.ts';\ndocument.title += minPlayers;\n";
      appendFileSync(path.join(game, 'web/src/main.tsx'), rule);
    }
    await run(game, `${manager} install && ${manager} run build`);
    assert.equal(await serve(t, game, 'node_modules/.bin/overtime serve dist', download), 0);
  });
}

const workspaces = {
  npm: { version: '*', files: {} },
  pnpm: {
    version: 'workspace:*',
    files: { 'pnpm-workspace.yaml': 'packages: [packages/*]\nallowBuilds: { esbuild: false }\n' },
  },
  yarn: { version: 'workspace:*', files: { '.yarnrc.yml': 'nodeLinker: node-modules\n' } },
  bun: { version: 'workspace:*', files: {} },
};
for (const [manager, { version, files }] of Object.entries(workspaces)) {
  test(`in a workspace of ${manager}, a game that imports another package tests, builds and runs`, async (t) => {
    const root = path.join(games, `workspace of ${manager}`);
    const game = path.join(root, 'packages/game');
    write(root, {
      ...files,
      'package.json': { name: 'root', private: true, ...(manager !== 'pnpm' && { workspaces: ['packages/*'] }) },
      'packages/shared/package.json': { name: 'shared', version: '1.0.0', type: 'module', exports: './index.ts' },
      'packages/shared/index.ts': 'export const goal: number = 20;',
    });
    await run(games, `npm create overtime "${game}"`);
    edit(path.join(game, 'package.json'), '"overtime":', `"shared": "${version}", "overtime":`);
    edit(path.join(game, 'game.ts'), 'const goal = 20;', "import { goal } from 'shared';");
    write(game, {
      'game.test.ts': `import assert from 'node:assert/strict';
        import { simulate } from 'overtime/test';
        import { goal } from 'shared';
        import game from './game.ts';
        assert.ok(simulate(game).state.players.length < goal);`,
    });
    await run(root, `${manager} install`);
    const flags = `${manager === 'npm' ? '-- ' : ''}--runs 1 --ticks 100`;
    assert.match(await run(game, `${manager} run test ${flags}`), /ok +game\.test\.ts/);
    await run(game, `${manager} run build`);
    rmSync(path.join(root, 'node_modules'), { recursive: true });
    assert.equal(await serve(t, game, 'dist/overtime serve dist', download), 0);
  });
}

test('a game from a clone has its own packages, with which the steps of its Dockerfile work', async (t) => {
  const game = path.join(home, 'from a clone', 'copied');
  await promisify(execFile)(tool, ['new', game, '--typescript']);
  await run(game, 'pnpm install && pnpm exec overtime version');
  rmSync(path.join(game, 'node_modules'), { recursive: true });

  const dockerfile = readFileSync(path.join(game, 'Dockerfile'), 'utf8');
  await run(game, /^RUN (npm .*)$/m.exec(dockerfile)![1]!);
  write(game, { 'local-game.ts': "export { default } from './game.ts';" });
  await assert.rejects(run(game, 'npx overtime zip'), /overtime-local\.wasm is missing[^]*make npm GAME=/);
  rmSync(path.join(game, 'node_modules', PROGRAM), { recursive: true });
  await assert.rejects(run(game, 'npx overtime version'), /make npm GAME=/);
  await promisify(execFile)('make', ['npm', `GAME=${game}`, 'VERSION=v9.9.9'], { cwd: repo('.') });
  assert.match(await run(game, 'npm install ./third_party/overtime*.tgz && npx overtime version'), / v9\.9\.9 /);
  await run(game, 'npx overtime zip');
  rmSync(path.join(game, 'node_modules'), { recursive: true });
  assert.equal(await serve(t, path.join(game, 'dist'), './overtime serve .', play), 0);
});
