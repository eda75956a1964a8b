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
  load: { handler(id: string, options?: { ssr: boolean }): void };
}

type Names = Record<'public' | 'private' | 'publicInAPage', string[]>;
const names = JSON.parse(readFileSync(repo('game/private/testdata/names.json'), 'utf8')) as Names;

/** Makes a game in TypeScript with its web client in web, and returns whether Vite may load a file of it. */
function game(t: TestContext, files: string[], links: Record<string, string> = {}) {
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
