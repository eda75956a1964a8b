// A trace has three lists for each call of a module: the request, the answer, and the characters of a part of the
// failure that is expected, if any. A list is its length and its 32-bit words. A new instance follows each failure.
import { readFileSync, writeFileSync } from 'node:fs';

export function writeTrace(file, calls) {
  const lists = calls.flatMap(({ request, answer = [], failure = '' }) => [request, answer, Buffer.from(failure)]);
  writeFileSync(file, Buffer.concat(lists.map((list) => Buffer.from(Int32Array.from([list.length, ...list]).buffer))));
}

export function readRequests(file) {
  const [words, lists] = [new Int32Array(new Uint8Array(readFileSync(file)).buffer), []];
  for (let at = 0; at < words.length; at += 1 + words[at]) lists.push(words.subarray(at + 1, at + 1 + words[at]));
  return lists.filter((_, i) => i % 3 === 0);
}

/** Starts an instance, and returns its function from a request to the answer. */
export function start(module) {
  let [now, view] = [0, new Uint32Array()];
  const memory = () => (view.length > 0 ? view : (view = new Uint32Array(x.memory.buffer)));
  const system = Object.fromEntries(WebAssembly.Module.imports(module).map(
    ({ name }) => [name, /^(fd|path)_/.test(name) ? () => 8 : () => 0]));
  system.clock_time_get = (_clock, _precision, at) => {
    memory()[at >>> 2] = now += 1000;
    view[(at >>> 2) + 1] = now / 2 ** 32;
    return 0;
  };
  const x = new WebAssembly.Instance(module, { wasi_snapshot_preview1: system }).exports;
  x._initialize();
  return (request) => {
    const to = x.room(request.length);
    memory().set(request, to >>> 2);
    const [n, at] = [x.exchange(), x.result()];
    return new Int32Array(x.memory.buffer, at, n);
  };
}
