// The prediction module of testdata/toy, which Go builds when a test imports this file. npm test runs it first,
// so that parallel tests find Go's runtime in the build cache instead of each compiling it.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { instantiate } from '../src/client/module.js';
import { setupRequest } from '../src/client/playing.js';
import { Prediction } from '../src/client/prediction.js';
import type { Loading } from '../src/client/rules.js';
import { repo } from './repo.js';
import type { Rig } from './rig.js';

export const MADE = 2 ** 31;

function build(): Buffer<ArrayBuffer> {
  const dir = mkdtempSync(path.join(tmpdir(), 'overtime-toy-'));
  const out = path.join(dir, 'toy.wasm');
  try {
    execFileSync('go', ['build', '-buildmode=c-shared', '-buildvcs=false', '-trimpath', '-ldflags=-s -w', '-o', out], {
      cwd: repo('netcode/web/test/testdata/toy'),
      env: { ...process.env, GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' },
    });
    return readFileSync(out);
  } finally {
    rmSync(dir, { recursive: true });
  }
}

export const toy = build();
const compiled = new WebAssembly.Module(toy);

/** Gives a client a new instance of the module, as loading it would. */
export async function predict(r: Rig): Promise<void> {
  const c = r.client as unknown as Loading;
  const setup = setupRequest(c.welcome!, new Uint8Array(), new Uint8Array());
  const x = await instantiate(compiled);
  c.all.foresight = c.all.prediction = new Prediction(x, c, c.welcome!, () => setup, c.all.prediction);
}
