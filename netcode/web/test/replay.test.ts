// Replays in virtual time, from a server that makes each segment when it is asked for.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Client, ReplayOptions } from '../src/index.js';
import { frame, messages, roster, viewpoint, welcome } from './frames.js';
import { Rig } from './rig.js';
import { bind, Server } from './subject.js';
import { kindSpec, World } from './world.js';

const FRAME_MS = 20;
const BALLS = 'state/balls[]';

const span = (epoch: number, first: number, last: number, min_client = 0) =>
  ({ epoch, first, last, at: Number((first / 30).toFixed(4)), hz: 30, length: 60, min_client });
const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const problem = (status: number, type: string) =>
  Response.json({ type: `x:${type}`, detail: `no: ${type}` }, { status });

type Records = [tick: number, message: ArrayBuffer][];

/** Each tick has a ball at x = 10 × tick, with a text, and a message. From epoch 3 on, the ball has another field. */
function record(player: number, epoch: number, first: number, last: number): Records {
  const more = epoch >= 3 ? ['spin'] : [];
  const kinds = [kindSpec('state', '$input'), kindSpec(BALLS, '~x', 'label:s', ...more)];
  const world = Object.assign(new World(kinds), { tick: first - 1, epoch });
  const head = [welcome({ kinds, epoch, player, game: 'pong' }), viewpoint(player), roster([{ number: 1, name: 'A' }])];
  return range(first, last).flatMap((tick): Records => {
    const values = [10 * tick, `from ${first}`, ...more.map(() => 5)];
    world.channels.get(0)!.set(1, { kind: 0, values: [0] }).set(2, { kind: 1, values });
    world.step();
    const said = messages([{ number: tick - first + 1, text: JSON.stringify({ type: 'tick', value: tick }) }]);
    return [...(tick === first ? head : []), ...world.messages(tick === first), said].map((m) => [tick, m]);
  });
}

const pack = (records: Records) => new Uint8Array(gzipSync(Buffer.concat(
  records.flatMap(([tick, m]) => [Buffer.from(Uint32Array.of(tick, m.byteLength).buffer), Buffer.from(m)]))));

class Cinema {
  now = 0;
  live = false;
  /** Of the viewpoints. */
  end = 1e6;
  /** Of the game on the server. */
  version: number | undefined;
  readonly page = new EventTarget();
  tamper: (url: string) => Response | undefined = () => undefined;
  fetched: string[] = [];
  ticks: number[] = [];
  heard: unknown[] = [];
  readonly stored: string[] = [];
  readonly client: Client;
  readonly match;
  readonly replay;

  constructor(
    private readonly t: TestContext,
    private readonly spans: (now: number) => ReturnType<typeof span>[],
    o: ReplayOptions = {},
    link = 'secret',
  ) {
    t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
    const real = { DecompressionStream, performance, addEventListener: undefined };
    Object.assign(globalThis, {
      addEventListener: this.page.addEventListener.bind(this.page),
      performance: { now: () => this.now },
      DecompressionStream: function () { // Node's own takes real time, on another thread
        return new TransformStream({ transform: (all: Uint8Array, out) => out.enqueue(gunzipSync(all)) });
      },
    });
    const note = (key: string) => void this.stored.push(key);
    const store = { getItem: () => null, setItem: note, removeItem: note };
    const cached = new Map<string, Response>(); // by the browser, which a CDN has told to keep the index for hours
    const fetch = async (url: string, init?: RequestInit) => {
      if (!url.endsWith('/secret') || init?.cache === 'no-store') return this.respond(url);
      if (!cached.has(url)) cached.set(url, await this.respond(url));
      return cached.get(url)!.clone();
    };
    this.client = new Server('http://a', { clientVersion: 2, seats: store, players: store, fetch }).replay(link, o);
    this.match = bind<any>(this.client);
    this.replay = this.match.replay!;
    this.client.on('tick', (v) => this.ticks.push(v.tick));
    this.match.on('tick', (tick) => this.heard.push(tick));
    t.after(() => {
      this.client.close();
      Object.assign(globalThis, real);
    });
  }

  private async respond(url: string): Promise<Response> {
    const name = /player-(\d+)\/(\d+)\/(\d+)-(\d+)/.exec(url)?.slice(1).map(Number) as Parameters<typeof record>;
    this.fetched.push(url);
    await new Promise((done) => setTimeout(done, 40));
    return this.tamper(url) ?? (name ? new Response(pack(record(...name))) : Response.json({
      live: this.live, start: 0, spans: this.spans(this.now), alternatives: ['http://b/v1/replays/secret'],
      viewpoints: [1, 2].map((n) => ({ id: `player-${n}`, from: 0, to: this.end })), game_version: this.version,
    }));
  }

  async pass(ms: number): Promise<void> {
    this.now += ms;
    this.t.mock.timers.tick(ms);
    await new Promise(setImmediate);
  }

  /** Draws for a while, and returns where the ball was. */
  async watch(seconds: number): Promise<number[]> {
    const xs: number[] = [];
    for (let ms = 0; ms < 1000 * seconds; ms += FRAME_MS) {
      await this.pass(FRAME_MS - (ms % 7));
      this.now += ms % 7; // frames do not coincide with timers
      xs.push(this.match.frame()?.balls[0]?.x);
    }
    return xs;
  }

  async watchSmoothly(seconds: number): Promise<void> {
    const xs = await this.watch(seconds);
    const step = 0.3 * FRAME_MS * this.replay.speed;
    xs.slice(1).forEach((x, i) => assert.ok(Math.abs(x - xs[i]! - step) < 0.05, `from ${xs[i]} to ${x}`));
  }
}

for (const speed of [0.25, 1, 4]) {
  test(`a replay is whole and smooth across a failover, at speed ${speed}`, async (t) => {
    const c = new Cinema(t, () => [span(1, 1, 121), span(2, 122, 241)]);
    const log: string[] = [];
    c.match.onAdd('balls', () => log.push('add'));
    c.client.on('roster', () => log.push('roster'));
    c.replay.speed = speed;
    await c.watch(1 / speed);
    await c.watchSmoothly(6 / speed);
    assert.equal((await c.watch(3 / speed)).at(-1), 2410);
    assert.deepEqual([c.ticks, c.heard, log], [range(1, 241), range(1, 241), ['roster', 'add']]);
    assert.deepEqual([c.replay.ended, c.client.status.next, c.match.state.balls[0].label], [true, 'play', 'from 241']);
    assert.equal(new Set(c.fetched).size, c.fetched.length);
  });
}

test('a replay is whole across the end of a round, and asks for the names of its version', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 121), span(1, 122, 241)]);
  c.version = 3;
  await c.watch(10);
  assert.deepEqual(c.ticks, range(1, 241));
  assert.deepEqual(new Set(c.fetched.slice(1).map((url) => new URL(url).search)), new Set(['?version=2']));
});

test('a replay skips a gap, to a release with other kinds', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 70), span(3, 901, 930)]);
  await c.watch(4);
  assert.deepEqual(c.heard, [...range(1, 70), ...range(901, 930)]);
  assert.deepEqual({ ...c.match.frame().balls[0] }, { x: 9300, label: 'from 901', spin: 5 });
});

test('a paused replay seeks and changes its viewpoint, with two segments at most', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 200), span(2, 201, 600)]);
  const sprites: number[] = [];
  c.match.onAdd('balls', () => sprites.push(c.match.player));
  c.match.onRemove('balls', () => sprites.pop());
  c.replay.paused = true;
  await c.watch(0.5);
  for (const [seconds, player, tick] of [[15.05, 1, 451], [3.05, 1, 91], [3.05, 2, 91], [99, 2, 600], [-1, 1, 1]]) {
    [c.fetched, c.ticks, c.heard] = [[], [], []];
    c.replay.seek(seconds!);
    c.replay.viewpoint = `player-${player}`;
    const xs = await c.watch(0.5);
    assert.ok(new Set(xs).size <= 2 && xs.every(Boolean) && Math.abs(xs.at(-1)! - 10 * tick!) < 10, String(xs));
    assert.deepEqual([c.ticks, c.heard, sprites, c.match.viewpoint.player], [[tick], [tick], [player], player]);
    assert.ok(c.fetched.length <= 2, String(c.fetched));
  }
  assert.throws(() => (c.replay.viewpoint = 'overview'), RangeError);
  c.replay.paused = false;
  await c.watch(0.1);
  assert.deepEqual(c.ticks, range(1, 4));
});

/** Leaves a segment of one tick only its messages. */
const stateless = (tick: number) => (url: string) => url.endsWith(`/${tick}-${tick}`)
  ? new Response(pack(record(1, 3, tick, tick).filter((_, i, all) => i < 3 || i === all.length - 1)))
  : undefined;

for (const spans of [[span(1, 1, 61)], [span(1, 1, 60), span(3, 9e6, 9e6)]]) {
  const { last } = spans.at(-1)!;
  test(`a seek to a last segment with only messages, at tick ${last}, shows the state before`, async (t) => {
    const c = new Cinema(t, () => spans, { position: Infinity });
    c.tamper = stateless(last);
    c.replay.paused = true;
    assert.deepEqual([(await c.watch(1)).at(-1), c.replay.ended, c.heard.at(-1)], [600, true, last]);
  });
}

test('a seek to another segment without a state also fetches only two', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 61), span(2, 62, 600)], { position: 2.04 }, 'http://page/#replay=secret');
  c.tamper = stateless(61);
  c.replay.paused = true;
  assert.deepEqual([(await c.watch(1)).at(-1), c.fetched.slice(1).length], [620, 2]);
});

test('a replay repeats the ticks of a restored world', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 89), { ...span(2, 31, 70), at: 3 }]);
  const all = [...range(1, 89), ...range(31, 70)];
  assert.deepEqual([(await c.watch(5)).at(-1), c.ticks, c.heard, c.replay.ended], [700, all, all, true]);
});

test('a replay plays without a list that was added since', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const c = new Cinema(t, () => [span(1, 1, 15)]);
  c.match.onAdd('nets', () => assert.fail());
  assert.deepEqual([(await c.watch(1)).at(-1), c.client.phase], [150, 'playing']);
});

test('a viewpoint ends before its running match, and is then polled slowly', async (t) => {
  const c = Object.assign(new Cinema(t, () => [span(1, 1, 900)]), { live: true, end: 1 });
  await c.watch(1.5);
  assert.ok(c.replay.ended);
  await c.watch(30);
  c.fetched = [];
  await c.watch(10);
  assert.equal(c.fetched.length, 2);
});

test('a fast replay slows down before a live end', async (t) => {
  const c = Object.assign(new Cinema(t, () => [span(1, 1, 300)]), { live: true });
  c.replay.speed = 4;
  await c.watch(3.5);
  assert.equal(Math.floor(c.replay.position), 6);
});

test('a viewer stays with a busy cache, and returns to one that was down', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 9000)]);
  const hosts = () => [...new Set(c.fetched.splice(0).map((url) => new URL(url).host))];
  c.tamper = (url) => (url.includes('//a/') && url.endsWith('61-120') ? problem(503, 'unavailable') : undefined);
  await c.watch(9);
  assert.deepEqual([c.fetched.length < 12, hosts()], [true, ['a']]);
  await c.watch(15);
  c.fetched = [];
  await c.watch(60);
  assert.deepEqual(hosts(), ['b', 'a']);
});

test('a replay has ended with its last state, and not before', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 57)]);
  const ended: number[] = [];
  c.replay.speed = 16;
  c.client.on('tick', (v) => c.replay.ended && ended.push(v.tick));
  await c.watch(0.5);
  assert.deepEqual(ended, [57]);
});

test('a listener may seek', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 60)]);
  c.replay.speed = 16;
  c.client.on('tick', (v) => v.tick === 5 && c.replay.seek(0));
  await c.watch(0.5);
  assert.deepEqual(c.ticks.slice(0, 10), [...range(1, 5), ...range(1, 5)]);
});

for (const growth of [60, 25]) {
  test(`a running match that grows by ${growth} ticks plays without stutter`, async (t) => {
    const last = (now: number) => Math.min(900, Math.floor((now * 0.03) / growth) * growth);
    const c = new Cinema(t, (now) => (last(now) > 0 ? [span(1, 1, last(now))] : []));
    c.live = true;
    await c.watch(0.5);
    assert.equal(c.client.status.next, 'wait');
    await c.watch(6);
    await c.watchSmoothly(24);
    c.live = false;
    await c.watch(8);
    assert.deepEqual([c.ticks, c.heard, c.replay.ended], [range(1, 900), range(1, 900), true]);
    assert.ok(c.fetched.filter((url) => url.endsWith('secret')).length <= 32);
  });
}

test('a hidden tab plays on, and a suspended one does not run ahead', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 900)]);
  await c.watch(0.5);
  for (let i = 0; i < 10; i++) await c.pass(1000);
  assert.equal(Math.floor(c.replay.position), 10);
  await c.pass(3600_000);
  await c.watch(1);
  assert.ok(c.replay.position < 16);
  assert.deepEqual(c.heard, range(1, c.client.tick));
});

test('a replay waits out an outage, and goes on at another node', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 180)]);
  await c.watch(1);
  c.tamper = () => problem(503, 'unavailable');
  await c.watch(4);
  assert.deepEqual([c.client.status.text, c.client.status.next], ['no: unavailable', 'connect']);
  c.tamper = (url) => void assert.ok(url.startsWith('http://b/'));
  await c.watch(15);
  assert.deepEqual([c.ticks, c.client.status.text], [range(1, 180), '']);
});

test('a replay sends nothing, and leaves the stored seat alone', async (t) => {
  const c = new Cinema(t, () => [span(1, 1, 600)]);
  c.match.input(() => assert.fail('the input was read'));
  await c.watch(1);
  assert.equal(c.client.command('x'), 0);
  await assert.rejects(bind(c.client).call('serve', {}), /a replay takes no commands/);
  c.client.leave();
  c.fetched = [];
  await c.watch(5);
  assert.deepEqual([c.stored, c.fetched, c.client.phase], [[], [], 'ended']);
});

const second = () => record(1, 2, 61, 120);
const badSegments: [string, RegExp, () => Response][] = [
  ['a flipped bit', /damaged at 2 s/, () => new Response(pack(second()).map((b, i) => (i === 99 ? b ^ 1 : b)))],
  ['a missing welcome', /damaged at 2 s/, () => new Response(pack(second().slice(1)))],
  ['other ticks', /damaged at 2 s/, () => new Response(pack(record(1, 1, 1, 60)))],
  ['a wrong hash', /damaged at 2 s/, () => new Response(pack([second()[0]!, [61, frame({ tick: 61, hash: 1 })]]))],
  ['no intact copy', /no: replay-damaged/, () => problem(500, 'replay-damaged')],
  ['an expired link', /no: unauthorized/, () => problem(401, 'unauthorized')],
];
for (const [name, text, response] of badSegments) {
  test(`a replay plays up to a segment with ${name}, and says why it ends`, async (t) => {
    const c = new Cinema(t, () => [span(1, 1, 60), span(2, 61, 120)]);
    c.tamper = (url) => (url.endsWith('61-120') ? response() : undefined);
    await c.watch(3);
    assert.match(c.client.status.text, text);
    assert.deepEqual([c.client.phase, c.client.status.next, c.heard.length], ['ended', 'stop', 60]);
  });
}

const misfits: [RegExp, { minClient?: number; o?: ReplayOptions; link?: string; use?: (c: Cinema) => void }][] = [
  [/too old/, { minClient: 3 }],
  [/of the game pong, not chess/, { o: { game: 'chess' } }],
  [/nothing from the viewpoint team-9/, { o: { viewpoint: 'team-9' } }],
  [/malformed/, { link: encodeURIComponent('http://c/v1/replays/secret') }],
  [/of version \d of the game \(no nets\)/, {
    use: (c) => c.page.dispatchEvent(Object.assign(new Event('error'), { error: new TypeError('no nets') })),
  }],
  [/has no rows of kind net/, { use: (c) => assert.throws(() => c.client.rows('net')) }],
];
for (const [text, { minClient, o, link, use }] of misfits) {
  test(`a replay that cannot be shown says so: ${text.source}`, async (t) => {
    t.mock.method(console, 'warn', () => {});
    const c = new Cinema(t, () => [span(1, 1, 60, minClient)], o, link);
    await c.watch(0.5);
    use?.(c);
    await c.watch(0.1);
    assert.match(c.client.status.text, text);
    assert.deepEqual([c.client.phase, !!c.client.status.outdated], ['ended', !!minClient]);
  });
}

test('a live viewpoint holds from the next state until the next welcome, and is not predicted', async (t) => {
  const rig = new Rig(t).join();
  const { client } = rig;
  const seen: number[] = [];
  client.on('viewpoint', (v) => seen.push(v.player));
  await client.predict('thing', { mine: () => true, step: (is) => is });
  rig.pongs(20);
  rig.socket.say(viewpoint(3));
  assert.deepEqual([client.replay, client.viewpoint], [null, { player: 0, team: 0, overview: false }]);
  assert.notEqual(client.predictedTick, client.drawnTick);
  rig.key(101);
  assert.deepEqual([client.viewpoint.player, client.player, client.predictedTick], [3, 7, client.drawnTick]);
  rig.socket.lose();
  rig.pass(10);
  rig.join({}, 102);
  assert.deepEqual(seen, [3, 0]);
});
