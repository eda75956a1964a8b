// Replays the traces that netcode/conformance/README.md describes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Clock } from '../src/client/clock.js';
import { Samples } from '../src/client/outbox.js';
import { Pinger } from '../src/client/pinger.js';
import { Silence } from '../src/client/silence.js';
import { Steering } from '../src/client/steering.js';
import { repo } from './repo.js';
import { Server } from './subject.js';

type Pair = [number, number];
type Bounds = Record<string, Pair>;
type Conditions = Record<'up' | 'down' | 'jitter' | 'input_extra' | 'server_speed' | 'screen', number> &
  Record<'hold' | 'busy', Pair>;
type Phase = Partial<Conditions> & { ms: number; expect?: Bounds };
interface Call {
  after?: number;
  regions?: Record<string, number[]>;
  loading?: Pair;
  queue?: boolean;
  party?: string;
  expect: Bounds;
}

const read = <T>(name: string) => JSON.parse(readFileSync(repo(`netcode/conformance/testdata/${name}`), 'utf8')) as T;

function check(step: number, bounds: Bounds, seen: Record<string, number | number[]>): void {
  for (const [name, [least, most]] of Object.entries(bounds)) {
    const values = [seen[name] ?? []].flat();
    const [low, high] = [Math.min(...values), Math.max(...values)];
    assert.ok(least <= low && low <= high && high <= most, `step ${step}: ${name} is ${low} to ${high}`);
  }
}

/** Replaces setTimeout. Returns a function that fires the timers that are due, however late. */
function lateTimers(t: TestContext, now: () => number): () => void {
  type Timer = { at: number; f: () => void };
  const timers = new Set<Timer>();
  const real = { setTimeout, clearTimeout };
  t.after(() => void Object.assign(globalThis, real));
  Object.assign(globalThis, {
    setTimeout: (f: () => void, ms: number) => {
      const timer = { at: now() + ms, f };
      timers.add(timer);
      return timer;
    },
    clearTimeout: (timer: Timer) => timers.delete(timer),
  });
  return () => timers.forEach((timer) => timer.at <= now() && timers.delete(timer) && timer.f());
}

function replayClock(t: TestContext, hz: number, c: Conditions, phases: Phase[]): void {
  type Link = { at: number; arrive: (held: number) => void }[];
  const up: Link = [];
  const down: Link = [];
  let [now, server, stepped, seed, latenessMs, pingDue] = [0, 100_000, 100 * hz, 1, 0, 0];
  let late: number[] = [];
  let last: { at: number; input: number } | undefined;
  const send = (link: Link, delay: number, arrive: (held: number) => void) => {
    seed = (seed * 75) % 65537;
    const at = now + delay + (seed % (c.jitter + 1));
    link.push({ at: Math.max(at + Math.max(0, c.hold[0] - (at % c.hold[1])), link.at(-1)?.at ?? 0), arrive });
  };
  const deliver = (link: Link) => {
    for (; link[0] && link[0].at <= now; link.shift()) link[0].arrive(now - link[0].at);
  };

  const fireTimers = lateTimers(t, () => now);
  const [clock, samples] = [new Clock(hz), new Samples()];
  const steering = new Steering(() => now, () => clock, () => samples, {
    ready: () => true,
    shown: () => ({ shown: 0, frac: 0 }),
    made: () => samples.take().forEach(({ seq, tick }) => {
      samples.answered(seq);
      send(up, c.up, () => late.push((latenessMs = Math.trunc(server + c.input_extra - (tick * 1000) / hz))));
    }),
  });
  steering.by(() => ({}));
  const pinger: Pinger = new Pinger(() => now, () => clock, (client) => send(up, c.up, (held) => {
    const fracUs = (server - (stepped * 1000) / hz) * 1000;
    const pong = { client, tick: stepped, fracUs, latenessMs, heldUs: Math.min(held, 65) * 1000 };
    send(down, c.down, () => pinger.pong(pong));
  }));

  for (const [i, phase] of phases.entries()) {
    Object.assign(c, phase);
    const seen = { margin: [] as number[], round_trip: [] as number[], jumps: 0 };
    late = [];
    for (const end = now + phase.ms; now < end; now++) {
      server += c.server_speed;
      const tick = Math.floor((server * hz) / 1000);
      if (tick > stepped) {
        stepped = tick;
        send(down, c.down, () => clock.frame(tick, now, steering.stalls.waited(now), (c.screen * hz) / 1000));
      }
      if (c.server_speed > 0) deliver(up);
      if (now % 5 !== 0 || now % c.busy[1] < c.busy[0]) continue;
      deliver(down);
      steering.schedule();
      fireTimers();
      if (now >= pingDue) {
        pingDue = now + 1000;
        pinger.ping();
      }
      const inputTick = clock.inputTick(now);
      if (inputTick === undefined) continue;
      const input = ((inputTick - 1) * 1000) / hz;
      seen.margin.push(Math.round(input - server - c.up));
      seen.round_trip.push(Math.round(clock.rtt));
      if (last && Math.abs((input - last.input) / (now - last.at) - 1) > 0.051) seen.jumps++;
      last = { at: now, input };
    }
    const p99 = late.sort((a, b) => a - b)[Math.floor(late.length * 0.99)];
    check(i + 1, phase.expect ?? {}, { ...seen, late: p99 ?? [] });
  }
}

/** The cluster during one call. */
class Cluster {
  readonly counts = { measurements: 0, probes: 0, tickets: 0, refusals: 0 };
  latency: Record<string, number> = {};
  private readonly probed: Record<string, number> = {};
  private hasTicket = false;
  private polls = 0;

  constructor(readonly regions: Record<string, number[]>) {}

  async fetch(url: string, init: RequestInit = {}): Promise<Response> {
    const { host, pathname } = new URL(url);
    if (host !== 'one') return this.probe(host, init);
    const { latency_ms: latency, can_measure: canMeasure } = JSON.parse((init.body ?? '{}') as string);
    const place = { match_id: 'm', url: 'ws://one/v1/play', token: 'p' };
    const ticket = { ticket_id: 't', state: 'waiting' };
    if (canMeasure && !latency) {
      const headers = { 'Content-Type': 'application/problem+json' };
      return Response.json({ type: 'urn:overtime:problem:regions-unmeasured' }, { status: 428, headers });
    }
    if (latency && !this.hasTicket) this.latency = latency;
    if (init.method === 'DELETE') this.hasTicket = false;
    else if (pathname === '/v1/regions') {
      this.counts.measurements++;
      return Response.json({ regions: Object.keys(this.regions).map((name) => ({ name, url: `http://${name}/` })) });
    } else if (pathname === '/v1/queue') {
      if (!this.hasTicket) this.counts.tickets++;
      this.hasTicket = true;
      return Response.json(ticket);
    } else if (this.hasTicket && Math.min(...Object.values(this.latency)) > 300 && ++this.polls <= 30) {
      return Response.json({ ...ticket, reason: 'ping', hopeless: true });
    }
    return Response.json({ ...place, place });
  }

  private probe(region: string, init: RequestInit): Promise<Response> {
    const delays = this.regions[region]!;
    const count = (this.probed[region] = (this.probed[region] ?? 0) + 1);
    this.counts.probes++;
    return new Promise((resolve, reject) => {
      setTimeout(() => resolve(new Response('ok')), delays[Math.min(count, delays.length) - 1]);
      init.signal!.onabort = reject;
    });
  }
}

async function replayRegions(t: TestContext, calls: Call[]): Promise<void> {
  let now = 0;
  let cluster = new Cluster({});
  const fireTimers = lateTimers(t, () => now);
  t.mock.method(Date, 'now', () => now);
  t.mock.method(performance, 'now', () => now);
  const server = new Server('http://one/', { fetch: (url, init) => cluster.fetch(url, init) });
  const idle = async () => {
    for (let i = 0; i < 10; i++) await turn();
  };
  for (const [i, { after = 0, regions, loading = [0, 0] as Pair, queue, party, expect }] of calls.entries()) {
    const began = (now += after);
    const { counts } = (cluster = new Cluster(regions ?? cluster.regions));
    const call = queue
      ? server.queue('q', { party, onStatus: (s) => s.hopeless && counts.refusals++ })
      : server.quickplay();
    while (!(await Promise.race([call, idle()]))) {
      now += now - began >= loading[0] && now - began < loading[1] ? 400 : 10;
      fireTimers();
    }
    check(i + 1, expect, { ...cluster.latency, ...counts, took: now - began });
  }
}

const clocks = read<{ defaults: Conditions; traces: { name: string; hz: number[]; phases: Phase[] }[] }>('clock.json');
for (const { name, hz: rates, phases } of clocks.traces) {
  for (const hz of rates) test(`${name}, at ${hz} Hz`, (t) => replayClock(t, hz, { ...clocks.defaults }, phases));
}
for (const { name, calls } of read<{ traces: { name: string; calls: Call[] }[] }>('regions.json').traces) {
  test(name, (t) => replayRegions(t, calls));
}

type SilentLink = Record<'interval' | 'round_trip' | 'frames' | 'look', number> &
  Record<'standby' | 'copies' | 'answers' | 'excused', boolean>;
type SilencePhase = Partial<SilentLink> & { ms: number; expect?: Bounds };

function replaySilence(random: number, c: SilentLink, phases: SilencePhase[]): void {
  const rule = new Silence(() => random);
  let [now, pongAt, excusedUntil] = [0, 0, 0];
  for (const [i, phase] of phases.entries()) {
    c = { ...c, ...phase };
    [rule.interval, rule.trip, rule.standby] = [c.interval, c.round_trip, c.standby];
    if (c.excused) excusedUntil = now + phase.ms;
    const times: Record<'probe' | 'dial' | 'dial all', number[]> = { probe: [], dial: [], 'dial all': [] };
    for (let ms = c.look; ms <= phase.ms; ms += c.look) {
      now += c.look;
      const framed = c.frames > 0 && ms % c.frames === 0;
      if ((framed && !c.copies) || (c.answers && now === pongAt)) rule.heard(now);
      if (framed && rule.frame(now, excusedUntil)) times.probe.push(ms);
      const remedy = rule.look(now, excusedUntil);
      if (remedy) times[remedy].push(ms);
      if (remedy === 'probe') pongAt = now + c.round_trip;
    }
    const { probe, dial: early, 'dial all': all } = times;
    const dials = early.length + all.length;
    check(i + 1, phase.expect ?? {}, { probes: probe.length, dials, early, all, grace: rule.grace });
  }
}

const silences = read<{ defaults: SilentLink; traces: { name: string; phases: SilencePhase[] }[] }>('silence.json');
for (const { name, phases } of silences.traces) {
  test(name, () => [0, 1].forEach((random) => replaySilence(random, silences.defaults, phases)));
}
