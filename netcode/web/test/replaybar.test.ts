// What openReplay takes from the address of a page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openReplay } from '../src/client/replaybar.js';
import type { Server } from '../src/client/server.js';

const TOKEN = 'o1p.cGF5bG9hZA.c2ln-_';

for (const [value, opens] of [[TOKEN, true], ['m4k2x7', false], ['', false], ['a.b.c', false]] as const) {
  test(`#watch=${value} is ${opens ? 'a spectator token' : 'left to the page'}`, (t) => {
    const done: string[] = [];
    Object.assign(globalThis, {
      location: { hash: `#watch=${value}`, reload: () => done.push('reload') },
      addEventListener: (_: string, hashChanged: () => void) => hashChanged(),
    });
    t.after(() => ['location', 'addEventListener'].forEach((name) => Reflect.deleteProperty(globalThis, name)));
    const server = { spectate: (token: string) => done.push(token) } as unknown as Server;
    assert.equal(openReplay(server) !== undefined, opens);
    assert.deepEqual(done, opens ? ['reload', TOKEN] : []);
  });
}
