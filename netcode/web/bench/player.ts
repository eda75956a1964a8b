// One player of prediction.ts, in a process of its own: node player.js BUNDLE SERVER PREDICTS WARMUP_MS WINDOW_MS.
// It walks in circles, fires half of the time, and draws 60 frames a second. It prints its CPU time in µs per second.
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { WebSocket } from 'ws';
import type * as overtime from '../src/index.js';

const FRAME_MS = 1000 / 60;

const [bundle, server, predicts, warmup, window] = process.argv.slice(2);
const { bind, connect, quickplay } = (await import(pathToFileURL(bundle!).href)) as typeof overtime;

const rules = predicts === 'true';
// A browser does not spend the page's time on compression.
const socket = (url: string, protocol: string) =>
  new WebSocket(url, protocol, { perMessageDeflate: false }) as overtime.SocketLike;
const client = connect({ ...(await quickplay(server!)), rules, socket, log: false });
const match = bind(client);
const began = performance.now();
match.input(() => { // a game ignores the fields that it lacks
  const seconds = (performance.now() - began) / 1000;
  return { x: Math.cos(seconds), y: Math.sin(seconds), aim: seconds % Math.PI, fire: seconds % 2 < 1 };
});

/** Like a browser, it leaves out the frames for which it is too late. */
async function draw(ms: number): Promise<void> {
  let due = performance.now();
  for (const end = due + ms; due < end; ) {
    await sleep(Math.max(0, due - performance.now()));
    match.frame();
    due = Math.max(due + FRAME_MS, performance.now());
  }
}

for (let seconds = 0; rules && !client.foresight && seconds < 60; seconds++) await draw(1000); // the module loads
await draw(Number(warmup));
const before = process.cpuUsage();
await draw(Number(window));
const { user, system } = process.cpuUsage(before);

const { hashMismatches, decodeErrors } = client.stats();
if (client.phase !== 'playing' || hashMismatches + decodeErrors > 0) throw new Error('the client has lost its match');
if (rules && !client.foresight?.sizes?.().length) throw new Error('the client has not predicted');
client.close();
console.log(Math.round((1000 * (user + system)) / Number(window)));
