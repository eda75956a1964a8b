// The program of an engine, with the arguments LOGIC.js [inspect] [check]. Package engine starts it. Once the game has
// loaded, it never returns to the event loop. Its first two frames are the bundle with that name, and its source map.

import { memoryUsage } from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { compileFunction } from 'node:vm';
import { isMainThread, workerData } from 'node:worker_threads';
import { Reader } from '../runtime/buffer.ts';
import { Copies } from '../runtime/copies.ts';
import { DeclarationError, describeAll, gamesOf, Program } from '../runtime/declare.ts';
import type { Wrapped } from '../runtime/globals.ts';
import { type Host, Runtime, type Session } from '../runtime/runtime.ts';
import { isVendored } from '../runtime/vendored.ts';
import { type Channel, openChannel, startThread } from './channel.ts';
import { WorkClock } from './clock.ts';
import { exit, Flag, type Frame, Input, Kind, Output } from './frames.ts';
import { guardGlobals, type Loaded, loadGuarded } from './guards.ts';
import { acceptDebugger, inlineSourceMap } from './inspect.ts';
import { Source, traceOf } from './source.ts';
import { setRunning, Slot, watch, type Watched } from './watchdog.ts';

/** Responses wait for those of further requests for up to so many ms. */
const maxBatch = 1;

/** The CPU time in ms that the top level of the game's modules may take. */
const loadLimit = 10_000;

/** The engine reports its memory after so many ms of work. */
const reportEvery = 20;

/** The exception in a handler whose session the node has ended. */
const dropped = new Error('the tick has been given up');

const residentKiB = (): number => Math.round(memoryUsage.rss() / 1024);

class Engine implements Host {
  runtime: Runtime | undefined;
  timesInput = false;
  /** See Loaded.searches. No request finds them where another has left them. */
  searches: readonly RegExp[] = [];

  private readonly sessions = new Map<number, Session>();
  private readonly postponed: Frame[] = []; // that came during a question
  private running = 0; // the session
  private abandoned = false; // it was dropped during a question
  private serial = 0;

  private readonly clock = new WorkClock();
  private replied = 0; // the clock at the last reply
  private reported = 0; // and at the last report of memory
  private answered = 0; // ms that the node has spent on questions
  private deadline = 0; // of the request, by `worked`

  constructor(
    readonly progress: Int32Array,
    readonly out: Output,
    private readonly input: Input,
    private readonly source: Source,
  ) {}

  explain(thrown: unknown): [text: string, at: string] {
    return this.source.explain(thrown);
  }

  worked(): number {
    return this.clock.read() + this.answered;
  }

  /** Ends a frame, with the microseconds of work. */
  private reply(kind: Kind): void {
    const now = this.clock.read();
    this.out.end(this.running, kind, Math.round(1000 * (now - this.replied)));
    this.replied = now;
  }

  ask(): Reader {
    if (this.abandoned) throw dropped;
    // The watchdog leaves a request alone while it waits. It keeps its serial, and so its limits.
    this.progress[Slot.Serial] = 0;
    this.reply(Kind.Question);
    this.out.flush();
    let frame = this.input.next(false);
    for (; frame.session !== this.running; frame = this.input.next(false)) this.postponed.push(frame);
    this.clock.resume();
    this.abandoned = frame.kind !== Kind.Answer;
    this.answered += frame.value / 1000;
    // The watchdog sees neither the node's time, nor much of a request that does little but ask.
    if (!this.abandoned && this.replied + this.answered >= this.deadline) {
      this.out.send(this.running, Kind.Looping, this.progress[Slot.Call]!, traceOf(this.source.frames(new Error())));
      exit();
    }
    this.out.begin();
    setRunning(this.progress, this.serial);
    if (this.abandoned) throw dropped;
    return new Reader(frame.from.bytes.subarray(frame.start, frame.end));
  }

  serve(): never {
    for (let flushed = 0; ; ) {
      const idle = this.postponed.length === 0 && !this.input.hasFrame();
      if (idle || this.clock.at - flushed > maxBatch) {
        this.out.flush();
        flushed = this.clock.at;
      }
      const frame = this.postponed.shift() ?? this.input.next(true);
      if (idle) {
        this.clock.resume();
        flushed = this.clock.at;
      }
      if (frame.kind === Kind.Request) this.request(frame);
      else if (frame.kind === Kind.Inspect) acceptDebugger(frame.value);
      else this.sessions.delete(frame.session);
    }
  }

  private request({ session: id, value, from, start, end }: Frame): void {
    const { progress, sessions } = this;
    const last = (value & Flag.Last) !== 0;
    const session = sessions.get(id) ?? {};
    if (value & Flag.Announce) this.out.send(id, Kind.Running, 0);
    this.running = id;
    this.abandoned = this.postponed.some((frame) => frame.session === id); // only a drop can follow a request
    this.timesInput = (value & Flag.TimeInput) !== 0;
    this.deadline = this.replied + this.answered + (value & Flag.Limit);
    this.serial = (this.serial % 0x3fffffff) + 1;
    progress[Slot.Session] = id;
    progress[Slot.Limit] = value & Flag.Limit;
    setRunning(progress, this.serial);
    this.out.begin();
    from.at = start;
    for (const search of this.searches) search.lastIndex = 0;
    if (!this.abandoned) this.runtime!.serve(session, from, end, last);
    progress[Slot.Serial] = 0;
    this.reply(Kind.Response);
    if (last || this.abandoned) sessions.delete(id);
    else sessions.set(id, session);
    if (this.replied - this.reported < reportEvery) return;
    this.reported = this.replied;
    this.out.begin();
    this.out.end(0, Kind.Memory, residentKiB());
  }
}

function readText(input: Input): string {
  const { from, start, end } = input.next(true);
  return new TextDecoder().decode(from.bytes.subarray(start, end));
}

function load(
  filename: string, bundle: string, source: Source, comment: string, running: () => Runtime | undefined,
): Promise<Loaded> {
  const run = compileFunction(bundle + comment, ['overtimeHost'], { filename }) as Wrapped;
  const own = bundle.split('\n').filter((line, i) => {
    const file = source.own(i, line.length)?.file;
    return file && !isVendored(file);
  });
  return loadGuarded(run, own.join('\n'), () => running()?.tick?.predicting === true);
}

function programsOf({ exported, readsDate }: Loaded): Program[] {
  const games = gamesOf(exported);
  if (readsDate && !games.some(({ rules }) => rules.def?.clock)) {
    throw new Error(`${readsDate}: Date.now() needs clock: true in def. For the ms since the match began, which need ` +
      'no clock, use performance.now()');
  }
  return games.map((game) => new Program(game));
}

async function main(channel: Channel): Promise<void> {
  // By default, V8 takes Math.pow and ** from the C library, whose results depend on the machine.
  setFlagsFromString('--no-use-std-math-pow');
  const path = process.argv[2]!;
  const inspected = process.argv.includes('inspect', 3);
  const checked = process.argv.includes('check', 3);
  // A terminal signals the whole process group, and the node needs its engines until it has stopped.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
  const progress = new Int32Array(new SharedArrayBuffer(4 * Slot.Count));
  const outlet = { pipe: channel.output, lock: new Int32Array(new SharedArrayBuffer(4)) };
  const watched: Watched = { path, shared: progress, outlet };
  const watchdog = startThread({ workerData: watched, stdout: true, stderr: true });
  Error.stackTraceLimit = 50; // a package's frames may come before the author's
  const input = new Input(channel.input);
  const bundle = readText(input);
  const map = readText(input);
  watchdog.postMessage(map);
  const source = new Source(path, () => map);
  const engine = new Engine(progress, new Output(outlet), input, source);
  let outcome: [Kind, string];
  progress[Slot.Limit] = loadLimit;
  setRunning(progress, -1);
  try {
    guardGlobals(() => engine.runtime);
    const loaded = await load(path, bundle, source, inspected ? inlineSourceMap(map) : '', () => engine.runtime);
    const programs = programsOf(loaded);
    engine.searches = loaded.searches;
    outcome = [Kind.Ready, describeAll(programs, (site) => source.positions(site)[0])];
    const copies = new Copies(checked);
    const copied = programs.some((program) => program.watchCopies(copies));
    engine.runtime = new Runtime(programs, engine, copied ? copies : undefined, checked);
  } catch (thrown) {
    const [text, stack] = source.explain(thrown);
    const at = thrown instanceof DeclarationError ? traceOf(source.positions(thrown).slice(0, 1)) : stack;
    outcome = [Kind.Unfit, at ? `${at}: ${text}` : text];
  }
  progress[Slot.Serial] = 0;
  engine.out.send(0, outcome[0], residentKiB(), outcome[1]);
  if (outcome[0] === Kind.Ready) engine.serve();
}

if (isMainThread) void main(openChannel());
else void watch(workerData as Watched);
