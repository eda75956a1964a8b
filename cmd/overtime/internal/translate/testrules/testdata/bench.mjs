// node bench.mjs NAME RUNS: measures NAME.wasm with NAME.trace, as the other hosts' replays do.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { readRequests, start } from './trace.mjs';

const [name, runs] = process.argv.slice(2);
const [module, requests] = [new WebAssembly.Module(readFileSync(`${name}.wasm`)), readRequests(`${name}.trace`)];
const best = requests.map(() => Infinity);
for (let run = 0; run < runs; run++) {
  const exchange = start(module);
  requests.forEach((request, i) => {
    const began = performance.now();
    exchange(request);
    best[i] = Math.min(best[i], performance.now() - began);
  });
}
console.log(`${basename(name)}: ${best.length} calls in ${best.reduce((a, b) => a + b).toFixed(1)} ms`);
