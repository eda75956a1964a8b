// Carries out the requests of package logic. It needs neither Node.js nor a browser.

import type { Refusal } from '../game/handlers.ts';
import { stringify } from '../game/json.ts';
import type { Score, Viewpoint } from '../game/rules.ts';
import {
  checkViewpoint, readArrival, readOutcome, readPlayer, readTransferResult, readViewpoint, readVisitor, whole,
  writeScores,
} from './arguments.ts';
import type { Reader, Writer } from './buffer.ts';
import type { Hooks } from './codec.ts';
import type { Copies } from './copies.ts';
import type { Declared, Program, Run } from './declare.ts';
import { convert, Numbers } from './numbers.ts';
import { Item, Op, Progress } from './protocol.ts';
import { Generator } from './rand.ts';
import type { Moves, Saves } from './saves.ts';
import { type Link, readBot, RunningTick } from './tick.ts';
import { writeHeard } from './topics.ts';

/** What an engine keeps between the requests of one tick. */
export interface Session {
  /** Its game, unless that is the first. */
  program?: Program;
  /** The handlers that have run since the state was last copied, in either direction. */
  ran?: Declared[];
  state?: unknown;
  tick?: RunningTick;
  saves?: Saves | undefined;
  /** The match has a format without behavior.FittedValues. */
  earlier?: boolean;
  /** It has behavior.ExactClasses. */
  exact?: boolean;
  collections?: Hooks['collections'];
  foreign?: Set<string>; // see Hooks
}

/** What the runtime needs of its engine. */
export interface Host {
  /** Gets the responses. */
  readonly out: Writer;
  /** Its first element is set to the index of the call in progress, or to a Progress, for a watchdog. */
  readonly progress: Int32Array;
  /** Whether the time of each input is measured, like that of other calls. Ordinary ticks are spared that. */
  readonly timesInput: boolean;
  /** Returns the ms of work so far. */
  worked(): number;
  /** Sends the response so far as a question, begins the next part, and returns the answer. */
  ask(): Reader;
  /** Returns the text of an exception, and its positions in the author's source. */
  explain(thrown: unknown): [text: string, at: string];
}

const isRefusal = (value: unknown): value is Refusal => typeof (value as Partial<Refusal>)?.$refused === 'string';

/** The roles whose handlers may return a refusal. */
const refusing = new Set(['command', 'handle', 'answer', 'start', 'settings', 'door', 'room', 'named', 'receive']);

/** The roles whose refusals undo their changes. */
const undone = new Set(['command', 'handle', 'receive']);

/** The roles whose handlers cannot change the state, and so cannot lose a write. */
const reading = new Set(['scores', 'bots', 'nextDeadline', 'door', 'topics', 'listing']);

const noSession: Session = {};

/** A call that takes so many ms is reported. */
const notable = 1;

export class Runtime implements Link {
  /** Whose request is in progress. A browser has several runtimes for one game. */
  private static serving: Runtime | undefined;

  readonly rand = new Generator();
  /** Of the request in progress, if it has one. */
  tick: RunningTick | undefined;
  /** The game of that request. */
  program: Program;

  private readonly out: Writer;
  private session = noSession; // of that request
  private player = 0; // whose input is running
  private told = 0; // and whose the response's last effects are
  private problem = ''; // the first of the request; see report
  private printed = ''; // the last that had no tick

  constructor(
    readonly programs: readonly Program[],
    private readonly host: Host,
    private readonly copies?: Copies, // that watches the collections
    private readonly strict = false, // in development and tests; see lose
  ) {
    this.out = host.out;
    this.program = programs[0]!;
    for (const program of programs) {
      program.attach(this);
      program.hooks.report = (problem) => this.report(problem);
      program.hooks.misplaced = (problem) => this.misplaced(problem);
    }
    this.program.game.state.shape.watchFields?.((problem, of) => {
      if (of === 'class') Runtime.serving?.lose(new TypeError(problem));
      else if (of === 'instance') Runtime.serving?.misplaced(problem);
      else Runtime.serving?.report(problem);
    });
  }

  /** Tells the operator of a value that is not kept as a handler has it. */
  private report(problem: string): void {
    this.problem ||= problem;
  }

  /**
   * Throws for data that a handler would lose. What sets up a match runs again whenever a stored one is loaded, and has
   * no format. So that only reports it, as a match of an earlier format does.
   */
  private readonly lose = (error: Error): void => {
    if (this.strict || (this.tick && !this.session.earlier)) throw error;
    this.report(error.message);
  };

  /** Is `lose` for an instance that is kept as a type without some of its fields. */
  private misplaced(problem: string): void {
    if (this.strict || (this.tick && this.session.exact)) throw new TypeError(problem);
    this.report(problem);
  }

  private readonly moves: Moves = {
    removed: (player, save) =>
      this.effect(Item.SaveRemoved, (to) => {
        to.uint32(player);
        this.program.writeSave(to, save);
      }),
    added: (player) => this.effect(Item.SaveAdded, (to) => to.uint32(player)),
  };

  private sendProblem(): void {
    const { problem, tick } = this;
    if (!problem || tick?.predicting) return;
    if (tick) return this.effect(Item.Misfit, (to) => to.string(problem));
    if (problem !== this.printed) console.error((this.printed = problem));
  }

  effect(item: Item, write?: (to: Writer) => void): void {
    const { out } = this;
    this.tellPlayer();
    const start = out.at;
    try {
      out.uint8(item);
      write?.(out);
    } catch (thrown) {
      out.at = start;
      throw thrown;
    }
  }

  private tellPlayer(): void {
    if (this.told === this.player) return;
    this.told = this.player;
    this.out.uint8(Item.Input);
    this.out.uint32(this.player);
  }

  private returnRand(): void {
    if (!this.rand.drawn) return;
    this.out.uint8(Item.Rand);
    this.rand.write(this.out);
  }

  ask(item: Item, write?: (to: Writer) => void): Reader {
    this.returnRand();
    this.effect(item, write);
    const answer = this.host.ask();
    if (!answer.bool()) throw new Error(answer.string());
    return answer;
  }

  /** Appends the response to the request that `from` has up to `end`. `last` says that the session ends with it. */
  serve(session: Session, from: Reader, end: number, last: boolean): void {
    const { progress } = this.host;
    const outer = Runtime.serving;
    Runtime.serving = this;
    this.session = session;
    this.program = session.program ?? this.programs[0]!;
    this.tick = session.tick;
    this.program.hooks.foreign = session.foreign;
    this.program.hooks.collections = session.collections;
    this.program.hooks.ending = last;
    this.program.hooks.numbers = session.earlier ? Numbers.Exact : Numbers.Truncated;
    this.player = this.told = 0;
    this.problem = '';
    this.rand.ready = this.rand.drawn = false;
    try {
      for (let calls = 0; from.at < end; ) {
        const op: Op = from.uint8();
        progress[0] = op === Op.Call || op === Op.Input ? calls++ : Progress.Copying;
        if (op === Op.Call ? !last : op === Op.Input && this.host.timesInput) this.measure(op, session, from, last);
        else this.perform(op, session, from, last);
      }
      this.returnRand();
      this.sendProblem();
    } catch (thrown) {
      const [text, at] = this.host.explain(thrown);
      this.returnRand();
      this.effect(Item.Thrown, (to) => {
        to.uint32(progress[0]!);
        to.string(text);
        to.string(at);
      });
    } finally {
      Runtime.serving = outer;
      if (!last) session.tick?.outlast();
      this.tick = undefined;
      this.session = noSession;
      this.program.hooks.visit = undefined;
      session.foreign = this.program.hooks.foreign;
      session.collections = this.program.hooks.collections;
      this.program.hooks.collections = undefined;
    }
  }

  /** Performs a call for which a player may be to blame. No command ends its session. */
  private measure(op: Op, session: Session, from: Reader, last: boolean): void {
    const { host } = this;
    const began = host.worked();
    try {
      this.perform(op, session, from, last);
    } finally {
      const took = host.worked() - began;
      if (took >= notable) {
        this.effect(Item.Spent, (to) => {
          to.uint32(host.progress[0]!);
          to.uint32(Math.round(1000 * took));
        });
      }
    }
  }

  private perform(op: Op, session: Session, from: Reader, last: boolean): void {
    const { program } = this;
    this.player = 0;
    switch (op) {
      case Op.Game:
        this.program = session.program = this.programs[from.uint32()]!;
        this.program.hooks.foreign = undefined;
        this.program.hooks.ending = last;
        this.program.hooks.numbers = Numbers.Truncated;
        return;
      case Op.Open:
        session.state = program.readState(from);
        session.ran = [];
        return;
      case Op.Tick: {
        session.earlier = !from.bool();
        const inherits = from.bool();
        session.exact = from.bool();
        if (session.earlier) program.hooks.numbers = Numbers.Exact;
        this.tick = session.tick = new RunningTick(this, session.state, from);
        if (!session.earlier && !this.tick.predicting) session.saves = program.followSaves(session.state, inherits);
        return;
      }
      case Op.Rand:
        return this.rand.read(from);
      case Op.Input: {
        const { run } = note(session, program.input!);
        this.player = from.uint32();
        const input = program.inputCodec.read(from);
        this.run(run, session.state, [session.state, this.tick, this.player, input], true);
        return;
      }
      case Op.Call:
        return this.call(note(session, program.handlers[from.uint32()]!), session.state, from);
      case Op.Sees:
        return this.sees(from);
      case Op.Copy:
        return this.copy(session, last);
    }
  }

  /** Runs a handler with the arguments `all`. `current` has the state and the tick if those begin with them. */
  private run(handler: Run, state: unknown, all: unknown[], mayWrite = false): unknown {
    const { copies, program, tick } = this;
    const call = (): unknown => handler(...all);
    if (state === undefined || all[0] !== state) return call();
    const checked = copies && mayWrite ? () => copies.check(state, call, this.lose) : call;
    const result = program.within(state, all[1] === tick ? tick : undefined, checked, this.session.saves);
    tick?.completeTimers();
    return result;
  }

  /**
   * The state is copied once, after all handlers of a tick. So the step may have its numbers clamped only if the others
   * have left all in range. Otherwise the copy fails, and the server finds the event to blame.
   */
  private beginStep(): void {
    const { earlier, ran = [], state } = this.session;
    if (earlier) return;
    try {
      if (ran.length > 1 && !this.program.inRange(state)) return;
    } catch {
      return; // the copy names the value that has another type
    }
    this.program.hooks.numbers = Numbers.Clamped;
  }

  sendState(): void {
    const { program } = this;
    const { state, ran = [] } = this.session;
    try {
      this.effect(Item.State, (to) => program.writeState(to, state));
    } catch (thrown) {
      if (thrown instanceof TypeError) thrown.message += `, after the handler ${ran.map(titleOf).join(' or ')}`;
      throw thrown;
    }
  }

  /**
   * The number of bots goes with a session's last state, because the server asks for it in every tick. In an earlier
   * one, later handlers would see what `bots` has changed.
   */
  private copy({ state, ran = [], saves }: Session, last: boolean): void {
    const { bots, input } = this.program;
    if (last && input && !ran.some((h) => h.role === 'step')) saves?.check(this.moves); // any other copy is optional
    this.sendState();
    ran.length = 0;
    if (!bots || !this.tick || !last) return;
    const { tick, rand } = this;
    const { ready } = rand;
    this.tick = undefined;
    if (!this.session.earlier) this.program.hooks.numbers = Numbers.Truncated; // the step is over
    rand.ready = false;
    this.host.progress[0] = Progress.Unknown;
    try {
      const wanted = this.count(this.run(bots.run, state, [state])); // it may ask for a collection's elements
      this.effect(Item.Bots, (to) => to.uint32(wanted));
    } catch {
      // The server asks by itself then, and the exception costs no event.
    }
    this.tick = tick;
    rand.ready = ready;
  }

  private call(h: Declared, state: unknown, from: Reader): void {
    const { program } = this;
    const number = from.uint32();
    if (h.role === 'bot') return this.think(h, from);
    if (h.role === 'viewpoint') return this.viewpoints(h, state, from);
    if (h.role === 'playerSave') {
      const codec = program.codecOf(h.argument);
      const save = codec.read(from);
      h.run(save);
      return this.effect(Item.Result, (to) => codec.write(to, save, 'the save'));
    }
    const { run } = h;
    const { saves } = this.session;
    if (h.role === 'step' && program.input) saves?.check(this.moves); // once for the input of all players
    if (h.role === 'step') this.beginStep();
    const all = this.argumentsOf(h, state, number, from);
    const result = this.run(run, state, all, !reading.has(h.role));
    if (saves && !(isRefusal(result) && undone.has(h.role))) saves.check(this.moves);
    if (isRefusal(result)) {
      if (!refusing.has(h.role) && result.$logged) return;
      if (!refusing.has(h.role)) throw new TypeError(`${h.role} cannot refuse`);
      if (result.$full) return this.effect(Item.WorldFull);
      return this.effect(Item.Refusal, (to) => to.string(result.$refused));
    }
    const type = h.role === 'command' || h.role === 'handle' ? (h.service?.request ?? h.reply) : undefined;
    if (type) {
      this.effect(Item.Result, (to) => program.codecOf(type).write(to, result, `the result of ${h.name}`));
    } else if (h.role === 'room' || h.role === 'named') {
      if (h.role === 'named' && result !== undefined && (typeof result !== 'object' || result === null)) {
        throw new TypeError('named must return refuse(...), settings or nothing'); // false must not accept a name
      }
      this.effect(Item.Result, (to) => to.string(program.settingsText(result)));
    } else if (h.role === 'listing') {
      this.effect(Item.Result, (to) => to.string(stringify(result)));
    } else if (h.role === 'scores') {
      this.effect(Item.Result, (to) => writeScores(program.hooks, to, result as Score[]));
    } else if (h.role === 'topics') {
      this.effect(Item.Result, (to) => writeHeard(to, result));
    } else if (h.role === 'bots') {
      this.effect(Item.Result, (to) => to.uint32(this.count(result)));
    } else if (h.role === 'nextDeadline') {
      this.effect(Item.Result, (to) => to.uint32(this.whole(result, 'the result of nextDeadline')));
    }
  }

  private whole(result: unknown, name: string): number {
    return whole(convert(this.program.hooks, result, 'uint32', name) ?? result, name);
  }

  /** Returns the result of `bots`, of which any number below 0 means none. */
  private count(bots: unknown): number {
    return this.whole(typeof bots === 'number' ? Math.max(bots, 0) : bots, 'the result of bots');
  }

  private argumentsOf(h: Declared, state: unknown, number: number, from: Reader): unknown[] {
    const { program, tick, rand } = this;
    const argument = (): unknown => program.codecOf(h.argument ?? h.service?.request).read(from);
    switch (h.role) {
      case 'step':
        return [state, tick];
      case 'command':
      case 'receive':
        return [state, tick, number, argument()];
      case 'timer':
      case 'handle':
        return [state, tick, argument()];
      case 'answer':
        return [state, tick, argument(), readOutcome(from, program.codecOf(h.service!.reply).read)];
      case 'outcome':
      case 'arrival': {
        const event = h.role === 'arrival' ? readArrival(from) : readTransferResult(from);
        return [state, tick, argument(), event];
      }
      case 'published':
        return [state, tick, from.string(), argument()];
      case 'grantOutcome':
        return [state, tick, from.string(), argument(), readOutcome(from, () => undefined)];
      case 'join':
      case 'joined':
        return [state, tick, readPlayer(from), h.argument ? argument() : {}];
      case 'renamed':
        return [state, tick, readPlayer(from)];
      case 'leave':
        return [state, tick, number];
      case 'migration':
        return [state, tick, { from: from.uint32(), to: from.uint32(), hz: from.uint32() }];
      case 'settings':
        return [state, argument()];
      case 'start': {
        const setup = { rand, hz: from.uint32(), seats: from.uint32(), round: from.uint32(), saved: from.uint32() };
        return [state, { ...setup, name: from.string() }];
      }
      case 'door':
        return [state, readVisitor(from), h.argument ? argument() : {}];
      case 'postpone':
        return [state, number];
      case 'room':
        return [argument()];
      case 'named':
        return [from.string()];
      default:
        return [state];
    }
  }

  private think({ run }: Declared, from: Reader): void {
    const bot = readBot(this, from);
    const view = this.program.readState(from);
    this.run(run, view, [view, bot]);
    const memory = stringify(bot.memory);
    this.effect(Item.Result, (to) => to.string(memory));
  }

  /** Answers for a list of viewers. The server needs only the first so far, so an exception for another is left out. */
  private viewpoints({ run }: Declared, state: unknown, from: Reader): void {
    const answers = Array.from({ length: from.uint32() }, (_, i) => {
      const [player, granted] = [readPlayer(from), readViewpoint(from)];
      try {
        return checkViewpoint(this.run(run, state, [state, player, granted]) as Viewpoint);
      } catch (thrown) {
        if (i === 0) throw thrown;
        return undefined;
      }
    });
    this.effect(Item.Result, (to) => {
      for (const v of answers) {
        to.bool(v !== undefined);
        if (!v) continue;
        to.uint32(v.player);
        to.uint32(v.team);
        to.bool(v.overview);
      }
    });
  }

  /** Answers for each marked element of the state, in the order of the copy, which players see it. */
  private sees(from: Reader): void {
    const { program } = this;
    const players = Array.from({ length: from.uint32() }, () => from.uint32());
    const types: number[] = [];
    const elements: unknown[] = [];
    program.hooks.visit = (type) => {
      const i = types.push(type) - 1;
      elements.push(undefined);
      return (value) => (elements[i] = value);
    };
    const state = program.readState(from);
    const handlers = new Map(
      program.handlers.flatMap((h, i) => (h.role === 'sees' ? [[program.indexOf(h.argument), i]] : [])),
    );
    const seen = new Uint8Array(elements.length * players.length);
    program.within(state, undefined, () => {
      for (const [i, element] of elements.entries()) {
        const handler = handlers.get(types[i]!);
        if (handler === undefined) continue;
        const { run } = program.handlers[handler]!;
        this.host.progress[0] = handler;
        for (let k = 0; k < players.length; k++) seen[i * players.length + k] = run(state, players[k], element) ? 1 : 0;
      }
    });
    this.effect(Item.Result, (to) => {
      to.uint32(seen.length);
      const at = to.reserve(seen.length);
      to.bytes.set(seen, at);
    });
  }
}

function note({ ran }: Session, h: Declared): Declared {
  if (ran && !ran.includes(h)) ran.push(h);
  return h;
}

/** Is declaration.Handler.Title. */
function titleOf({ role, name, argument, service, version }: Declared): string {
  return `${role} ${name ?? service?.name ?? version ?? (role === 'timer' ? argument!.shape.name : '')}`.trim();
}
