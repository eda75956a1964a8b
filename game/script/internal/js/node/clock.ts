// Measures an engine's work, so that a busy machine adds nothing to it.

import { performance } from 'node:perf_hooks';

const own = process; // game logic has no such global

/** Up to so many ms, the time that has passed is taken for work, which saves a system call. */
const brief = 1;

/** After so many ms, the CPU time is read again, because it includes that of reading and writing frames. */
const stale = 10;

/** Returns the CPU time of the process in ms. */
export function cpuTime(): number {
  const { user, system } = own.cpuUsage();
  return (user + system) / 1000;
}

export class WorkClock {
  /** When it was last read or resumed, by `performance.now`. */
  at = 0;

  private total = 0;
  private cpu = 0; // of the process, with the brief spans since it was read
  private cpuAt = -Infinity;

  /** Follows a wait, which is no work. */
  resume(): void {
    this.at = performance.now();
    if (this.at - this.cpuAt > stale) this.readCPU();
  }

  /** Returns the ms of work so far. */
  read(): number {
    const began = this.at;
    this.at = performance.now();
    let took = this.at - began;
    if (took <= brief) this.cpu += took;
    else took = Math.max(0, Math.min(took, this.readCPU()));
    return (this.total += took);
  }

  /** Returns the CPU time that is not accounted for. */
  private readCPU(): number {
    const before = this.cpu;
    this.cpu = cpuTime();
    this.cpuAt = this.at;
    return this.cpu - before;
  }
}
