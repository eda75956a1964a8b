// The program that runs server.ts, with the argument SERVER.mjs. Package backend starts it, and describes the messages.

import { readFileSync, realpathSync, writeSync } from 'node:fs';
import { url as debuggerURL } from 'node:inspector';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { isMainThread, workerData } from 'node:worker_threads';
import { DeclarationError } from '../runtime/declare.ts';
import { type Channel, openChannel, startThread, writeAll } from './channel.ts';
import { type Callable, declare, refusalOf } from './functions.ts';
import { Source } from './source.ts';

/** See maxMessage in package backend. */
const maxMessage = 4 << 20;

/** The watchdog checks every so many ms. It ends a process whose event loop has not run for so many checks. */
const checkEvery = 250;
const blockedAfter = 40;

interface Request {
  id: number;
  function?: string; // none: abort the call
  argument?: unknown;
}

interface Watched {
  parent: number;
  /** Has the number of checks since the event loop last ran, or a negative number if that does not count. */
  silence: Int32Array;
}

/** Runs in a thread, since a loop in the author's code keeps the main one from noticing anything. */
function watch({ parent, silence }: Watched): void {
  const end = () => process.kill(process.pid, 'SIGKILL');
  setInterval(() => {
    try {
      process.kill(parent, 0); // on Windows, an orphan keeps its ppid
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ESRCH') end();
    }
    if (process.ppid !== parent) end();
    if (Atomics.add(silence, 0, 1) < blockedAfter) return;
    try {
      writeSync(2, `server.ts has blocked its event loop for ${(blockedAfter * checkEvery) / 1000} s\n`);
    } finally {
      end();
    }
  }, checkEvery);
}

/** Starts the watchdog, and returns the function with which it begins to watch the event loop too. */
function startWatchdog(): () => void {
  const uncounted = -(2 ** 31);
  const silence = new Int32Array(new SharedArrayBuffer(4)).fill(uncounted);
  const watched: Watched = { parent: process.ppid, silence };
  startThread({ workerData: watched });
  const beat = () => Atomics.store(silence, 0, debuggerURL() ? uncounted : 0);
  return () => {
    beat();
    setInterval(beat, checkEvery);
  };
}

function sendTo(output: number, message: object): void {
  const line = Buffer.from(`${JSON.stringify(message)}\n`);
  if (line.length > maxMessage) throw new RangeError(`the result exceeds ${maxMessage >> 20} MiB`);
  try {
    writeAll(output, line, line.length);
  } catch {
    process.exit(0); // the node has gone
  }
}

/** Returns the text of an exception after the author's lines, or else after those of `site`. */
function explain(source: Source, thrown: unknown, site?: Error): string {
  let text: string;
  try {
    text = thrown instanceof DeclarationError ? thrown.message : String(thrown);
    if (thrown instanceof Error && thrown.cause instanceof Error) text += ` (${thrown.cause})`;
  } catch {
    text = 'an exception without a text';
  }
  const positions = [thrown, site].map((error) => source.positions(error)).find((found) => found.length > 0) ?? [];
  const at = [...new Set(positions.map(({ file, line }) => `${file}:${line}`))].slice(0, 4).join(' < ');
  return `${at || 'server.ts'}: ${text.slice(0, 2000)}`;
}

async function main({ input, output }: Channel): Promise<void> {
  const bundle = process.argv[2]!;
  const send = (message: object): void => sendTo(output, message);
  const url = pathToFileURL(realpathSync(bundle)).href;
  const source = new Source(url, () => readFileSync(`${bundle}.map`, 'utf8'));
  const running = new Map<number, AbortController>();
  let functions = new Map<string, Callable>();

  const handle = async ({ id, function: name, argument }: Request): Promise<void> => {
    if (name === undefined) return running.get(id)?.abort();
    const controller = new AbortController();
    const callable = functions.get(name);
    running.set(id, controller);
    try {
      const value = await callable!.run(argument as never, controller.signal);
      const refused = refusalOf(value);
      send(refused === undefined ? { id, value } : { id, refused });
    } catch (thrown) {
      send({ id, thrown: explain(source, thrown, callable?.site) });
    } finally {
      running.delete(id);
    }
  };

  Error.stackTraceLimit = 50; // the author's line may lie below those of a package
  // A terminal or systemd signals all processes, but the node needs this one until its matches have left.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
  process.on('unhandledRejection', (thrown) => send({ stray: explain(source, thrown) }));
  process.on('uncaughtException', (thrown) => {
    send({ stray: explain(source, thrown) });
    process.exit(1);
  });
  const watchLoop = startWatchdog();
  createInterface({ input: new Socket({ fd: input, readable: true, writable: false }) })
    .on('line', (line) => void handle(JSON.parse(line)))
    .on('close', () => process.exit(0));
  try {
    const [found, value] = declare((await import(url)).default);
    functions = found;
    send({ value });
    watchLoop();
  } catch (thrown) {
    send({ thrown: explain(source, thrown) });
  }
}

if (isMainThread) void main(openChannel());
else watch(workerData);
