// The Vite plugin has the server's rule for private files. browser/vite.test.ts runs it in Vite itself.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import overtime from '../src/vite.js';
import { repo } from './repo.js';

interface Hooks {
  configResolved(config: object): void;
  config(config: object, env: { command: string }): Promise<{ server: { proxy: Record<string, { target: string }> } }>;
  transform: { handler(code: string, id: string): void };
  load: { handler(id: string, options?: { ssr: boolean }): void };
}

type Names = Record<'public' | 'private' | 'publicInAPage', string[]>;
const names = JSON.parse(readFileSync(repo('game/private/testdata/names.json'), 'utf8')) as Names;

/** Makes a game in TypeScript with its web client in web, and returns its folder and its plugin. */
function project(t: TestContext, files: string[], links: Record<string, string> = {}) {
  const dir = realpathSync(mkdtempSync(path.join(tmpdir(), '.overtime-'))); // its own name does not count
  t.after(() => rmSync(dir, { recursive: true }));
  for (const name of [...files, 'node_modules/overtime/bin/overtime.mjs']) {
    mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    writeFileSync(path.join(dir, name), '');
  }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, path.join(dir, name));
  const plugin = overtime({ program: dir }) as unknown as Hooks;
  const root = path.join(dir, 'web');
  plugin.configResolved({ command: 'serve', root, publicDir: path.join(root, 'public'), build: { outDir: '../page' } });
  return { dir, plugin };
}

/** Is like project, but returns whether Vite may load a file of the game. */
function game(t: TestContext, files: string[], links: Record<string, string> = {}) {
  const { dir, plugin } = project(t, files, links);
  return (name: string, ssr = false): boolean => {
    try {
      plugin.load.handler(path.join(dir, name), { ssr });
      return true;
    } catch (thrown) {
      assert.match(String(thrown), /is private/);
      return false;
    }
  };
}

test('the names of package private', (t) => {
  for (const [kind, list] of Object.entries(names)) {
    const loads = game(t, list.flatMap((name) => [name, `page/${name}`, `node_modules/kit/${name}`]));
    for (const name of list) {
      assert.equal(loads(name), kind === 'public', name);
      assert.equal(loads(`${name}?raw`), kind === 'public', name);
      assert.equal(loads(`page/${name}`), kind !== 'private', name);
      assert.ok(loads(`node_modules/kit/${name}`) && loads(name, true), name);
    }
  }
});

test('a web client may have its own server.ts and generated code, but no secrets', (t) => {
  const own = ['web/src/server.ts', 'web/.svelte-kit/generated/root.js'];
  const secret = ['web/src/words.server.ts', 'web/.env', 'web/.keys/a.json', 'words.ts', 'lib/a.ts', 'b.server.ts'];
  const links = { 'words.server.ts': 'words.ts', server: 'lib', 'web/b.ts': '../b.server.ts' };
  const loads = game(t, [...own, ...secret], links);
  assert.deepEqual([...own, ...secret, 'web/b.ts'].filter((name) => loads(name)), own);
});

test('a style sheet includes no private one, also through another', (t) => {
  const { dir, plugin } = project(t, ['web/a.server.css', 'web/parts/b.css', 'web/c.css']);
  writeFileSync(path.join(dir, 'web/parts/b.css'), '@import "../c.css"; @import "../a.server.css";');
  writeFileSync(path.join(dir, 'web/c.css'), '@import "c.css";');
  const transform = (css: string, id = 'main.css') => plugin.transform.handler(css, path.join(dir, 'web', id));
  for (const name of ['"./a.server.css"', 'url(a.server.css) screen', "url( '/a.server.css' )", "'./parts/b'"]) {
    assert.throws(() => transform(`@import ${name};`), /a\.server\.css is private/, name);
  }
  assert.throws(() => transform('@use "@/a.server";', 'App.vue?vue&type=style&lang.scss'), /is private/);
  transform('/* @import "a.server.css"; */ @import "c.css"; @import url(https://example.com/.fonts/a.css);');
  transform('// @import "a.server.css"', 'main.ts');
});

test('requests go to the address of --listen', async (t) => {
  const { dir } = project(t, []);
  const target = async (...args: string[]) => {
    const { server } = await (overtime({ program: dir, args }) as unknown as Hooks).config({}, { command: 'serve' });
    return server.proxy['^/']!.target;
  };
  assert.equal(await target('--listen', ':9000'), 'http://127.0.0.1:9000');
  assert.equal(await target('--listen', ':1', '-listen=[::1]:9000', '--', '--listen', ':2'), 'http://[::1]:9000');
  await assert.rejects(target('--listen', 'localhost:0'), /a port above 0/);
});
