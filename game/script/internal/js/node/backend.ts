// The program that runs server.ts, with the argument SERVER.mjs. Package backend starts it, and describes the messages.

import { url as debuggerURL } from 'node:inspector';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { isMainThread, workerData } from 'node:worker_threads';
import { DeclarationError } from '../runtime/declare.ts';
import { textOfThrown } from '../runtime/thrown.ts';
import type { Server } from '../server/index.ts';
import { type Answer, type Link, refusalOf } from '../server/link.ts';
import { type Channel, openChannel, startThread, writeAll } from './channel.ts';
import { cpuTime } from './clock.ts';
import { copierOf } from './copier.ts';
import { withoutStaleHeaders } from './encodings.ts';
import { type Callable, declare } from './functions.ts';
import { Listener } from './http.ts';
import { Questions } from './questions.ts';
import { Source, traceOf } from './source.ts';
import { urlOf } from './substitute.ts';

/** See maxMessage in package backend. */
const maxMessage = 16 << 20;

/** The ms between two signs of life. The node ends a process that stops sending them. */
const beatEvery = 250;

interface Request {
  id: number; // 0: the argument is a Bundle to load
  function?: string; // none: abort the call, unless there is an answer
  argument?: unknown;
  answer?: Answer; // to the question with the id
}

interface Bundle {
  code: string;
  map: string;
  secret: string; // of the node's HTTP requests
}

/** Ends the process after its node. It runs in a thread, since a loop in the author's code may block the main one. */
function watch(parent: number): void {
  const end = () => process.kill(process.pid, 'SIGKILL');
  setInterval(() => {
    try {
      process.kill(parent, 0); // on Windows, an orphan keeps its ppid
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ESRCH') end();
    }
    if (process.ppid !== parent) end();
  }, beatEvery);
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

/** Returns the text of an exception after its stack. If that lacks the author's lines, those of `site` follow. */
function explain(source: Source, thrown: unknown, site?: Error): string {
  const text = thrown instanceof DeclarationError ? thrown.message : textOfThrown(thrown);
  const declared = source.positions(thrown).length > 0 ? [] : source.positions(site);
  const at = traceOf([...source.frames(thrown), ...declared]);
  return `${at || 'server.ts'}: ${text}`;
}

function main({ input, output }: Channel): void {
  const path = process.argv[2]!;
  const send = (message: object): void => sendTo(output, message);
  const running = new Map<number, AbortController>();
  let source = new Source(path, () => '');
  let functions = new Map<string, Callable>();
  const questions = new Questions(send);
  const link: Link = {
    ask: (method, fields) => questions.ask(method, fields),
    copier: copierOf,
    report: (thrown) => send({ stray: explain(source, thrown) }),
  };

  const load = async ({ code, map, secret }: Bundle): Promise<void> => {
    try {
      const url = urlOf(path, code);
      source = new Source(url, () => map);
      const exported: unknown = (await import(url)).default;
      const [found, value] = declare(exported, link, (thrown, site) => explain(source, thrown, site));
      functions = found;
      const server = exported as Server;
      const routes = server.config.handler && new Listener(server, secret, questions, link.report);
      send({ value, cpu: cpuTime(), port: await routes?.listen() });
      const beat = () =>
        send({ beat: true, cpu: cpuTime(), debugged: debuggerURL() !== undefined, overdue: routes?.overdue() });
      setInterval(beat, beatEvery);
    } catch (thrown) {
      send({ thrown: explain(source, thrown) });
    }
  };

  const handle = async ({ id, function: name, argument, answer }: Request): Promise<void> => {
    if (answer) return questions.answer(id, answer);
    if (id === 0) return load(argument as Bundle);
    if (name === undefined) return running.get(id)?.abort();
    const controller = new AbortController();
    const callable = functions.get(name);
    running.set(id, controller);
    try {
      const value = await questions.during(id, name, () => callable!.run(argument as never, controller.signal));
      const refused = refusalOf(value);
      send(refused === undefined ? { id, value } : { id, refused });
    } catch (thrown) {
      send({ id, thrown: explain(source, thrown, callable?.site) });
    } finally {
      running.delete(id);
    }
  };

  Error.stackTraceLimit = 50; // the author's line may lie below those of a package
  globalThis.fetch = withoutStaleHeaders(fetch);
  // A terminal or systemd signals all processes, but the node needs this one until its matches have left.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
  process.on('unhandledRejection', link.report);
  process.on('uncaughtException', (thrown) => {
    send({ stray: explain(source, thrown), fatal: true });
    process.exit(1);
  });
  startThread({ workerData: process.ppid });
  createInterface({ input: new Socket({ fd: input, readable: true, writable: false }) })
    .on('line', (line) => void handle(JSON.parse(line)))
    .on('close', () => process.exit(0));
}

if (isMainThread) main(openChannel());
else watch(workerData as number);
