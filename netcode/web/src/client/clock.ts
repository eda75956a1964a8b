// The server's clock as the client knows it.

import { Lead } from './lead.js';
import type { Pong } from './messages.js';

interface Measure {
  rtt: number;
  /** Server time minus client time, ms; the server's time is its tick. */
  offset: number;
}

/** Pings looked at; the one that travelled fastest is the truest. */
const KEEP = 10;
/** Ticks of drift and rounding between pings. */
const SLACK = 0.1;

/** Estimates round trip and server tick from pings. All times in ms of one monotonic clock. */
export class Clock {
  private measures: Measure[] = [];
  private readonly sent = new Map<number, number>();
  private readonly lead: Lead;
  /** The shortest round trip in ticks as of the last pong, also of an earlier connection. */
  private lastTrip = 0;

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

  /** Takes the answer to a ping; false if it answers none. */
  pong(client: number, p: Omit<Pong, 'client'>, now: number): boolean {
    const sent = this.sent.get(client);
    if (sent === undefined) return false;
    this.sent.delete(client);
    const rtt = Math.max(0, now - sent - p.heldUs / 1000);
    const server = (p.tick * 1000) / this.hz + p.fracUs / 1000;
    const offset = server - (now - rtt / 2);
    // The truth is within half a round trip. What contradicts this is from before the server lost ticks, and all that is as old.
    const slack = (SLACK * 1000) / this.hz;
    const expected = this.serverTick(now);
    if (this.measures.some((m) => Math.abs(m.offset - offset) > (m.rtt + rtt) / 2 + slack)) this.measures = [];
    this.measures.push({ rtt, offset });
    this.lead.clocked(this.serverTick(now)! - (expected ?? 0));
    if (this.measures.length > KEEP) this.measures.shift();
    this.lead.slower = this.slower();
    this.lead.report((p.latenessMs * this.hz) / 1000, (this.lastTrip = this.trip()));
    return true;
  }

  /** Notes that the frame of a tick has arrived; late: it waited here for the program, which says nothing about the network. */
  frame(tick: number, now: number, late = false, screenBehind = 0): void {
    this.lead.screen = screenBehind;
    const server = this.serverTick(now);
    if (server !== undefined && !late) this.lead.frame(server - tick);
  }

  /** By how many ticks each of the last two pings took longer to reach the server than the fastest one, at least. */
  private slower(): number {
    const arrival = (m: Measure) => m.offset + m.rtt / 2;
    return ((Math.min(...this.measures.slice(-2).map(arrival)) - arrival(this.best[0]!)) * this.hz) / 1000;
  }

  /** The measures, the truest first. */
  private get best(): Measure[] {
    return [...this.measures].sort((a, b) => a.rtt - b.rtt);
  }

  /** Round trip in ms: the median of the last pings. */
  get rtt(): number {
    return this.best[this.measures.length >> 1]?.rtt ?? 0;
  }

  /** The shortest of the last round trips, ticks. */
  private trip(): number {
    return ((this.best[0]?.rtt ?? 0) * this.hz) / 1000;
  }

  /** The server's tick now, with fraction; undefined before the first pong. */
  serverTick(now: number): number | undefined {
    const [best] = this.best;
    return best && ((now + best.offset) * this.hz) / 1000;
  }

  /**
   * The tick that controls made now are meant for, with fraction: they arrive before it begins. It passes steadily, from one connection to the next
   * too; undefined before the first pong.
   */
  inputTick(now: number): number | undefined {
    return this.lead.at(now, this.serverTick(now), this.trip());
  }

  /** The tick that prediction draws with an input delay in ticks. It is never behind the newest state. */
  drawnTick(now: number, inputDelay = 0): number | undefined {
    const tick = this.inputTick(now);
    return tick === undefined ? undefined : tick - Math.min(inputDelay, this.lastTrip + 1);
  }

  /** Forgets pings under way and old measures: a new connection may lead elsewhere. What is known about the network stays. */
  restart(): void {
    this.sent.clear();
    this.measures = [];
    this.lead.restart();
  }
}
