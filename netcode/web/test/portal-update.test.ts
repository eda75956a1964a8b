// The first script of a zip file's pages, as it is bundled, in a browser that keeps showing an old page.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { repo } from './repo.js';

const script = readFileSync(repo('cmd/overtime/internal/portal/update.js'), 'utf8');
const HOME = 'https://host.example/game/play';

interface Visit {
  readonly type: 'navigate' | 'reload';
  readonly href: string;
}

/** Runs the old page once, while the host has a new one. It returns where the page goes, if anywhere. */
async function visit({ type, href }: Visit, storage: Map<string, string> | undefined, routes: boolean) {
  let next: Visit | undefined;
  const location = {
    href,
    reload: () => (next = { type: 'reload', href: location.href }),
    replace: (to: URL) => (next = { type: 'navigate', href: to.href }),
  };
  runInNewContext(script, {
    URL, location, files: {}, origin: new URL(HOME).origin,
    document: { currentScript: { src: new URL('overtime-update.js?v=old', HOME).href } },
    performance: { getEntriesByType: () => [{ type }] },
    sessionStorage: storage && { getItem: storage.get.bind(storage), setItem: storage.set.bind(storage) },
    fetch: async () => ({ text: async () => '' }),
    DOMParser: class {
      parseFromString = () => ({ querySelector: () => ({ getAttribute: () => 'new' }) });
    },
  });
  if (routes) location.href = HOME;
  await setImmediate();
  return next;
}

for (const blocked of [false, true]) {
  for (const routes of [false, true]) {
    const how = `storage is ${blocked ? 'blocked' : 'open'}, and the game ${routes ? 'drops' : 'keeps'} the query`;
    test(`a page that stays old is loaded again only twice: ${how}`, async () => {
      const storage = blocked ? undefined : new Map<string, string>();
      const visits: Visit[] = [];
      let next = await visit({ type: 'navigate', href: HOME }, storage, routes);
      while (next && visits.length < 10) {
        visits.push(next);
        next = await visit(next, storage, routes);
      }
      assert.deepEqual(visits, [
        { type: 'reload', href: HOME }, { type: 'navigate', href: `${HOME}?overtime-version=new` },
      ]);
    });
  }
}
