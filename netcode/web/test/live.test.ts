// Live objects: they and their events agree with the immutable state.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { TypedMatch } from '../src/index.js';
import type { Live, LiveState } from '../src/live.js';
import { bind, connect, liveState } from './subject.js';
import { kindSpec, random, type Value, Viewer, World } from './world.js';

const OWN = 0x80000007;
const NEAR = 0x20000000;
const SPECS = {
  root: kindSpec('state', '$input', 'clock', 'wind.x', 'dice.0', 'dice.1'),
  unit: kindSpec('state/units[]', '$at', 'id:', '~pos.x', 'name:s', 'kind:s'),
  secret: kindSpec('state/units[]~1', 'secret.n'),
  item: kindSpec('state/units[]/bag[]', '$in', '$at', 'n'),
  rat: kindSpec('state/units[]/asRat?', '$in', 'hp'),
  flea: kindSpec('state/units[]/asRat?/fleas[]', '$in', '$end', '0', '1'),
  log: kindSpec('state/log[]', '$end', '0', '1', '2'),
  sign: kindSpec('state/signs{}', '$key:s', 'n'),
  win: kindSpec('state/wins{}', '$key', ':'),
  seat: kindSpec('state/seats[8]', '$at', 'n'),
  boss: kindSpec('state/boss?', 'id:', 'hp'),
  guest: kindSpec('state/guests[]', '$at', 'mapKey:s', 'chips'),
  bet: kindSpec('state/bets[]', '$at', 'mapKey', 'value'),
  hand: kindSpec('state/hands[]', '$at', 'mapKey'),
  card: kindSpec('state/hands[]/value[]', '$in', '$end', '0', '1'),
  match: kindSpec('overtime.match', 'state', 'round'),
};
const DESCRIPTION = {
  ids: {
    'state/units[]': 'id', 'state/boss?': 'id', 'state/guests[]': 'mapKey', 'state/bets[]': 'mapKey',
    'state/hands[]': 'mapKey',
  },
  variants: { 'state/units[]/asRat?': 'Rat' },
  entries: { 'state/guests[]': false, 'state/bets[]': true, 'state/hands[]': true },
};
type Name = keyof typeof SPECS;

/** A match whose rows a test edits. */
class Table {
  readonly world = new World(Object.values(SPECS), [OWN, NEAR]);
  readonly viewer: Viewer;
  readonly match: TypedMatch<any>;
  private keyframe = true;
  private resumed = false;

  constructor(private readonly t: TestContext) {
    t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
    this.viewer = new Viewer(connect);
    this.match = bind<any>(this.viewer.client);
    t.after(() => this.viewer.client.close());
    this.world.description = DESCRIPTION;
    this.put('root', 1, [0, 0, 0, 1, 1]);
    this.put('match', 1, [1, 1]);
    this.viewer.socket.open();
    this.viewer.socket.say(this.world.welcome());
  }

  /** Without values, it removes the row. */
  put(name: Name, key: number, values?: Value[], channel = 0): void {
    const kind = Object.keys(SPECS).indexOf(name);
    for (const rows of this.world.channels.values()) rows.delete(kind * 2 ** 26 + key);
    if (values) this.world.channels.get(channel)!.set(kind * 2 ** 26 + key, { kind, values });
  }

  reconnect(newNode: boolean): void {
    this.viewer.socket.lose();
    this.t.mock.timers.tick(500);
    this.viewer.socket.open();
    this.viewer.socket.say(this.world.welcome(newNode));
    this.keyframe ||= newNode;
    this.resumed = true;
  }

  step(): void {
    this.world.step();
    this.viewer.now += 1000 / 30;
    this.viewer.socket.say(...this.world.messages(this.keyframe, this.keyframe || this.resumed));
    this.keyframe = this.resumed = false;
    assert.equal(this.viewer.client.tick, this.world.tick);
  }
}

function edit(table: Table, roll: (n: number) => number, units: number): void {
  const put = (name: Name, key: number, values: Value[], channel = 0) =>
    table.put(name, key, roll(4) > 0 ? values : undefined, channel);
  const [key, small] = [1 + roll(units), 1 + roll(8)];
  const putUnit = (id: number) => {
    const isRat = roll(3) > 0;
    const values = [roll(8) ? 0 : roll(3), id, roll(50), `name ${roll(2)}`, isRat ? 'Rat' : 'Bat'];
    put('unit', id, values, roll(4) ? 0 : NEAR);
    table.put('rat', id, isRat ? [id, roll(2)] : undefined);
  };
  const edits = [
    () => table.put('root', 1, [0, roll(2), roll(2), roll(2), roll(2)]),
    () => putUnit(key),
    () => putUnit(small),
    () => Array.from({ length: roll(20) }, (_, i) => putUnit(key + i)),
    () => put('secret', small, [roll(2)], OWN),
    () => put('item', 1 + roll(20), [small, roll(2), roll(3)]),
    () => put('flea', small, [small, 1 + roll(2), roll(2), roll(2)]),
    () => put('log', 1, [1 + roll(3), roll(2), roll(2), roll(2)]),
    () => put('sign', small, [`sign ${(small * 5) % 9}`, roll(2)]),
    () => put('win', small, [(small * 5) % 9, roll(3)]),
    () => put('seat', small, [small - 1, roll(2)]),
    () => put('boss', 1, [roll(2), roll(2)]),
    () => put('guest', small, [roll(3), `guest ${small}`, roll(2)]),
    () => put('bet', small, [roll(3), small, roll(2)]),
    () => put('hand', small, [roll(2), small]),
    () => put('card', small, [small, 1 + roll(2), roll(2), roll(2)]),
  ];
  edits[roll(edits.length)]!();
}

const isObject = (v: unknown): v is any => typeof v === 'object' && v !== null;

/** The members of an object, an array or a map, without those that are null or undefined. */
function present(v: any): Map<unknown, unknown> {
  const pairs = v instanceof Map || Array.isArray(v) ? [...v.entries()] : Object.entries(v);
  return new Map(pairs.filter(([, x]) => (x ?? null) !== null));
}

/** A deep copy in which maps are lists of pairs, so that their order counts. */
function plain(v: any, name = ''): unknown {
  if (!isObject(v)) return v;
  if (Array.isArray(v)) return v.map((x) => plain(x));
  const pairs = v instanceof Map ? [...v] : Object.entries(v);
  if (v instanceof Map || name === 'signs' || name === 'wins') return pairs.map(([key, x]) => [key, plain(x)]);
  return Object.fromEntries(pairs.map(([key, x]) => [key, plain(x, key)]));
}

/** What a page knows of an object from its callbacks alone. */
class Shadow {
  readonly members = new Map<unknown, unknown>();
  readonly items: unknown[] = [];
  changes = 0;
  gone = false;
  private before: string;

  constructor(private readonly live: LiveState<any>, readonly object: any, private readonly all: Map<object, Shadow>) {
    assert.ok(!all.has(object), 'an object enters once');
    all.set(object, this);
    this.before = JSON.stringify(plain(object));
    live.onChange(object, () => this.changes++);
    live.onGone(object, () => {
      assert.ok(!this.gone && this.items.length === 0, 'it goes once, and after its elements');
      this.gone = true;
    });
    if (object instanceof Map || object.length === 8) this.followKeys();
    else if (Array.isArray(object)) this.followList();
    else this.followFields();
  }

  private enter(value: unknown): unknown {
    if (isObject(value)) void new Shadow(this.live, value, this.all);
    return value;
  }

  private left(value: unknown, known: unknown): void {
    assert.equal(value, known);
    assert.ok(!isObject(value) || this.all.get(value)!.gone);
  }

  private followKeys(): void {
    this.live.onAdd(this.object, (value, key) => {
      assert.ok(!this.members.has(key));
      this.members.set(key, this.enter(value));
    });
    this.live.onRemove(this.object, (value, key) => {
      this.left(value, this.members.get(key));
      this.members.delete(key);
    });
  }

  private followList(): void {
    this.live.onAdd(this.object as unknown[], (value, i) => this.items.splice(i, 0, this.enter(value)));
    this.live.onRemove(this.object as unknown[], (value, i) => this.left(value, this.items.splice(i, 1)[0]));
  }

  private followFields(): void {
    for (const name of new Set([...Object.keys(this.object), 'secret'])) {
      this.live.onField(this.object, name, (value, before) => {
        assert.ok(!this.members.has(name) || value !== before, 'only differences are reported');
        this.left(before, this.members.get(name));
        this.members.set(name, this.enter(value));
      });
    }
  }

  /** Follows each update. `exact` is false if elements may have been replaced by equal ones. */
  check(exact: boolean): void {
    const { object, members, items } = this;
    if (Array.isArray(object) && object.length !== 8) {
      if (items.some(isObject)) items.sort((a, b) => object.indexOf(a) - object.indexOf(b)); // a move is no event
      assert.ok(items.length === object.length && items.every((x, i) => x === object[i]));
    } else {
      const expected = present(object);
      assert.ok(present(members).size === expected.size && [...expected].every(([key, x]) => members.get(key) === x));
    }
    const now = JSON.stringify(plain(object));
    if (now !== this.before) assert.equal(this.changes, 1);
    else assert.ok(this.changes <= (exact ? 0 : 1));
    [this.before, this.changes] = [now, 0];
  }
}

async function playAtRandom(t: TestContext, seed: number): Promise<void> {
  const roll = random(seed);
  const table = new Table(t);
  const { match, world, viewer: { client } } = table;
  const draws = seed % 2 === 0;
  const units = seed % 3 === 0 ? 100 : 10;
  for (let i = 0; i < 30; i++) edit(table, roll, units);
  table.step();
  const live = await liveState(match);
  const shadows = new Map<object, Shadow>();
  const { object: root } = new Shadow(live, live.state, shadows);
  let round = 1;
  let shownRound = 1;
  let at = world.tick;
  const identified = () => new Map<string, object>([
    ...root.units.map((unit: any) => [`${unit.kind} ${unit.id}`, unit]), ...root.guests, ...root.signs, ...root.hands,
  ]);
  if (draws) match.frame(at);
  for (let step = 0; step < 200; step++) {
    const before = identified();
    for (let edits = roll(3) * roll(5); edits > 0; edits--) edit(table, roll, units);
    if (roll(25) === 0) table.put('match', 1, [1, ++round]);
    if (roll(15) === 0) table.reconnect(roll(2) === 0);
    table.step();
    if (draws && roll(4) === 0) continue;
    at = Math.max(at, world.tick - roll(9) / 3);
    const state = draws ? match.frame(at) : match.state;
    assert.deepEqual(plain(root), plain(state), `step ${step}`);

    const now = (draws ? client.sharedRows('overtime.match', at)[0] : client.state.one('overtime.match'))!['round']!;
    for (const [name, object] of identified()) {
      if (before.has(name)) assert.equal(object === before.get(name), now === shownRound, `${name} in step ${step}`);
    }
    for (const [object, shadow] of shadows) {
      if (shadow.gone) shadows.delete(object);
      else shadow.check(now === shownRound && !hasItems(object));
    }
    assert.equal(shadows.size, countObjects(root), 'all that has left is reported as gone');
    shownRound = now;
  }
  assert.ok(round > 1);
}

/** The items of a bag have no ids, so equal ones may take each other's place. */
const hasItems = (v: any): boolean =>
  'units' in v || 'bag' in v || (Array.isArray(v) && v.length !== 8 && v.some(isObject));

const countObjects = (v: unknown): number =>
  isObject(v) ? [...present(v).values()].reduce((n: number, x) => n + countObjects(x), 1) : 0;

for (let seed = 1; seed <= 6; seed++) {
  test(`live objects follow random edits, reconnects and rounds, seed ${seed}`, (t) => playAtRandom(t, seed));
}

interface Unit {
  readonly id: number;
  readonly pos: { readonly x: number };
  readonly name: string;
  readonly bag: readonly { readonly n: number }[];
}

interface Game {
  state: {
    readonly clock: number;
    readonly units: readonly (Unit & ({ readonly kind: 'Rat'; readonly hp: number } | { readonly kind: 'Bat' }))[];
    readonly log: readonly number[];
    readonly signs: { readonly [key: string]: { readonly n: number } };
    readonly wins: { readonly [key: string]: number };
    readonly guests: ReadonlyMap<string, { readonly chips: number }>;
    readonly bets: ReadonlyMap<number, number>;
  };
  commands: object;
  messages: object;
  input: object;
  result: unknown;
}

async function start(t: TestContext, fill: (table: Table) => void) {
  const table = new Table(t);
  const match: TypedMatch<Game> = table.match;
  const pending = liveState(match);
  fill(table);
  table.step();
  const calls: string[] = [];
  const step = () => (table.step(), calls.splice(0).join());
  return { table, match, live: await pending, calls, step };
}

const putBat = (table: Table, id: number, x = 0) => table.put('unit', id, [0, id, x, 'a', 'Bat']);

test('an update reports removals, additions, fields and changes in that order, with types', async (t) => {
  const { table, live, calls, step } = await start(t, (table) => {
    for (const id of [1, 2]) putBat(table, id);
    table.put('item', 1, [1, 0, 7]);
  });
  const follow = (unit: Live<Unit>) => {
    live.onField(unit.pos, 'x', (x, before) => calls.push(`x ${before?.toFixed()} ${x.toFixed()}`));
    live.onChange(unit, () => calls.push(`changed ${unit.id}`));
    live.onRemove(unit.bag, (item) => calls.push(`dropped ${item.n}`));
    live.onGone(unit, () => calls.push(`gone ${unit.id}`));
  };
  live.onField(live.state, 'clock', (clock) => calls.push(`clock ${clock}`), { immediate: false });
  live.onAdd(live.state.units, (unit, i) => {
    calls.push(`added ${unit.id} at ${i.toFixed()} of ${live.state.units.length}`);
    if (unit.kind === 'Rat') live.onField(unit, 'hp', (hp) => calls.push(`hp ${hp.toFixed()}`));
    else follow(unit);
  });
  live.onRemove(live.state.units, (unit) => calls.push(`removed ${unit.id}`));
  assert.equal(step(), 'added 1 at 0 of 2,x undefined 0,added 2 at 1 of 2,x undefined 0');

  table.put('root', 1, [0, 5, 0, 1, 1]);
  table.put('unit', 1, [0, 1, 0, 'a', 'Rat']);
  table.put('rat', 1, [1, 9]);
  putBat(table, 2, 4);
  assert.equal(step(), 'dropped 7,gone 1,removed 1,added 1 at 0 of 2,hp 9,clock 5,x 0 4,changed 2');
  table.reconnect(true);
  assert.equal(step(), '');
  // @ts-expect-error -- only a rat has this field
  live.onField(live.state.units[1]!, 'hp', () => {});
});

test('maps are sorted as on the server, and ordered ones keep their order and their keys', async (t) => {
  const names = ['a', 'ab', '\ud7ff', '\ufb01', '\u{1f600}'];
  const { table, match, live, calls, step } = await start(t, (table) => {
    names.forEach((name, i) => table.put('sign', 9 - i, [name, i]));
    [10, -1, 9].forEach((key, i) => table.put('win', i + 1, [key, 1]));
    ['zoe', '7', 'ann'].forEach((name, i) => table.put('guest', 9 - i, [i, name, i]));
    table.put('bet', 1, [0, 30, 2]);
  });
  const { signs, wins, guests, bets } = live.state;
  assert.deepEqual([Object.keys(match.state!.signs), [...signs.keys()]], [names, names]);
  assert.deepEqual([[...wins.keys()], wins.get(10), wins.has('9')], [['-1', '9', '10'], 1, true]);
  assert.deepEqual([...match.state!.guests], [['zoe', { chips: 0 }], ['7', { chips: 1 }], ['ann', { chips: 2 }]]);
  assert.deepEqual([guests.size, guests.get('ann')?.chips, match.state!.bets.get(30)], [3, 2, 2]);

  match.onAdd('bets', (bet, key) => calls.push(`+${bet.toFixed()}@${key.toFixed()}`));
  live.onReplace(bets, (bet, before, key) => calls.push(`${before.toFixed()}>${bet.toFixed()}@${key.toFixed()}`));
  live.onReplace(live.state.log, (line, before, i) => calls.push(`${before}>${line}@${i}`));
  table.put('log', 1, [2, 1, 1, 0]);
  assert.equal(step(), '+2@30');
  const { guests: kept } = match.state!;
  table.put('log', 1, [3, 1, 4, 0]);
  table.put('bet', 1, [0, 30, 3]);
  assert.equal(step(), '1>4@1,2>3@30,+3@30');
  assert.equal(match.state!.guests, kept);
});

test('live objects are interpolated once the page draws', async (t) => {
  const { table, match, live, step } = await start(t, (table) => putBat(table, 1));
  const [bat] = live.state.units;
  match.frame(table.world.tick);
  putBat(table, 1, 10);
  step();
  assert.equal(bat!.pos.x, 0);
  match.frame(table.world.tick - 0.5);
  assert.equal(bat!.pos.x, 5);
  assert.equal((await liveState(match)).state.units.length, 1, 'without waiting for another frame');
});

test('callbacks can be stopped, also by each other', async (t) => {
  const { table, match, live, calls, step } = await start(t, () => {});
  live.onAdd(live.state.units, () => stopSecond());
  const stopSecond = live.onAdd(live.state.units, () => calls.push('second'));
  live.onAdd(live.state.units, (unit) => {
    calls.push(`third ${unit.id}`);
    if (unit.id === 2) live.stop();
  });
  for (const id of [1, 2, 3]) putBat(table, id);
  assert.equal(step(), 'third 1,third 2');
  putBat(table, 4);
  assert.deepEqual([step(), live.state.units.length], ['', 3]);
  assert.throws(() => live.onChange(match.state!, () => {}), /not from match.state/);
  assert.throws(() => live.onAdd(live.state as never, () => {}), /needs a list or a map/);
});

test('elements are removed when the player moves, and their lists stay', async (t) => {
  const { table, match, live, calls, step } = await start(t, (table) => putBat(table, 1));
  live.onAdd(live.state.units, (unit) => calls.push(`+${unit.id}`), { immediate: false });
  live.onRemove(live.state.units, (unit) => calls.push(`-${unit.id}`));
  match['moved']('');
  assert.deepEqual([calls, live.state.units], [['-1'], []]);
  table.reconnect(true);
  assert.equal(step(), '-1,+1');
});

test('a deploy that adds a field keeps the objects', async (t) => {
  const { table, live, calls, step } = await start(t, (table) => putBat(table, 1));
  live.onChange(live.state, () => calls.push('changed'), { immediate: true });
  assert.equal(step(), 'changed');
  table.world.description = { ...DESCRIPTION, types: {} }; // another layout, whose tree shares nothing
  table.reconnect(true);
  assert.equal(step(), '');
});

test('liveState rejects if the client ends without a state', async (t) => {
  const { match } = new Table(t);
  const pending = liveState(match);
  await Promise.resolve();
  match.client.close();
  await assert.rejects(pending);
  await assert.rejects(liveState(match));
});

test('liveState gets the first state although the page has stopped drawing', async (t) => {
  const table = new Table(t);
  table.match.frame();
  const pending = liveState(table.match);
  await Promise.resolve();
  putBat(table, 1);
  table.step();
  assert.equal((await pending).state.units.length, 1);
});

test('a callback that draws does not add an element that has gone', async (t) => {
  const { table, match, live, step } = await start(t, (table) => [1, 2].forEach((id) => putBat(table, id)));
  match.frame(table.world.tick);
  table.put('unit', 2);
  step();
  const seen: string[] = [];
  live.onRemove(live.state.units, (unit) => seen.push(`-${unit.id}`));
  live.onAdd(live.state.units, (unit) => {
    seen.push(`+${unit.id}`);
    match.frame(table.world.tick);
  });
  match.frame(table.world.tick);
  assert.deepEqual(seen, ['+1', '+2', '-2']);
});
