// A thread that stops a handler which takes too much time or memory. The main thread tells it what is running through
// shared memory, which costs no system call.

import { parentPort, receiveMessageOnPort } from 'node:worker_threads';
import { Progress } from '../runtime/protocol.ts';
import { cpuTime } from './clock.ts';
import { exit, Kind, type Outlet, Output } from './frames.ts';
import { stackOfMainThread } from './inspect.ts';
import { Source, traceOf } from './source.ts';

/** The elements of the shared memory. */
export const enum Slot {
  Call, // see Host.progress
  Serial, // changes with each request; 0 while none is running
  Session, // 0 while the game is loading
  Limit, // of its CPU time, in ms
  Asleep, // 1 while the watchdog waits for a serial
  Count,
}

/** What the watchdog gets from the main thread. The source map follows as a message, before the game loads. */
export interface Watched {
  readonly path: string; // of the bundle
  readonly shared: Int32Array;
  readonly outlet: Outlet;
}

const lookEvery = 50; // ms
const sleepAfter = 20; // looks without a new session, as in a spare engine
const stuckAfter = 100; // ms of CPU time; see stallAfter in package engine

/** The bytes by which a request's handlers may enlarge the process; twice as many if they may take longer than 1 s. */
const maxGrowth = 256 << 20;

/** Copying a state has limits of its own, so many times a handler's. The largest states need that. */
const copyFactor = 4;

/** In bytes. A copy also leaves half of a container's memory to the node. */
const maxCopyGrowth = (): number => Math.min(copyFactor * maxGrowth, process.constrainedMemory() / 2 || Infinity);

/** CPU time in ms, and bytes. */
interface Use {
  cpu: number;
  memory: number;
}

function verdict({ cpu, memory }: Use, most: Use): Kind | undefined {
  if (cpu >= most.cpu) return Kind.Looping;
  return memory > most.memory ? Kind.Bloated : undefined;
}

/** Has the watchdog watch a request, whose other slots are set. The main thread calls it. */
export function setRunning(shared: Int32Array, serial: number): void {
  Atomics.store(shared, Slot.Serial, serial);
  if (Atomics.load(shared, Slot.Asleep) !== 0) Atomics.notify(shared, Slot.Serial);
}

function sleep(shared: Int32Array): void {
  Atomics.store(shared, Slot.Asleep, 1);
  Atomics.wait(shared, Slot.Serial, 0);
  Atomics.store(shared, Slot.Asleep, 0);
}

/** Never returns. It counts CPU time, so neither a busy machine nor a breakpoint stops a handler. */
export async function watch({ path, shared, outlet }: Watched): Promise<never> {
  const out = new Output(outlet);
  const source = new Source(path, () => receiveMessageOnPort(parentPort!)!.message);
  const pause = new Int32Array(new SharedArrayBuffer(4));
  let last = { serial: 0, call: 0, cpu: 0, memory: 0 };
  let handlers: Use = { cpu: 0, memory: 0 };
  let copies: Use = { cpu: 0, memory: 0 };
  let told = 0; // the CPU time of the last notice
  let idle = { session: 0, looks: 0 };
  for (;;) {
    Atomics.wait(pause, 0, 0, lookEvery);
    const serial = Atomics.load(shared, Slot.Serial);
    if (serial === 0) {
      const session = Atomics.load(shared, Slot.Session);
      if (session !== idle.session) idle = { session, looks: 0 };
      else if (++idle.looks >= sleepAfter) sleep(shared);
      continue;
    }
    const before = last;
    last = { serial, cpu: cpuTime(), memory: process.memoryUsage.rss(), call: Atomics.load(shared, Slot.Call) };
    const session = Atomics.load(shared, Slot.Session);
    const limit = Atomics.load(shared, Slot.Limit);
    const running = (): boolean => Atomics.load(shared, Slot.Serial) === serial; // no notice may follow the reply
    if (serial !== before.serial) {
      handlers = { cpu: 0, memory: 0 };
      copies = { cpu: 0, memory: 0 };
      told = last.cpu;
      continue;
    }
    const copying = last.call === Progress.Copying || before.call === Progress.Copying;
    const use = copying ? copies : handlers;
    use.cpu += last.cpu - before.cpu;
    use.memory += last.memory - before.memory;
    const most = copying
      ? { cpu: copyFactor * limit, memory: maxCopyGrowth() }
      : { cpu: limit, memory: limit > 1000 ? 2 * maxGrowth : maxGrowth };
    const kind = verdict(use, most);
    if (kind) {
      const at = copying ? '' : traceOf(source.framesOf(await stackOfMainThread()));
      if (out.send(session, kind, copying ? Progress.Copying : last.call, at, running)) exit();
    }
    // The notices go on, since the node gives up an engine that is silent.
    const stuck = session !== 0 && last.cpu - told >= stuckAfter;
    if (stuck && out.send(session, Kind.Stuck, 0, '', running)) told = last.cpu;
  }
}
