// Notices that a connection is dead long before TCP does.

import { Silence } from './silence.js';

/** Time without a state frame, though something answers, ms: that node does not own the match any more. */
const FRAME_MS = 2000;
/** Round trips added to it: TCP takes several to repeat a packet. */
const FRAME_TRIPS = 6;
/** A longer delay of a look, ms, does not count: the program stood still, or the tab is in the background. */
const STALL_MS = 200;
/** What an announced transfer may take: a millisecond for so many bytes, and at most so many ms. */
const SLOWEST_BYTES_PER_MS = 2;
const LONGEST_TRANSFER_MS = 300_000;

export interface WatchdogEvents {
  /** Ask the other side whether it is there. */
  probe(): void;
  /** Nothing has come in spite of it: dial again. An early dial is often needless. */
  silent(early: boolean): void;
  /** Something comes again after silent. */
  heard(): void;
  /** The other side answers, but shows nothing of the match. */
  blind(): void;
}

export class Watchdog {
  readonly rule: Silence;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private framed = 0;
  private due = 0;
  private told = false;
  /** When the connection began, or the last rest ended. */
  private watchedSince = 0;
  /** The match is quiet, and the timer waits for its heartbeat to be due. */
  private resting = false;
  /** Until when a large message may take to arrive. */
  private transferUntil = 0;

  constructor(
    private readonly now: () => number,
    private readonly events: WatchdogEvents,
    random: () => number,
  ) {
    this.rule = new Silence(random);
  }

  /** Anything has come. */
  hears(): void {
    this.rule.heard(this.now());
    if (this.told) this.events.heard();
    this.told = false;
  }

  /** A state frame has come. */
  frame(): void {
    this.framed = this.now();
    if (this.rule.frame(this.framed, this.excusedUntil)) this.events.probe();
    this.transferUntil = 0;
  }

  /** So many bytes are on their way, before which nothing else can come. The next state frame ends that. */
  transfer(bytes: number): void {
    this.transferUntil = this.now() + Math.min(bytes / SLOWEST_BYTES_PER_MS, LONGEST_TRANSFER_MS);
  }

  /** For how many ms nothing has come that should have. */
  get silence(): number {
    return this.now() - Math.max(this.rule.heardAt, this.watchedSince, this.transferUntil);
  }

  private get excusedUntil(): number {
    return this.resting ? Infinity : Math.max(this.watchedSince, this.transferUntil);
  }

  /** Begins to watch a connection. */
  guard(standby: boolean): void {
    if (standby !== this.rule.standby) this.framed = this.now();
    this.rule.standby = standby;
    if (this.timer === undefined) this.watch();
  }

  /** Nothing need come for so many ms. */
  rest(ms: number): void {
    if (this.timer === undefined) return;
    clearTimeout(this.timer);
    this.resting = true;
    this.timer = setTimeout(() => this.wake(), ms);
  }

  /** Ends a rest: silence counts from now on. */
  wake(): void {
    if (this.resting) this.watch();
  }

  /** The connection is over. */
  stop(): void {
    clearTimeout(this.timer);
    this.resting = this.told = false;
    this.timer = undefined;
  }

  /** The device says that its network has changed: asks at once. */
  doubt(): void {
    if (this.timer === undefined) return;
    this.wake();
    this.transferUntil = 0;
    this.rule.probe(this.now());
    this.schedule();
    this.events.probe();
  }

  private watch(): void {
    this.resting = false;
    this.watchedSince = this.framed = this.now();
    this.schedule();
  }

  private schedule(): void {
    const ms = Math.max(1, Math.ceil(this.rule.nextLook(this.now(), this.excusedUntil)));
    this.due = this.now() + ms;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.look(), ms);
  }

  private look(): void {
    const now = this.now();
    const { standby, interval, trip } = this.rule;
    if (now - this.due > STALL_MS) this.framed = Math.min(now, this.framed + now - this.due);
    const frameless = now - Math.max(this.framed, this.transferUntil);
    const remedy = this.rule.look(now, this.excusedUntil);
    this.schedule();
    if (standby && frameless >= Math.max(FRAME_MS, 4 * interval) + FRAME_TRIPS * trip) {
      this.framed = now;
      this.events.blind();
    } else if (remedy === 'probe') {
      this.events.probe();
    } else if (remedy) {
      this.told = true;
      this.events.silent(remedy === 'dial');
    }
  }
}
