// A thread that stops a handler which takes too much time or memory. The main thread tells it what is running through
// shared memory, which costs no system call.

import { exit, Kind, type Outlet, Output } from './frames.ts';

/** The elements of the shared memory. */
export const enum Slot {
  Call, // see Host.progress
  Serial, // changes with each request; 0 while none is running
  Session, // 0 while the game is loading
  Limit, // of its CPU time, in ms
  Count,
}

/** What the watchdog gets from the main thread. */
export interface Watched {
  readonly shared: Int32Array;
  readonly outlet: Outlet;
}

const lookEvery = 50; // ms
const stuckAfter = 100; // ms of CPU time
const maxGrowth = 256 << 20; // bytes by which one request may enlarge the process

function cpuTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Never returns. It counts CPU time, so neither a busy machine nor a breakpoint stops a handler. */
export function watch({ shared, outlet }: Watched): never {
  const out = new Output(outlet);
  const pause = new Int32Array(new SharedArrayBuffer(4));
  let seen = { serial: 0, cpu: 0, memory: 0, stuck: false };
  for (;;) {
    Atomics.wait(pause, 0, 0, lookEvery);
    const serial = Atomics.load(shared, Slot.Serial);
    if (serial === 0) continue;
    const now = { serial, cpu: cpuTime(), memory: process.memoryUsage.rss(), stuck: false };
    const session = Atomics.load(shared, Slot.Session);
    const call = Atomics.load(shared, Slot.Call);
    if (serial !== seen.serial || serial !== Atomics.load(shared, Slot.Serial)) {
      seen = now;
      continue;
    }
    const running = (): boolean => Atomics.load(shared, Slot.Serial) === serial; // no notice may follow the reply
    const looping = now.cpu - seen.cpu >= Atomics.load(shared, Slot.Limit);
    if (looping || now.memory - seen.memory > maxGrowth) {
      if (out.notify(session, looping ? Kind.Looping : Kind.Bloated, call, running)) exit();
    }
    if (session !== 0 && !seen.stuck && now.cpu - seen.cpu >= stuckAfter) {
      seen.stuck = out.notify(session, Kind.Stuck, 0, running);
    }
  }
}
