// node record.mjs URL DIR GAME [MATCH]: plays with the web client at a round trip of 100 ms,
// and writes GAME.wasm and GAME.trace.
import { writeFileSync } from 'node:fs';
import { writeTrace } from './trace.mjs';

const CALLS = 1000;
const [url, dir, game, matchName] = process.argv.slice(2);
const calls = [];

await fetch(url); // Node's own HTTP parser is WebAssembly too
const { instantiate, compile } = WebAssembly;
WebAssembly.compileStreaming = undefined;
WebAssembly.compile = (bytes) => {
  writeFileSync(`${dir}/${game}.wasm`, new Uint8Array(bytes));
  return compile(bytes);
};
WebAssembly.instantiate = async (...args) => {
  const x = (await instantiate(...args)).exports;
  const words = (at, n) => new Int32Array(x.memory.buffer, at, n).slice();
  let room;
  const exchange = () => {
    const [request, n] = [words(...room), x.exchange()];
    calls.push({ request, answer: words(x.result(), n) });
    return n;
  };
  return { exports: { ...x, exchange, room: (n) => (room = [x.room(n), n])[0] } };
};
const { send } = WebSocket.prototype;
WebSocket.prototype.send = function (data) {
  setTimeout(send.bind(this, structuredClone(data)), 100);
};

const { connect, Server } = await import('../../../../../../netcode/web/dist/overtime.js');
const client = connect(await new Server(url).enter({ game, matchName }));
const axis = (ms) => Math.round(32767 * Math.sin(Date.now() / ms));
client.controls(() => ({ buttons: (Date.now() >> 8) & 1, axes: [axis(400), axis(300), axis(500), 0] }));
while (calls.length < CALLS) {
  await new Promise((resolve) => setTimeout(resolve, 16));
  if (client.welcome) client.rows(client.welcome.kinds[0].name);
}
if (new Set(calls.map((call) => String(call.answer))).size < 30) throw new Error(`nothing is predicted in ${game}`);
writeTrace(`${dir}/${game}.trace`, calls);
process.exit();
