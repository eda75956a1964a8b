// A client that works from changes shows what the client of the last release shows.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SightFeed } from '../src/client/sight.js';
import * as current from '../src/index.js';
import { texts } from './frames.js';
import { repo } from './repo.js';
import { kindSpec, random, type Value, Viewer, World } from './world.js';

const plain = (await import(repo('.ci/api/released/client/overtime.js'))) as typeof current;

const OWN = 0x80000007;
const NEAR = 0x20000000;
const [ROOT, UNIT, SECRET, BAG, TILES, SIGN, SEAT, LOOSE] = [0, 1, 2, 3, 4, 5, 6, 7];
const specs = [
  kindSpec('state', '$input', 'round'),
  kindSpec('state/units[]', '$at', 'id:', '~pos.x', 'stats.hp', 'name:s'),
  kindSpec('state/units[]~1', 'secret'),
  kindSpec('state/units[]/bag[]', '$in', '$at', 'n'),
  kindSpec('state/tiles[]', '$end', '0', '1', '2'),
  kindSpec('state/signs{}', '$key', 'text:s'),
  kindSpec('state/seats[8]', '$at', 'n'),
  kindSpec('loose', '~x', 'aim'),
];

const rowId = (kind: number, key: number) => kind * 2 ** 26 + key;

/** Makes one random edit. */
function edit(world: World, roll: (n: number) => number, units: number): void {
  const all = world.channels.get(0)!;
  const put = (channel: number, kind: number, key: number, ...values: Value[]) => {
    if (kind !== LOOSE) for (const rows of world.channels.values()) rows.delete(rowId(kind, key));
    if (roll(5) > 0) world.channels.get(channel)!.set(rowId(kind, key), { kind, values });
    else world.channels.get(channel)!.delete(rowId(kind, key));
  };
  const key = 1 + roll(units);
  const small = 1 + roll(8);
  const item = 1 + roll(30);
  const edits = [
    () => all.set(1, { kind: ROOT, values: [0, roll(3)] }),
    () => put(roll(4) ? 0 : NEAR, UNIT, key, roll(8) ? 0 : roll(3), key, roll(50), roll(2), `name ${roll(9)}`),
    () => put(0, UNIT, small, 0, small, roll(50), roll(2), `name ${small}`),
    () => put(OWN, SECRET, small, roll(3)),
    () => put(0, BAG, item, small, roll(2), 3 * item + roll(3)),
    () => {
      const id = rowId(BAG, item); // the same key in two channels
      if (all.has(id)) world.channels.get(OWN)!.set(id, all.get(id)!);
    },
    () => put(0, SIGN, small, small * 7, `sign ${roll(30)}`),
    () => put(0, SEAT, small, small - 1, roll(3)),
    () => put([0, NEAR, OWN][roll(3)]!, LOOSE, small, roll(50), roll(50)),
    () => {
      const row = 1 + roll(40);
      if (all.has(rowId(TILES, row))) all.set(rowId(TILES, row), { kind: TILES, values: [3 * row, 1, roll(3), 1] });
    },
    () => {
      const length = roll(120);
      for (let row = 1; row <= 40; row++) {
        const values = [Math.min(length, 3 * row), ...(all.get(rowId(TILES, row))?.values.slice(1) ?? [0, 0, 0])];
        if (3 * row - 3 < length && roll(200) > 0) all.set(rowId(TILES, row), { kind: TILES, values });
        else all.delete(rowId(TILES, row));
      }
    },
    () => {
      for (let k = key; k < key + roll(80) && roll(60) > 0; k++) all.delete(rowId(UNIT, k));
    },
    () => {
      for (let k = key; k < key + 70 && roll(30) > 0; k++) put(0, UNIT, k, 0, k, 0, 1, 'many');
    },
  ];
  edits[roll(edits.length)]!();
}

function freeze<T>(v: T): T {
  if (typeof v === 'object' && v !== null && !Object.isFrozen(v)) Object.values(Object.freeze(v)).forEach(freeze);
  return v;
}

/** Asserts that the parts of a state that equal those of the one before are the same objects. */
function assertShared(before: any, after: any): void {
  const shared = (a: unknown, b: unknown) => assert.ok(a === b || JSON.stringify(a) !== JSON.stringify(b));
  shared(before, after);
  for (const name of ['units', 'tiles', 'signs', 'seats']) shared(before[name], after[name]);
  for (const key of Object.keys(after.signs)) shared(before.signs[key], after.signs[key]);
  const units = new Map<number, any>(before.units.map((u: any) => [u.id, u]));
  for (const unit of after.units) {
    const old = units.get(unit.id);
    shared(old, unit);
    for (const name of ['bag', 'stats']) shared(old?.[name], unit[name]);
  }
}

/** Rows in a form that depends neither on the client's numbers of texts nor on the order of channels. */
function described(client: current.Client, rows: readonly current.Entity[]): string[] {
  assert.ok(rows.every((row, i) => i === 0 || rows[i - 1]!.id <= row.id), 'rows ascend by id');
  return rows.map((row) => JSON.stringify(row, (name, v) => (name.endsWith(':s') ? client.text(v) : v))).sort();
}

/** The rows as the prediction module gets them. */
function plainSight(view: current.View): string[] {
  return Array.from(view.rows(), ({ channel, row }) =>
    [channel, row.id, row.kind.number, 0, ...row.values, ...row.moved].join()).sort();
}

/** The rows that a prediction module has after a request. */
function afterRequest(rows: number[][], [, whole, count, ...words]: number[], kinds: readonly current.Kind[]) {
  const dropped = new Set(words.splice(0, count));
  const all = rows.filter((row) => !whole && !dropped.has(row[1]!));
  while (words.length > 0) {
    const { fields, linear } = kinds[words[2]!]!;
    all.push(words.splice(0, 4 + fields.length + linear.length));
  }
  return all;
}

function playAtRandom(t: TestContext, seed: number): void {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  const roll = random(seed);
  const world = new World(specs, [OWN, NEAR]);
  world.channels.get(0)!.set(1, { kind: ROOT, values: [0, 0] });
  const viewers = [new Viewer(current.connect), new Viewer(plain.connect)] as const;
  const [{ client }, { client: plainClient }] = viewers;
  const [match, plainMatch] = [current.bind<any>(client), plain.bind<any>(plainClient)];
  const say = (messages: ArrayBuffer[]) => viewers.forEach((v) => v.socket.say(...messages));
  const open = (newNode: boolean) => (viewers.forEach((v) => v.socket.open()), say([world.welcome(newNode)]));
  const feed = new SightFeed();
  let fed: number[][] = [];
  let patches = 0;

  const watched = new Map<number, current.Entity>();
  client.onAdd('state/units[]', (row, id) => watched.set(id, row));
  client.onChange('state/units[]', (row, _, id) => watched.set(id, row));
  client.onRemove('state/units[]', (_, id) => watched.delete(id));
  const listed = { units: new Set<number>(), tiles: [] as number[] };
  match.onAdd('units', (u: any) => listed.units.add(u.id));
  match.onRemove('units', (u: any) => listed.units.delete(u.id));
  match.onAdd('tiles', (tile: any, i: any) => listed.tiles.splice(i, 0, tile));
  match.onRemove('tiles', (_: any, i: any) => listed.tiles.splice(i, 1));

  open(false);
  let last: { state?: unknown; frame?: unknown } = {};
  let earlier: { rows: ReadonlyMap<number, current.Row>; text: string } | undefined;
  for (let step = 0; step < 100; step++) {
    for (let ticks = roll(8) === 0 ? 2 + roll(3) : 1; ticks > 0; ticks--) { // frames in between are lost
      for (let edits = roll(3) * roll(6); edits > 0; edits--) edit(world, roll, seed % 2 ? 12 : 200);
      world.step();
      for (const v of viewers) v.now += 1000 / 30;
    }
    const reconnects = step > 0 && roll(15) === 0;
    const newNode = reconnects && roll(2) === 0;
    if (reconnects) {
      for (const v of viewers) v.socket.lose();
      t.mock.timers.tick(500);
      open(newNode);
    }
    const keyframe = step === 0 || newNode || roll(25) === 0;
    say(world.messages(keyframe, keyframe || reconnects));
    assert.deepEqual([client.tick, plainClient.tick], [world.tick, world.tick]);
    if (step === 20) for (const c of [client, plainClient]) c.smooth('loose', 'aim');

    if (earlier) assert.equal(JSON.stringify([...earlier.rows].map(([id, r]) => [id, r.values.join()])), earlier.text);
    const { rows } = [...client.state.parts].at(-1)!;
    earlier = { rows, text: JSON.stringify([...rows].map(([id, r]) => [id, r.values.join()])) };
    const { words } = feed.next(client.state, client.state.textTable);
    patches += 1 - words[1]!;
    fed = afterRequest(fed, words, client.state.kinds);
    assert.deepEqual(fed.map((row) => row.join()).sort(), plainSight(client.state));
    for (const row of client.state.each('state/units[]')) assert.deepEqual(watched.get(row.id), row);
    if (roll(4) === 0) continue; // a page need not look at every state

    const at = world.tick + 1 - roll(12) / 3;
    const now = { state: freeze(match.state), frame: freeze(match.frame(at)) };
    assert.deepEqual(now.state, plainMatch.state);
    if (last.state) assertShared(last.state, now.state);
    if (last.frame) assertShared(last.frame, now.frame);
    last = now;
    assert.deepEqual([listed.units, listed.tiles], [new Set(now.frame.units.map((u: any) => u.id)), now.frame.tiles]);
    const expected: any = plainMatch.frame(at);
    const units = expected.units.filter((u: any) => watched.has(rowId(UNIT, u.id))); // not after their onRemove
    assert.deepEqual(now.frame, { ...expected, units });
    for (const kind of ['loose', 'state/signs{}']) {
      assert.deepEqual(described(client, client.rows(kind, at)), described(plainClient, plainClient.rows(kind, at)));
      const newest = (c: current.Client) => described(c, c.state.each(kind));
      assert.deepEqual(newest(client), newest(plainClient));
    }
  }
  assert.ok(patches > 70);
  for (const v of viewers) v.client.close();
}

for (let seed = 1; seed <= 6; seed++) {
  test(`random edits, lost frames, resumes and keyframes, seed ${seed}`, (t) => playAtRandom(t, seed));
}

test('lists that arrive whole can change afterwards, also with a key in two channels', (t) => {
  const world = new World([specs[ROOT]!, kindSpec('state/units[]', '$at', 'id:', '~x'), specs[BAG]!], [OWN]);
  const [all, own] = [world.channels.get(0)!, world.channels.get(OWN)!];
  const putUnit = (key: number, x: number) => all.set(rowId(1, key), { kind: 1, values: [key % 3, key, x] });
  const putItem = (key: number, n: number, to = all) => to.set(rowId(2, key), { kind: 2, values: [1 + key % 7, 0, n] });
  const putAll = () => {
    all.set(1, { kind: ROOT, values: [0, 0] });
    for (let key = 1; key <= 600; key++) for (const put of [putUnit, putItem]) put(key, key);
  };
  const viewers = [new Viewer(current.connect), new Viewer(plain.connect)] as const;
  const [match, plainMatch] = [current.bind<any>(viewers[0].client), plain.bind<any>(viewers[1].client)];
  const welcome = world.welcome();
  for (const v of viewers) {
    t.after(() => v.client.close());
    v.socket.open();
    v.socket.say(welcome);
  }
  [
    putAll,
    () => putItem(5, 0),
    () => (putUnit(600, 0), putUnit(601, 0), all.delete(rowId(1, 2))),
    () => putUnit(2, 9),
    () => putItem(9, 9, own),
    () => (all.clear(), own.clear(), all.set(1, { kind: ROOT, values: [0, 0] })),
    () => (putAll(), putItem(300, 300, own)),
    () => all.delete(rowId(2, 300)),
    () => (putUnit(1, 0), own.clear()),
  ].forEach((change, step) => {
    change();
    world.step();
    const messages = world.messages(step === 0);
    for (const v of viewers) v.socket.say(...messages);
    assert.equal(viewers[0].client.tick, world.tick);
    assert.deepEqual(freeze(match.state), plainMatch.state, `step ${step}`);
    const rows = viewers.map((v) => v.client.state.each('state/units[]'));
    assert.deepEqual(rows[0], rows[1]);
  });
});

/** A client with 5,000 resting units, 3,000 tiles and one unit that moves in every tick. */
function largeMatch(t: TestContext) {
  const world = new World(specs);
  const all = world.channels.get(0)!;
  const putUnit = (key: number, x: number) => all.set(rowId(UNIT, key), { kind: UNIT, values: [0, key, x, 1, 'a'] });
  all.set(1, { kind: ROOT, values: [0, 0] });
  for (let key = 1; key <= 5000; key++) putUnit(key, 0);
  for (let row = 1; row <= 1000; row++) all.set(rowId(TILES, row), { kind: TILES, values: [3 * row, 0, 1, 2] });
  const viewer = new Viewer(current.connect);
  t.after(() => viewer.client.close());
  viewer.socket.open();
  viewer.socket.say(world.welcome());
  const step = () => {
    putUnit(2500, world.tick);
    world.step();
    viewer.socket.say(...world.messages(viewer.client.tick === 0));
  };
  step();
  return { client: viewer.client, match: current.bind<any>(viewer.client), all, step, socket: viewer.socket };
}

test('the prediction module gets only the rows that have changed', (t) => {
  const { client, step } = largeMatch(t);
  const feed = new SightFeed();
  const next = () => afterRequest([], feed.next(client.state, client.state.textTable).words, client.state.kinds);
  assert.equal(next().length, 6001);
  step();
  assert.equal(next().length, 1);
});

test('a frame of a large match decodes only the rows that have changed', (t) => {
  const { client, match, all, step } = largeMatch(t);
  const before = match.frame(client.tick);
  const tiles = client.sharedRows('state/tiles[]', client.tick);
  const decoded = t.mock.method(client, 'text'); // once for each unit that is decoded
  all.delete(rowId(UNIT, 7));
  step();
  const after = match.frame(client.tick);
  assert.deepEqual([after.units.length, decoded.mock.callCount()], [4999, 1]);
  assert.equal(after.tiles, before.tiles);
  assert.equal(client.sharedRows('state/tiles[]', client.tick), tiles);
});

test('a page may change what rows returns, and sort the lists of a frame', (t) => {
  const { client, match, all, step } = largeMatch(t);
  Object.assign(client.rows('state/units[]', client.tick)[0]!, { 'pos.x': 9 });
  Object.assign(client.state.each('state/units[]')[0]!, { 'pos.x': 9 });
  const before = match.frame(client.tick);
  before.units.reverse();
  before.tiles.reverse();
  all.set(rowId(TILES, 1), { kind: TILES, values: [3, 5, 1, 2] });
  step();
  assert.deepEqual(match.frame(client.tick), match.state);
  assert.deepEqual([match.state.units[0].pos.x, match.state.tiles.slice(0, 4)], [0, [5, 1, 2, 0]]);
});

test('a text that replaces another one reaches the rows that rest', (t) => {
  const { client, match, step, socket } = largeMatch(t);
  const names = () => [
    match.state.units[0].name,
    match.frame(client.tick).units[0].name,
    client.text(client.state.each('state/units[]')[0]!['name:s']!),
    client.text(client.rows('state/units[]', client.tick)[0]!['name:s']!),
  ];
  assert.deepEqual(names(), ['a', 'a', 'a', 'a']);
  for (const name of ['b', 'a']) {
    socket.say(texts({ 1: name }));
    step();
    assert.deepEqual(names(), [name, name, name, name]);
  }
});
