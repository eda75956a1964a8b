// Connects a client with the game's prediction module, which decides what is drawn; see package game/predict.

import type { Entity } from './entity.js';
import { type ModuleAnswer, ModuleRequest, OP } from './exchange.js';
import type { CorrectionSizes, Foresight, SentAhead } from './foresight.js';
import { inspected, type Inspection } from './inspection.js';
import type { SampleData, Welcome } from './messages.js';
import type { Exports } from './module.js';
import { Overrides } from './overrides.js';
import { type Playing, signature, stateRequest, timed } from './playing.js';
import { SightFeed } from './sight.js';
import type { TextTable } from './texts.js';
import { Unconfirmed } from './unconfirmed.js';
import type { View } from './view.js';

/** Types of events. */
const CONFIRMED = 1;
const SENT = 2;
const WITHDRAWN = 3;
/** Kinds that are asked for at one moment within this time belong to one frame, ms. */
const FRAME_MS = 8;

export class Prediction implements Foresight {
  corrections = 0;
  readonly whole = true;
  off = false;
  readonly inputDelay: number;
  readonly messages: Unconfirmed;
  /** The module does not fit the server any more. It only settles its messages, until another one takes them over. */
  retired: boolean;

  private closed = false;
  private reported = 0;
  private readonly kinds: Overrides[];
  private readonly stops: (() => void)[];
  /** What the module has of this connection. */
  private feed = new SightFeed();
  private samples: readonly (SampleData | undefined)[] = [];
  private texts: TextTable | undefined;
  private received = 0;
  /** The tick that prediction starts from; in a quiet match it is beyond received. */
  private tick = 0;
  private frame = { at: 0, ahead: 0, now: 0 };
  /** The kinds that have shown that frame; empty if a state has come since. */
  private readonly drawn = new Set<Overrides>();
  private unreported = false;

  /** Takes the place of an earlier module. Throws if this one cannot predict the match. */
  constructor(
    private readonly x: Exports,
    private readonly c: Playing,
    private readonly w: Welcome,
    private readonly setup: () => ModuleRequest,
    earlier?: Prediction,
  ) {
    const answer = setup().send(x);
    answer.next();
    this.inputDelay = answer.next();
    this.kinds = w.kinds.filter((k) => !k.name.startsWith('overtime.')).map((k) => new Overrides(k));
    const sameSeat = earlier?.w.match === w.match && earlier.w.player === w.player;
    this.messages = sameSeat ? earlier.messages : new Unconfirmed();
    this.messages.pair = (data) => this.ask(new ModuleRequest(OP.message).bytes(data))?.next() ?? 0;
    this.stops = [c.on('welcome', () => this.welcomed()), c.on('frame', () => this.retired && this.passTick())];
    this.retired = !this.fits();
    earlier?.close();
    for (const [handle, { data }] of this.messages.open) this.ask(new ModuleRequest(OP.adopt, handle).bytes(data));
  }

  get buttons(): number {
    return this.active && !this.off ? this.reported : 0;
  }

  private get active(): boolean {
    return !this.closed && !this.retired && this.c.welcome !== undefined;
  }

  /** The module keeps what was predicted. It only needs the samples that the next state answers. */
  was(): void {
    this.passSamples();
  }

  update(v: View, ahead: number, now: number): void {
    if (!this.active) return;
    this.drawn.clear();
    this.unreported = false;
    this.tick = v.tick;
    if (this.tick > v.received && v.received === this.received) return;
    this.received = v.received;
    this.texts = this.c.picture.texts.table;
    this.passSamples();
    this.passState(this.feed.next(v, this.texts), now, ahead);
  }

  show(kind: string, rows: Entity[], ahead: number, now: number, at = this.c.picture.moment(now)): Entity[] {
    const { drawn, frame } = this;
    const overrides = this.kinds.find((k) => k.kind.name === kind);
    if (!overrides || !this.active) return rows;
    if (drawn.size === 0 || drawn.has(overrides) || at !== frame.at || now - frame.now > FRAME_MS) {
      this.draw(at, ahead, now);
    }
    drawn.add(overrides);
    return this.closed || this.off ? rows : (overrides.over(rows, this.c.picture.ids) as Entity[]);
  }

  showPaused(kind: string, rows: Entity[], now: number, at?: number): Entity[] {
    return this.show(kind, rows, 0, now, at);
  }

  sizes(): CorrectionSizes[] {
    const a = this.ask(new ModuleRequest(OP.figures));
    return a?.list(() => ({
      list: a.text(), others: !!a.next(), count: a.next(), teleports: a.next(), total: a.float(), largest: a.float(),
    })) ?? [];
  }

  sent(): readonly SentAhead[] {
    const a = this.unreported ? this.ask(new ModuleRequest(OP.sent)) : undefined;
    this.unreported = false;
    return a?.list(() => {
      const data = a.bytes();
      const { type, key, tick } = JSON.parse(new TextDecoder().decode(data)) as SentAhead;
      return { type, key, tick, data };
    }) ?? [];
  }

  inspect(): Inspection {
    const a = this.ask(new ModuleRequest(OP.inspect));
    const aheadMs = (Math.max(0, this.frame.ahead - this.tick) * 1000) / this.w.hz;
    return { elements: [], recent: [], now: this.frame.now, aheadMs, ...(a && inspected(a, this.kinds, this.c.state)) };
  }

  private close(): void {
    this.closed = true;
    for (const stop of this.stops) stop();
  }

  /** A module that fails is asked no more. */
  private ask(request: ModuleRequest): ModuleAnswer | undefined {
    try {
      return this.closed ? undefined : request.send(this.x);
    } catch (err) {
      console.warn('overtime: client-side prediction is off:', err);
      this.close();
      this.messages.withdraw();
      return undefined;
    }
  }

  private fits(): boolean {
    return !!this.c.welcome && signature(this.c.welcome) === signature(this.w);
  }

  private welcomed(): void {
    this.retired ||= !this.fits();
    this.feed = new SightFeed();
    this.samples = [];
    this.ask(this.setup());
  }

  private passSamples(): void {
    const all = [this.c.samples.done, ...this.c.samples.after(0)];
    if (all[0] === this.samples[0] && all.at(-1) === this.samples.at(-1)) return;
    this.samples = all;
    const request = new ModuleRequest(OP.samples);
    for (const s of all) if (s) request.put(s.tick, s.seq).input(s);
    this.ask(request);
  }

  private passState(rows: ModuleRequest, now: number, ahead: number): void {
    const a = this.ask(rows);
    if (a) this.apply(stateRequest(this.c, now, ahead, a.list(() => a.next())));
  }

  private passTick(): void {
    if (this.messages.open.size > 0) this.passState(new ModuleRequest(OP.rows, 1, 0), 0, 0);
  }

  private draw(at: number, ahead: number, now: number): void {
    const held = this.c.steering.controls();
    const moment = Math.max(0, Math.min(at, 2 ** 32)) || 0; // the page may pass any number
    const resting = this.tick > this.received ? this.tick : 0;
    this.passSamples();
    this.apply(timed(OP.frame, now, ahead).floats(moment).put(resting, +this.off).input(held));
    this.frame = { at, ahead, now };
    this.drawn.clear();
    this.unreported = ahead > 0 && !this.off;
  }

  /** Sends a request that is answered with an update. */
  private apply(request: ModuleRequest): void {
    const a = this.ask(request);
    if (!a) return;
    this.reported = a.next();
    this.corrections = a.next();
    const [floats, rows, events] = [a.next(), a.next(), a.next()];
    const values = a.take(2 * floats);
    for (let i = 0; i < rows; i++) this.kinds[a.next()]!.set(a.next(), a.next(), values, this.texts);
    for (let i = 0; i < events; i++) {
      const [type, subject, provisional, id, data] = [a.next(), a.next(), a.next(), a.next(), a.bytes()];
      if (type === CONFIRMED) this.c.picture.ids.confirm(this.w.kinds[subject]!.name, id, provisional);
      else if (type === SENT) this.messages.open.set(subject, { data });
      else if (type === WITHDRAWN) this.messages.settle(subject, undefined);
      else console.warn(`overtime: ${new TextDecoder().decode(data)}`);
    }
  }
}
