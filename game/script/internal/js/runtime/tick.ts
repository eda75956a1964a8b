// What handlers call. Most methods only note an effect, which logic/effects.go carries out after the handler.

import type { Grant } from '../game/grants.ts';
import type { Refusal, Service } from '../game/handlers.ts';
import type { Sender } from '../game/internal.ts';
import { stringify } from '../game/json.ts';
import type { Bot, Channel, Entry, Event, Player, Tick } from '../game/tick.ts';
import type { TopicKey } from '../game/topics.ts';
import type { Destination, Transfer } from '../game/transfers.ts';
import type { AnyType, Type } from '../game/types.ts';
import { copyOf } from '../game/values.ts';
import { points, readEntry, readPlayer, readRoster, whole, writeScores } from './arguments.ts';
import { Reader, Writer } from './buffer.ts';
import { keeping } from './codec.ts';
import type { Program } from './declare.ts';
import { Numbers, unclamped } from './numbers.ts';
import { Ending, Item } from './protocol.ts';
import type { Generator } from './rand.ts';
import { hasReferences } from './references.ts';
import { checkKey, writeKey } from './topics.ts';

/** The request in progress. */
export interface Link {
  readonly program: Program;
  /** All games of its engine. */
  readonly programs: readonly Program[];
  readonly rand: Generator;
  /** Adds an item to the response, or nothing if `write` throws. */
  effect(item: Item, write?: (to: Writer) => void): void;
  /** Does the same for a question, and waits for the answer. It throws if that is an error. */
  ask(item: Item, write?: (to: Writer) => void): Reader;
  /** Adds the state as it is now. */
  sendState(): void;
}

function writeValue({ program }: Link, to: Writer, type: AnyType | undefined, value: unknown, name: string): void {
  to.uint32(program.indexOf(type));
  program.codecOf(type).write(to, value, name);
}

/** Is writeValue for what a later handler gets. */
function writeKept(link: Link, to: Writer, type: AnyType, value: unknown, name: string): void {
  keeping(link.program.hooks, () => writeValue(link, to, type, value, name));
}

/** Is writeKept for what changes hands. */
function writeGoods(link: Link, to: Writer, type: AnyType, value: unknown, name: string): void {
  unclamped(link.program.hooks, () => writeKept(link, to, type, value, name));
}

let copyBuffer: Writer | undefined;

/** Returns the state as a handler gets it whose changes must not count. */
function copyOfState(program: Program, state: unknown): unknown {
  const codec = program.stateCodec;
  const to = (copyBuffer ??= new Writer());
  to.at = 0;
  codec.write(to, state, 'the state');
  return codec.read(new Reader(to.bytes));
}

function text(value: unknown, name: string): string {
  if (typeof value !== 'string') throw new TypeError(`${name} must be a string, not ${typeof value}`);
  return value;
}

export class RunningTick implements Tick, Sender {
  readonly n: number;
  readonly hz: number;
  readonly dt: number;
  readonly intermission: boolean;
  readonly predicting: boolean;
  readonly revived: boolean;
  readonly rand: Generator;

  readonly #link: Link;
  readonly #state: unknown;
  readonly #date: number;
  #nextID: number; // 0 if only the host can tell
  #roster: Reader | ReturnType<typeof readRoster>;
  #lags: Map<number, number> | undefined; // by player, for this request
  #referring: [timer: number, type: AnyType, event: unknown][] | undefined; // of the running handler

  constructor(link: Link, state: unknown, from: Reader) {
    this.#link = link;
    this.#state = state;
    this.rand = link.rand;
    this.n = from.uint32();
    this.hz = from.uint32();
    this.dt = 1 / this.hz;
    this.intermission = from.bool();
    this.predicting = from.bool();
    this.revived = from.bool();
    this.#date = from.float64();
    this.#nextID = from.uint32();
    this.#roster = from.fork();
    from.skipSized();
  }

  /** Copies what is still in the request's memory, which the next request reuses. */
  outlast(): void {
    this.#present();
    this.#lags = this.#referring = undefined;
  }

  /** Returns what `Date.now` and `performance.now` do: the date, or without a clock the time since the match began. */
  milliseconds(): number {
    return this.#link.program.game.rules.def.clock ? this.#date : Math.floor((1000 * this.n) / this.hz);
  }

  #present(): ReturnType<typeof readRoster> {
    if (this.#roster instanceof Reader) this.#roster = readRoster(this.#roster);
    return this.#roster;
  }

  #need(field: 'clock' | 'lineup', user: string): void {
    if (!this.#link.program.game.rules.def[field]) throw new TypeError(`t.${user} needs ${field}: true in def`);
  }

  get now(): number {
    this.#need('clock', 'now');
    return this.#date;
  }

  get players(): readonly Player[] {
    return [...this.#present().players]; // a handler may sort it
  }

  get events(): readonly Event[] {
    return [...this.#present().events];
  }

  player(number: number): Player | undefined {
    const { players, events } = this.#present();
    const found = players.find((p) => p.number === number);
    if (found || !this.#link.program.handlers.some((h) => h.role === 'receive')) return found;
    if (!events.some((e) => e.kind === 'leave' && e.player === number)) return undefined;
    // The command of a player who leaves later in this tick can still send them a grant.
    const leaver = readPlayer(this.#link.ask(Item.AskPlayer, (to) => to.uint32(number)));
    return leaver.number === 0 ? undefined : leaver;
  }

  roomHost(): number {
    return this.#present().players.find((p) => p.online && !p.bot && !p.spectator)?.number ?? 0;
  }

  lineup(): Entry[] {
    this.#need('lineup', 'lineup');
    const { program } = this.#link;
    const { scores: scoresOf } = program.game.rules;
    const copy = scoresOf && copyOfState(program, this.#state);
    const scores = program.within(copy, undefined, () => scoresOf?.(copy)) ?? [];
    const from = this.#link.ask(Item.AskLineup, (to) => writeScores(program.hooks, to, scores));
    return Array.from({ length: from.uint32() }, () => readEntry(from));
  }

  lag(player: number): number {
    const lags = (this.#lags ??= new Map<number, number>());
    if (!lags.has(player)) {
      lags.set(player, this.#link.ask(Item.AskLag, (to) => to.uint32(whole(player, 'the player'))).float64());
    }
    return lags.get(player)!;
  }

  saw<T>(player: number, type: Type<T>, element: T): T;
  saw<T>(player: number, type: Type<T>, elements: readonly T[]): T[];
  saw(player: number, named: AnyType, seen: unknown): unknown {
    const link = this.#link;
    const type = link.program.shown.holding(named);
    const index = link.program.indexOf(type);
    if (index === 0) throw new TypeError('t.saw takes a player, a struct of the state, and a value or a list of it');
    const codec = link.program.codecOf(type);
    const elements = Array.isArray(seen) ? seen : [seen];
    if (elements.length === 0) return [];
    const ask = (hasState: boolean): Reader =>
      link.ask(Item.AskSaw, (to) => {
        to.uint32(whole(player, 'the player'));
        to.bool(hasState);
        to.uint32(index);
        to.uint32(elements.length);
        for (const element of elements) codec.write(to, element, 'the element');
      });
    let from = ask(false);
    if (!from.bool()) { // the answer depends on where the player is now
      link.sendState();
      (from = ask(true)).bool();
    }
    const past = elements.map(() => codec.read(from));
    return Array.isArray(seen) ? past : past[0];
  }

  newID(): number {
    const id = this.#nextID;
    if (id === 0) return this.#link.ask(Item.AskID).uint32();
    this.#link.effect(Item.NewID);
    this.#nextID = (id + 1) >>> 0;
    return id;
  }

  shuffle<T>(array: T[]): T[] {
    const from = this.#link.ask(Item.AskShuffle, (to) => to.uint32(whole(array.length, 'the length of the array')));
    const others = array.map(() => from.uint32());
    this.rand.read(from);
    for (const [i, j] of others.entries()) [array[i], array[j]] = [array[j]!, array[i]!];
    return array;
  }

  #message(to: Writer, type: AnyType, message: unknown): void {
    if (!this.#link.program.game.rules.messages?.some((listed) => listed.shape === type?.shape)) {
      throw new TypeError(`${type?.shape?.name ?? 'this'} is not a message of this game; add its type to messages`);
    }
    writeValue(this.#link, to, type, message, 'the message');
  }

  send<T>(channel: Channel, type: Type<T>, message: T): void {
    this.#link.effect(Item.Send, (to) => {
      to.uint32(whole(channel, 'the channel'));
      this.#message(to, type, message);
    });
  }

  sendPredicted<T>(channel: Channel, key: number, type: Type<T>, message: T): void {
    this.#link.effect(Item.SendPredicted, (to) => {
      to.uint32(whole(channel, 'the channel'));
      to.uint32(whole(key, 'the key'));
      this.#message(to, type, message);
    });
  }

  #timer(item: Item, when: number, type: AnyType, event: unknown): number {
    if (this.predicting) return 0; // a browser has neither timers nor their handlers
    if (!this.#link.program.handlers.some((h) => h.role === 'timer' && h.argument?.shape === type?.shape)) {
      throw new TypeError(`${type?.shape?.name ?? 'this'} has no handler; add a timer for its type to handlers`);
    }
    if (!Number.isFinite(when)) throw new TypeError(`the time of a timer is ${when}`);
    const from = this.#link.ask(item, (to) => {
      to.float64(when);
      writeKept(this.#link, to, type, event, 'the event');
    });
    const timer = from.uint32();
    if (hasReferences(type.shape)) (this.#referring ??= []).push([timer, type, copyOf(type.shape, event)]);
    return timer;
  }

  /** Follows a handler, which may have added the elements that its timers refer to only after it has started those. */
  completeTimers(): void {
    const timers = this.#referring;
    if (!timers) return;
    this.#referring = undefined;
    const link = this.#link;
    link.program.within(this.#state, undefined, () => {
      for (const [timer, type, event] of timers) {
        link.effect(Item.TimerEvent, (to) => {
          to.uint32(timer);
          writeValue(link, to, type, event, 'the event');
        });
      }
    });
  }

  after<T>(seconds: number, type: Type<T>, event: T): number {
    return this.#timer(Item.AskAfter, seconds, type, event);
  }

  at<T>(date: number, type: Type<T>, event: T): number {
    this.#need('clock', 'at');
    return this.#timer(Item.AskAt, Math.min(Math.max(date, 0), Number.MAX_SAFE_INTEGER), type, event);
  }

  cancel(timer: number): boolean {
    return this.#link.ask(Item.AskCancel, (to) => to.uint32(whole(timer, 'the timer'))).bool();
  }

  call<Q>(service: Service<Q, unknown>, request: Q): void {
    if (this.predicting) return; // nor services
    const index = this.#link.program.services.indexOf(service);
    if (index < 0) {
      throw new TypeError(`service ${service?.name} has no handler; add its answer to handlers, or it to services`);
    }
    this.#link.effect(Item.Call, (to) => {
      to.uint32(index);
      writeValue(this.#link, to, service.request, request, 'the request');
    });
  }

  transfer(kind: Transfer<unknown>, where: Destination, data: unknown, players: number[]): void {
    if (this.predicting) return; // nor transfers
    if (!this.#link.program.transfers.includes(kind)) {
      throw new TypeError(`transfer ${kind.name} has no handler; add its outcome to handlers, or it to transfers`);
    }
    if (typeof where !== 'object') throw new TypeError("a destination is an object, such as { name: 'north' }");
    const { game = '', name = '', settings, existing = false, ...unknown } = where;
    for (const key in unknown) throw new TypeError(`a destination has no field ${key}`);
    const receiver = game ? this.#link.programs.find((p) => p.game.rules.def.name === game) : this.#link.program;
    const json = receiver?.settingsText(settings) ?? stringify(settings);
    this.#link.effect(Item.Transfer, (to) => {
      to.string(kind.name);
      to.string(text(game, 'the game of a destination'));
      to.string(text(name, 'the name of a destination'));
      to.string(json);
      to.bool(existing);
      to.uint32(players.length);
      for (const player of players) to.uint32(whole(player, 'a player of a transfer'));
      writeGoods(this.#link, to, kind.type, data, 'the data of a transfer');
    });
  }

  grant(kind: Grant<unknown>, sender: string | null, recipient: string, value: unknown): void {
    if (this.predicting) return; // nor grants
    if (!this.#link.program.grants.includes(kind)) {
      throw new TypeError(`grant ${kind.name} has no handler; add its receive to handlers, or it to grants`);
    }
    this.#link.effect(Item.Grant, (to) => {
      to.string(kind.name);
      to.bool(kind.refund === true);
      to.bool(sender !== null);
      to.string(sender ?? '');
      to.string(text(recipient, "the recipient's id"));
      writeGoods(this.#link, to, kind.type, value, 'the value of a grant');
    });
  }

  publish<T>(where: TopicKey<T>, value: T): Refusal | undefined {
    if (this.predicting) return undefined; // nor topics
    const { topic } = checkKey(where, 'the first argument of t.publish');
    if (!this.#link.program.topics.includes(topic)) {
      throw new TypeError(`topic ${topic.name} has no handler; add its published to handlers, or it to publishes`);
    }
    const from = this.#link.ask(Item.AskPublish, (to) => {
      writeKey(to, where);
      writeValue(this.#link, to, topic.type, value, 'the value of a publication');
    });
    const why = from.string();
    return why ? { $refused: why, $logged: true } : undefined;
  }

  #about(item: Item, player: number, write: (to: Writer) => void): void {
    this.#link.effect(item, (to) => {
      to.uint32(whole(player, 'the player'));
      write(to);
    });
  }

  setTeam(player: number, team: number): void {
    this.#about(Item.SetTeam, player, (to) => to.uint32(whole(team, 'the team')));
    const { players } = this.#present();
    const i = players.findIndex((p) => p.number === player);
    if (i >= 0) players[i] = { ...players[i]!, team };
  }

  kick(player: number, why: string): void {
    this.#about(Item.Kick, player, (to) => to.string(text(why, 'the reason')));
  }

  setAbsent(player: number, absent: boolean): void {
    this.#about(Item.SetAbsent, player, (to) => to.bool(absent));
  }

  finalScore(player: number, score: number): void {
    this.#about(Item.FinalScore, player, (to) => to.uint32(points(this.#link.program.hooks, score)));
  }

  lock(on: boolean): void {
    this.#link.effect(Item.Lock, (to) => to.bool(on));
  }

  #end(how: Ending, result: object | undefined): void {
    const type = result === undefined ? undefined : this.#link.program.game.rules.result;
    if (result !== undefined && !type) throw new TypeError('a result needs its type as result in the rules');
    this.#link.effect(Item.End, (to) => {
      to.uint8(how);
      writeValue(this.#link, to, type, result, 'the result');
    });
  }

  end(result?: object): void {
    this.#end(Ending.Round, result);
  }

  finish(result?: object): void {
    this.#end(Ending.Match, result);
  }

  callOffRound(result?: object): void {
    this.#need('lineup', 'callOffRound');
    this.#end(Ending.CallOffRound, result);
  }

  callOffMatch(result?: object): void {
    this.#need('lineup', 'callOffMatch');
    this.#end(Ending.CallOffMatch, result);
  }

  #points(best: boolean, board: string, playerID: string, given: number): void {
    const exact = this.#link.program.hooks.numbers === Numbers.Exact || typeof given !== 'number';
    const amount = exact ? given : Math.trunc(given);
    if (!Number.isSafeInteger(amount)) throw new TypeError(`the points are ${amount}, but must be an integer`);
    this.#link.effect(Item.Points, (to) => {
      to.bool(best);
      to.string(text(board, 'the board'));
      to.string(text(playerID, "the player's id"));
      to.float64(amount);
    });
  }

  addPoints(board: string, playerID: string, amount: number): void {
    this.#points(false, board, playerID, amount);
  }

  bestPoints(board: string, playerID: string, amount: number): void {
    this.#points(true, board, playerID, amount);
  }

  emit(name: string, data?: unknown): void {
    const json = stringify(data);
    this.#link.effect(Item.Emit, (to) => {
      to.string(text(name, 'the name'));
      to.string(json);
    });
  }

  log(line: string): void {
    this.#link.effect(Item.Log, (to) => to.string(String(line)));
  }
}

export function readBot(link: Link, from: Reader): Bot {
  const { rules } = link.program.game;
  return {
    player: from.uint32(),
    tick: from.uint32(),
    hz: from.uint32(),
    skill: from.uint32(),
    memory: JSON.parse(from.string() || 'null') ?? undefined,
    rand: link.rand,
    input(input) {
      const type = rules.input?.details.argument;
      if (!type) throw new TypeError('the rules have no input');
      link.effect(Item.BotInput, (to) => writeValue(link, to, type, type.shape.make(input), 'the input'));
    },
    send(name, argument = {}) {
      const type = rules.commands?.[name]?.details?.argument;
      if (!type) throw new TypeError(`the rules have no command ${name}`);
      link.effect(Item.BotSend, (to) => {
        to.string(name);
        writeValue(link, to, type, argument, 'the argument');
      });
    },
  };
}
