// node cases.mjs DIR: writes traces for probe.wasm and edges.wasm, with Node's answers.
import { readFileSync } from 'node:fs';
import { start, writeTrace } from './trace.mjs';

const dir = process.argv[2];
const BOUNDS = 'out of bounds';
const BUFFER = 4096; // the address of a request to the probe
const SIZE = 4 << 16; // of its memory

function record(name, cases) {
  const module = new WebAssembly.Module(readFileSync(`${dir}/${name}.wasm`));
  const calls = [...cases(WebAssembly.Module.exports(module).map((e) => e.name))];
  let exchange;
  for (const call of calls) {
    if (call.failure) exchange = undefined;
    else call.answer ??= (exchange ??= start(module))(call.request).slice();
  }
  writeTrace(`${dir}/${name}.trace`, calls);
}

const words = (array) => [...new Int32Array(array.buffer)];
const floats = [0, 0.1, 0.5, 1, 1.5, 2.5, 1e-40, 5e-324, 2 ** 23 - 0.5, 2 ** 31, 2 ** 32, 2 ** 52 - 0.5, 2 ** 63,
  1.5e19, 2 ** 64, 1e300, Infinity].flatMap((f) => [f, -f]).concat(NaN);
const integers = [0n, 1n, 2n, 31n, 32n, 63n, 64n, 128n, 0x8000n, 0x7fffffffn, 1n << 31n, 0xffffffffn, (1n << 53n) + 1n,
  (1n << 60n) + (1n << 36n) + 1n, 1n << 63n, (1n << 63n) + 1025n, (1n << 63n) + (1n << 39n) + 1n, 0x9e3779b97f4a7c15n,
].flatMap((n) => [n, -n]);
const operands = {
  i32: integers.map((n) => [Number(BigInt.asIntN(32, n)), 0]),
  i64: integers.map((n) => words(BigInt64Array.of(n))),
  f32: floats.map((f) => words(Float32Array.of(f, 0))),
  f64: floats.map((f) => words(Float64Array.of(f))),
};

record('probe', function* (names) {
  const request = (name, groups) =>
    [names.indexOf(name), 0, 0, 0, ...groups.flatMap((g) => [...g, 0, 0, 0].slice(0, 4))];
  const works = (name, ...groups) => ({ request: request(name, groups) });
  const fails = (failure, name, ...group) => ({ request: request(name, [[...group, 0]]), failure });

  yield works('order', [5]);
  for (const name of names.filter((n) => n.includes('.'))) {
    if (/load|store/.test(name)) {
      yield works(name, [BUFFER + 21, 0x81828384, 0x85868788, 0x898a8b8c], [SIZE - 8, 0, 1, 2]);
      for (const address of [SIZE, 2 ** 31, -1]) yield fails(BOUNDS, name, address);
      continue;
    }
    const type = name.match(/[if](32|64)/g).at(-1);
    let pairs = operands[type].flatMap((a) => operands[type].map((b) => [...a, ...b]));
    if (/div_|rem_/.test(name)) {
      const overflow = type === 'i32' ? [1 << 31, 0, -1, 0] : [0, 1 << 31, -1, -1];
      pairs = pairs.filter((p) => (p[2] || p[3]) && String(p) !== String(overflow));
      yield fails('division', name, 1);
      yield name.includes('div_s') ? fails('division', name, ...overflow) : works(name, overflow);
    }
    yield works(name, ...pairs);
  }

  const scratch = 2 * BUFFER;
  const data = Array.from({ length: 16 }, (_, i) => [scratch + 8 * i, 0, 0x01020304 * (i + 1), 0x0a0b0c0d * (i + 3)]);
  for (const name of ['copy', 'fill', 'copy_struct', 'clear_struct']) {
    for (const distance of [-50, -9, -8, -1, 0, 1, 8, 9, 50]) {
      yield works('i64.store', ...data);
      yield works(name, [scratch + 50, scratch + 50 + distance, 45]);
      yield works('i64.load', ...data);
    }
    yield fails(BOUNDS, name, -8, 0, 16);
  }
  for (const name of ['copy', 'fill']) {
    yield works(name, [SIZE, SIZE, 0], [SIZE - 9, 0, 9]);
    for (const group of [[SIZE - 8, 0, 9], [8, 0, -4], [SIZE + 1, 0, 0]]) yield fails(BOUNDS, name, ...group);
  }
  yield works('far', [8]);
  yield works('grow', [0], [1], [100], [65536], [-1]);
  for (const call of [
    ['copy', 0, SIZE << 8, 1], ['copy', 0, SIZE - 8, 9], ['copy_struct', 0, SIZE], ['far', SIZE - 8], ['far', -8],
    ['wrap'], ['constant'], ['stack_pointer', -8], ['walk'], ['one_path', SIZE], ['answer', SIZE - 4, 2],
    ['answer', 8, -1], ['answer', 8, 2 ** 30], ['clock', SIZE], ['random', SIZE - 1, 2], ['random', 8, -1],
    ['args', 0, -1], ['poll', -1, 0], ['poll', 0, -1],
    ['print_and_exit', SIZE - 1, 2], ['print_and_exit', 0, 0, -1],
  ]) yield fails(BOUNDS, ...call);

  // Here a translation differs from WebAssembly: it has a margin after its memory, and less of that memory.
  yield { ...works('margin', [SIZE - 1]), answer: request('margin', [[SIZE - 1]]) };
  yield { ...works('grow', [4093]), answer: request('grow', [[-1, 4]]) };

  yield fails('nested too deeply', 'recurse');
  yield fails('nested too deeply', 'recurse_indirectly');
  yield fails('unreachable', 'unreachable');
  yield fails('exited\nlast', 'print_and_exit', BUFFER + 28, 4, 0, Buffer.from('last').readInt32LE());
  yield works('fill', [scratch, 'x'.charCodeAt(0), 9000]);
  yield fails('exited\nxxx', 'print_and_exit', scratch, 9000);
  for (const name of ['_initialize', 'memory', 'no such function']) yield fails('indirect call', name);
  yield { request: [], failure: 'no room' };
  yield { request: new Int32Array(SIZE / 4), failure: BOUNDS };
});

record('edges', function* () {
  for (let n = 0; n < 48; n++) yield* [[0, n], [1, 20 * n], [2, n]].map((request) => ({ request }));
  yield { request: [0, -1], failure: 'index out of range' };
  yield { request: [1, 1e6], failure: 'nested too deeply' };
  yield { request: [3, 2 ** 30], failure: BOUNDS };
  yield { request: [4, 300], failure: 'out of memory' };
});
