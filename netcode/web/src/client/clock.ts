// The server's clock as the client knows it. See netcode/conformance/README.md.

import { clamp, Lead } from './lead.js';
import type { Pong } from './messages.js';

interface Measure {
  rtt: number;
  /** Server time minus client time, ms; the server's time is its tick. */
  offset: number;
  /** For how long the pong may have waited for the program, ms. */
  waited: number;
}

/** Server time when a ping arrived, minus client time when it left. A pong that is read late does not change it. */
const arrival = (m: Measure) => m.offset + m.rtt / 2;

/** Pings looked at; the one that travelled fastest is the truest. */
const KEEP = 10;
/** Ticks of drift and rounding between pings. */
const SLACK = 0.1;

/** Estimates round trip and server tick from pings. All times in ms of one monotonic clock. */
export class Clock {
  private measures: Measure[] = [];
  private readonly sent = new Map<number, number>();
  private readonly lead: Lead;
  /** The shortest round trip in ms as of the last pong, also of an earlier connection. */
  private lastTrip = 0;
  /** A pong has ever been read on time. */
  private isTimed = false;

  constructor(readonly hz: number) {
    this.lead = new Lead(hz);
  }

  /** Notes a ping and returns its value for the wire: never 0, different from those under way. */
  ping(now: number): number {
    let v = now >>> 0;
    while (v === 0 || this.sent.has(v)) v = (v + 1) >>> 0;
    this.sent.set(v, now);
    const [oldest] = this.sent.keys();
    if (this.sent.size > KEEP) this.sent.delete(oldest!);
    return v;
  }

  get awaitsPong(): boolean {
    return this.sent.size > 0;
  }

  /** Takes the answer to a ping, which may have waited for the program; false if it answers none. */
  pong(client: number, p: Omit<Pong, 'client'>, now: number, waited = 0): boolean {
    const sent = this.sent.get(client);
    if (sent === undefined) return false;
    this.sent.delete(client);
    const rtt = Math.max(0, now - sent - p.heldUs / 1000);
    const server = (p.tick * 1000) / this.hz + p.fracUs / 1000;
    const offset = server - (now - rtt / 2);
    // The truth is within half a round trip. What contradicts this is from before the server lost ticks, and all that is as old.
    const slack = (SLACK * 1000) / this.hz;
    const [before] = this.best;
    if (this.measures.some((m) => Math.abs(m.offset - offset) > (m.rtt + rtt) / 2 + slack)) this.measures = [];
    this.measures.push({ rtt, offset, waited });
    if (this.measures.length > KEEP) this.measures.shift();
    this.isTimed ||= waited === 0;
    if (!this.isTimed && this.measures.length === KEEP && this.lead.low < Infinity) {
      // The program is always slow, but some state frames hardly wait.
      this.lastTrip = Math.max(0, arrival(this.best[0]!) + (this.lead.low * 1000) / this.hz);
    }
    this.lead.clocked(this.measures.length === 1 || Math.abs(this.ticks(this.best[0]!.offset - before!.offset)) >= 1);
    this.lastTrip = this.punctual[0]?.rtt ?? clamp(this.lastTrip, rtt - waited, rtt);
    this.lead.slower = this.slower();
    this.lead.report(this.ticks(p.latenessMs), this.ticks(this.lastTrip));
    return true;
  }

  /** Notes that the frame of a tick is read, which may have waited for the program. screenBehind is in ticks. */
  frame(tick: number, now: number, waited: number, screenBehind: number): void {
    this.lead.screen = screenBehind;
    if (this.measures.length > 0) this.lead.frame(this.ticks(now) - tick, this.ticks(waited));
  }

  private ticks(ms: number): number {
    return (ms * this.hz) / 1000;
  }

  /** By how many ticks each of the last two pings took longer to reach the server than the fastest one, at least. */
  private slower(): number {
    return ((Math.min(...this.measures.slice(-2).map(arrival)) - arrival(this.best[0]!)) * this.hz) / 1000;
  }

  /** The measures, the truest first. */
  private get best(): Measure[] {
    return [...this.measures].sort((a, b) => a.rtt - b.rtt);
  }

  /** Those of them that were read on time. */
  private get punctual(): Measure[] {
    return this.best.filter((m) => m.waited === 0);
  }

  /** Round trip in ms: the median of the last pings. */
  get rtt(): number {
    const all = this.punctual;
    return all[all.length >> 1]?.rtt ?? this.lastTrip;
  }

  /** The same with the program's own delays. Timeouts use it, because rtt may be too short while a level loads. */
  get responseTime(): number {
    return this.best[this.measures.length >> 1]?.rtt ?? 0;
  }

  /**
   * The tick that controls made now are meant for, with fraction: they arrive before it begins. It passes steadily, from one connection to the next
   * too; undefined before the first pong.
   */
  inputTick(now: number): number | undefined {
    const [best] = this.best;
    return this.lead.at(now, best && this.ticks(now + arrival(best)), this.ticks(this.lastTrip));
  }

  /** The tick that prediction draws with an input delay in ticks. It is never behind the newest state. */
  drawnTick(now: number, inputDelay = 0): number | undefined {
    const tick = this.inputTick(now);
    return tick === undefined ? undefined : tick - Math.min(inputDelay, this.ticks(this.lastTrip) + 1);
  }

  /**
   * Takes the tick of a welcome. Forgets pings under way and old measures: a new connection may lead elsewhere. What is
   * known about the network stays.
   */
  restart(tick: number, now: number): void {
    this.sent.clear();
    this.measures = [];
    this.lead.welcomed(tick, now, this.ticks(this.lastTrip));
  }
}
