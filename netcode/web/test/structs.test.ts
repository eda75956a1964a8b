// Games of package structs: the tree, and typed input, commands and messages.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { parseLayout } from '../src/structs/layout.js';
import type { TypedMatch } from '../src/structs/match.js';
import { FakeClient, type Rows } from './fakeclient.js';
import { repo } from './repo.js';
import type { Game } from './structs.gen.js';

const fixture = JSON.parse(readFileSync(repo('game/structs/testdata/rows.json'), 'utf8'));
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Makes Go's JSON and the client's tree comparable. */
function normal(v: any): unknown {
  if (typeof v === 'bigint') return Number(v);
  if (typeof v !== 'object' || v === null) return v;
  const entries = Object.entries({ ...v.body, ...v }).filter(([name]) => name !== 'body');
  if (entries.length === 0) return null;
  if (Array.isArray(v)) return v.map(normal);
  const rename = (name: string) => (name === 'label' ? 'text' : name.toLowerCase());
  const value = (name: string, x: any) => (/^(f32|angle)$/i.test(name) ? Math.fround(x) : normal(x));
  return new Map(entries.map(([name, x]) => [/^-?\d+$/.test(name) ? Number(name) : rename(name), value(name, x)]));
}

const fixtureClient = () =>
  new FakeClient(
    Object.fromEntries(fixture.Kinds.map((k: any) => [k.Name, k.Fields.map((f: any) => f.Name)])),
    fixture.TypeInfo,
  );

function freeze<T>(v: T): T {
  if (typeof v === 'object' && v !== null) Object.values(Object.freeze(v)).forEach(freeze);
  return v;
}

test('builds the state that the server has, for every type', () => {
  const client = fixtureClient();
  const match = client.bind();
  assert.equal(match.state, undefined);
  for (const sample of fixture.Samples) {
    const rows: Rows = {};
    for (const [kind, id, ...values] of sample.Rows) {
      const { Name, Fields } = fixture.Kinds[kind];
      const fields = Fields.map((f: any, i: number) => [f.Name, f.Signed ? values[i] : values[i] >>> 0]);
      (rows[Name] ??= []).push({ id, ...Object.fromEntries(fields) });
    }
    client.texts = sample.Texts;
    client.step((client.drawn = rows));
    assert.deepEqual(normal(freeze(match.state)), normal(sample.State));
    assert.deepEqual(match.frame(), match.state);
    const before: unknown = match.state;
    client.fire('welcome', client.welcome);
    client.step();
    assert.equal(match.state, before);
  }
});

const table = {
  state: ['$input'],
  'state/players[]': ['$at', 'id:', 'pos.x:10', 'stats.wins'],
  'state/players[]~1': ['role:s'],
  'state/players[]/hand[]': ['$in', '$end', '0', '1'],
};
const player = (id: number, x = 0) => ({ id: 2 ** 26 + id, $at: 0, 'id:': id, 'pos.x:10': x, 'stats.wins': 0 });

test('unchanged parts keep their identity, and subscribers hear only of changes', async () => {
  const client = new FakeClient(table);
  const match = client.bind();
  const heard: unknown[] = [];
  client.texts = { 5: 'spy' };
  client.step({
    'state/players[]': [player(1), player(2), player(3)],
    'state/players[]~1': [{ id: 2 ** 27 + 2, 'role:s': 5 }],
    'state/players[]/hand[]': [{ id: 9, $in: 2, $end: 1, 0: 7, 1: 0 }],
  });
  match.subscribe((s) => heard.push(s));
  await settled();
  const before = match.state;
  assert.deepEqual(before.players[0], { id: 1, pos: { x: 0 }, stats: { wins: 0 }, hand: [] });
  client.step();
  client.step({ ...client.rows, 'state/players[]': [player(2, 15), player(3)] });
  const [moved, still] = match.state.players;
  assert.deepEqual(moved, { id: 2, pos: { x: 1.5 }, stats: { wins: 0 }, role: 'spy', hand: [7] });
  assert.ok(still === before.players[2] && moved.stats === before.players[1].stats && moved.hand === before.players[1].hand);
  assert.equal(before.players[1].pos.x, 0);
  assert.deepEqual(heard, [before, match.state]);
});

test('onAdd and onRemove follow what frame returns, also for a predicted element', () => {
  const client = new FakeClient(table);
  const match = client.bind();
  const sprites = new Set<number>();
  match.onAdd('players', (p: any) => sprites.add(p.id));
  match.onRemove('players', (p: any) => assert.ok(sprites.delete(p.id)));
  client.step({ 'state/players[]': [player(1)] });
  assert.deepEqual([...sprites], [1]);
  const draw = (...players: Record<string, number>[]) => {
    client.drawn = { ...client.rows, 'state/players[]': players };
    const drawn = match.frame().players;
    assert.deepEqual([...sprites], drawn.map((p: any) => p.id));
    return drawn;
  };
  const predicted = player(2 ** 31 + 4);
  draw(player(1), predicted);
  client.confirmed.set(predicted.id, player(8).id);
  client.step({ 'state/players[]~1': [{ id: 2 ** 27 + 8, 'role:s': 0 }] });
  assert.equal(draw(player(1), { ...player(8), id: predicted.id })[1].role, '');
  draw();
});

test('encodes the input as the server decodes it', () => {
  const client = fixtureClient();
  client.bind().input(() => ({ x: 3, y: NaN, aim: 1.5 * Math.PI, fire: true }));
  assert.deepEqual(client.read(), { axes: [32767, 0, -16384], buttons: 1 });
});

test('reads the rotations that the server has been given, and sends vectors and rotations', () => {
  const { fields, steps } = JSON.parse(readFileSync(repo('cluster/internal/tools/rowtypes/testdata/drones.json'), 'utf8'));
  const names: string[] = ['$input drift.x:f drift.y:f fire:b look.x:f look.y:f look.z:f look.w:f', ...fields];
  const layout = parseLayout([{ name: 'state', fields: names.map((name) => ({ name, bits: 32 })) }])!;
  const column = layout.root.parts[0]!.columns.find((c) => c.path[0] === 'rotation')!;
  for (const { input, after } of steps) {
    const q: any = column.decode(Object.fromEntries(names.map((name, i) => [name, after[i - 1]])) as any, () => '');
    const [x, y, z, w] = [input[3], ...input.slice(5, 8)];
    assert.ok(Math.abs(q.x * x + q.y * y + q.z * z + q.w * w) / Math.hypot(x, y, z, w) > 1 - 1e-7);
  }
  assert.deepEqual(layout.encodeInput({ look: { x: 0, y: -1, z: 0, w: 0 } }).axes, [0, 0, 0, -32767, 0, 0]);
});

test('a call gets its reply or its error, and never hangs', async () => {
  const client = new FakeClient(table);
  const match = client.bind();
  const calls = [match.call('buy', { count: 1 }), match.call('buy', {}), match.call('wave'), match.call('wave')];
  const outcomes: unknown[] = [];
  calls.forEach((c, i) => c.then((v) => (outcomes[i] = v), (e) => (outcomes[i] = `${e.code}: ${e.message}`)));
  const ids = client.sent.map((c) => /#(\w+)/.exec(c)![1]);
  assert.equal(client.sent[0], `buy#${ids[0]} {"count":1}`);
  client.say({ id: 'of an earlier page', value: 1 });
  client.say({ id: ids[0], value: { left: 2 } });
  client.say({ id: ids[1], error: 'sold out' });
  const ack = { 'overtime.ack': [{ command: 3 }] };
  for (let i = 0; i < 100; i++) client.step({ ...ack, 'overtime.match': [{ state: 3 }] }); // paused
  await settled();
  assert.deepEqual(outcomes, [{ left: 2 }, 'refused: sold out']);
  for (let i = 0; i < 31; i++) client.step(ack);
  client.phase = 'ended';
  client.fire('end', { text: 'the match is over' });
  await settled();
  assert.deepEqual(outcomes.slice(2), ['dropped: the game did not handle the command', 'ended: the match is over']);
  await assert.rejects(match.call('wave'), { name: 'CommandError', code: 'ended' });
  assert.equal(match.send('wave'), false);
});

test('a call to a service waits for its reply, unless messages are lost', async () => {
  const client = new FakeClient(table);
  const match = client.bind();
  const outcomes: unknown[] = [];
  for (const i of [0, 1]) match.call('wave').then((v) => (outcomes[i] = v), (e) => (outcomes[i] = e.code));
  const ids = client.sent.map((c) => /#(\w+)/.exec(c)![1]);
  const say = (json: object, missed: number) =>
    client.fire('message', { kind: 0, data: new TextEncoder().encode(JSON.stringify(json)), missed });
  const wait = async () => {
    for (let i = 0; i < 500; i++) client.step({ 'overtime.ack': [{ command: 2 }] });
    await settled();
  };
  say({ pending: ids[0] }, 5); // what was lost before it cannot be its reply
  say({ pending: ids[1] }, 0);
  say({ pending: 'of an earlier page' }, 0);
  await wait();
  assert.equal(outcomes.length, 0);
  say({ id: ids[0], value: 7 }, 1);
  await wait();
  assert.deepEqual(outcomes, [7, 'ended']);
});

test('bigints are exact in commands, replies, messages and results', async () => {
  const item = { id: true, parts: [[true]] };
  const client = new FakeClient(table, { replies: { use: item }, messages: { found: [item] }, result: { by: true } });
  const match = client.bind();
  const value = { id: 2n ** 64n - 1n, parts: { a: [-(2n ** 63n), 0n] }, note: 'a "1" \\', size: -1.5e-7 };
  const text = '{"id":18446744073709551615,"parts":{"a":[-9223372036854775808,0]},' +
    '"note":"a \\"1\\" \\\\","size":-1.5e-7}';
  const reply = match.call('use', value);
  const id = /#(\w+)/.exec(client.sent[0]!)![1];
  assert.equal(client.sent[0], `use#${id} ${text}`);
  client.sayText(`{"id":"${id}","value":${text}}`);
  assert.deepEqual(await reply, value);
  const heard: unknown[] = [];
  match.on('found', (m) => heard.push(m));
  client.sayText(`{"type":"found","value":[null,{},${text}]}`);
  client.sayText('{"by":90000000000000001,"points":3}', 1);
  assert.deepEqual([heard, match.result], [[[null, {}, value]], { by: 90000000000000001n, points: 3 }]);
});

test('a command that is too long or has no finite number is refused unsent', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const client = new FakeClient(table);
  const match = client.bind();
  await assert.rejects(match.call('aim', { to: [{ x: NaN }] }), { code: 'refused', message: /x is NaN/ });
  await assert.rejects(match.call('aim', -Infinity), { code: 'refused' });
  await assert.rejects(match.call('say', 'ü'.repeat(600)), { code: 'refused', message: /too long/ });
  assert.equal(match.send('aim', { x: Infinity }), false);
  assert.deepEqual([client.sent, warn.mock.callCount()], [[], 1]);
});

test('a call whose handler has panicked fails with its reply', async () => {
  const client = new FakeClient(table);
  const reply = client.bind().call('say', 'boom');
  client.say({ id: /#(\w+)/.exec(client.sent[0]!)![1], error: 'not handled', dropped: true });
  await assert.rejects(reply, { code: 'dropped', message: 'not handled' });
});

test('messages wait for their listener, and the result is kept', async () => {
  const client = new FakeClient(table);
  const match = client.bind();
  const heard: unknown[] = [];
  client.say({ type: 'hint', value: 1 });
  client.say({ type: 'other', value: 0 });
  client.fire('message', { kind: 0, data: new Uint8Array([255]) });
  match.on('hint', (h) => heard.push(h));
  client.say({ type: 'hint', value: 2 });
  match.onResult((r) => heard.push(r));
  client.say({ winner: 1 }, 1);
  await settled();
  assert.deepEqual(heard, [1, 2, { winner: 1 }]);
  assert.deepEqual(match.result, { winner: 1 });
});

/** Only compiled: the generated types accept what is right and refuse what is wrong. */
export async function typesOfAGame(match: TypedMatch<Game>): Promise<unknown[]> {
  const left: number = (await match.call('buy', { count: 1 })).left;
  const agent = match.state!.secrets.agents[0]!;
  const big: bigint = match.state!.all.scalars.u64;
  match.send('wave');
  match.on('soldOut', (m) => m.by.toFixed());
  match.input(() => ({ x: 1, fire: true }));
  match.onAdd('all', () => {});
  // @ts-expect-error a misspelt field
  match.send('buy', { cuont: 1 });
  // @ts-expect-error the argument is missing
  match.send('buy');
  // @ts-expect-error no such message
  match.on('sold', () => {});
  // @ts-expect-error only the owner has it
  const role: string = agent.own.role;
  // @ts-expect-error it is never sent
  return [left, big, role, agent.luck];
}
