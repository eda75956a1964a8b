// The other half of package child: the pipes for messages, and further threads of a program that has no file.

import { openSync, writeSync } from 'node:fs';
import { Worker, type WorkerOptions } from 'node:worker_threads';

/** The function in which package child wraps the bundle. */
declare const overtimeProgram: () => void;

/** File descriptors, which block, and are valid in all threads. */
export interface Channel {
  readonly input: number;
  readonly output: number;
}

/** Takes the pipes from the end of the arguments. The main thread calls it once, before any of the author's code. */
export function openChannel(): Channel {
  // Node.js gives these globals to a script from the standard input, and packages would take them for their own.
  for (const name of ['require', 'module', 'exports', '__filename', '__dirname']) {
    Reflect.deleteProperty(globalThis, name);
  }
  const [input, output] = process.argv.splice(-2).map((pipe) => Number(pipe) || openSync(pipe, 'r+'));
  return { input: input!, output: output! };
}

/** Repeats a system call that a signal has interrupted. */
export function uninterrupted(call: () => number): number {
  for (;;) {
    try {
      return call();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EINTR') throw error;
    }
  }
}

/** Writes the first `length` bytes. It throws if the node has gone. */
export function writeAll(output: number, bytes: Uint8Array, length: number): void {
  for (let done = 0; done < length; ) done += uninterrupted(() => writeSync(output, bytes, done, length - done));
}

/** Runs this program in another thread, which does not keep the process alive. */
export function startThread(options: WorkerOptions): Worker {
  const thread = new Worker(`(${overtimeProgram})(require);`, { ...options, eval: true });
  thread.unref();
  return thread;
}
