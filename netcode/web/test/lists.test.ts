// Lists and maps of a game of package structs: their order, the identity of their elements, and their callbacks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { diff } from '../src/structs/diff.js';
import { FakeClient, type Rows } from './fakeclient.js';

/** Watches a list. The result applies rows, and returns the calls of the callbacks. */
function watch(kinds: Record<string, string[]>, list: string, description?: object) {
  const client = new FakeClient({ state: ['$input'], ...kinds }, description);
  const match = client.bind();
  const calls: string[] = [];
  const text = (e: any) => (typeof e === 'object' ? e.n : e);
  match.onAdd(list, (e, key) => calls.push(`+${text(e)}@${key}`));
  match.onRemove(list, (e, key) => calls.push(`-${text(e)}@${key}`));
  const step = (rows: Rows) => {
    client.step(rows);
    return calls.splice(0).join(' ');
  };
  return { client, match, step };
}

test('a list of plain values reports what enters and leaves it', () => {
  const { step } = watch({ 'state/bag.log[]': ['$end', '0', '1', '2', '3'] }, 'bag.log');
  const log = (...lines: number[]) =>
    step({ 'state/bag.log[]': [{ id: 1, $end: lines.length, ...(lines as object) }] });
  assert.equal(log(7, 8), '+7@0 +8@1');
  assert.equal(log(7, 8, 7), '+7@2');
  assert.equal(log(8, 7, 8), '-7@0 +8@2'); // a bounded log
  assert.equal(log(8, 8), '-7@1');
  assert.equal(log(9, 8, 8), '+9@0');
  assert.equal(log(), '-8@2 -8@1 -9@0');
});

test('a list that is watched late reports its elements without another tick', async () => {
  const client = new FakeClient({ state: ['$input'], 'state/log[]': ['$end', '0', '1'] });
  const match = client.bind();
  client.step({ 'state/log[]': [{ id: 1, $end: 2, 0: 7, 1: 8 }] });
  const added: unknown[] = [];
  match.onAdd('log', (line) => added.push(line));
  await Promise.resolve();
  assert.deepEqual(added, [7, 8]);
});

test('the edits turn one list into the other, and are the fewest', () => {
  let seed = 1;
  const random = (n: number) => (seed = (seed * 48271) % 0x7fffffff) % n;
  const common = (a: number[], b: number[]): number => {
    if (a.length === 0 || b.length === 0) return 0;
    return a[0] === b[0] ? 1 + common(a.slice(1), b.slice(1)) : Math.max(common(a.slice(1), b), common(a, b.slice(1)));
  };
  for (let i = 0; i < 2000; i++) {
    const size = i % 500 === 0 ? 3000 : 8;
    const randomList = () => Array.from({ length: random(size) }, () => random(3));
    const [before, after] = [randomList(), randomList()];
    const { removed, added } = diff(before, after);
    const list = before.filter((_, at) => !removed.includes(at));
    if (size === 8) assert.equal(list.length, common(before, after));
    for (const at of added) list.splice(at, 0, after[at]!);
    assert.deepEqual(list, after);
  }
});

test('a changed plain value in a map or an array is removed and added', () => {
  const map = watch({ 'state/wins{}': ['$key', ':'] }, 'wins');
  assert.equal(map.step({ 'state/wins{}': [{ id: 1, $key: 4, ':': 1 }] }), '+1@4');
  assert.equal(map.step({ 'state/wins{}': [{ id: 1, $key: 4, ':': 2 }] }), '-1@4 +2@4');
  const array = watch({ state: ['$input', 'dice.0', 'dice.1'] }, 'dice');
  assert.equal(array.step({ state: [{ id: 1, 'dice.0': 3, 'dice.1': 3 }] }), '+3@0 +3@1');
  assert.equal(array.step({ state: [{ id: 1, 'dice.0': 5, 'dice.1': 3 }] }), '-3@0 +5@0');
});

test('map keys are exact, and identify their entries whichever rows have them', () => {
  const { match, step } = watch({ 'state/tiles{}': ['$key:u', '$high $key', 'n'] }, 'tiles');
  const tile = (id: number, n: number) => ({ id, '$key:u': n, '$high $key': 2 ** 30, n });
  const key = (n: bigint) => `${2n ** 62n + n}`;
  assert.equal(step({ 'state/tiles{}': [tile(1, 1), tile(2, 2)] }), `+1@${key(1n)} +2@${key(2n)}`);
  const kept = match.state.tiles[key(2n)];
  assert.equal(step({ 'state/tiles{}': [tile(1, 2)] }), `-1@${key(1n)}`);
  assert.equal(match.state.tiles[key(2n)], kept);
});

test('ids identify elements whichever rows have them, also after a hot reload', () => {
  const items = { 'state/boss?': ['$none'], 'state/boss?/items[]': ['$in', '$at', 'code:l', '$high code', 'n'] };
  const description = { ids: { 'state/boss?/items[]': 'code' } };
  const { client, step } = watch(items, 'boss.items', description);
  const item = (id: number, n: number) => ({ id, $in: 1, $at: 0, 'code:l': n, '$high code': -(2 ** 30), n });
  const boss = (...rows: Record<string, number>[]) => step({ 'state/boss?': [{ id: 1 }], 'state/boss?/items[]': rows });
  assert.equal(boss(item(1, 1), item(2, 2), item(3, 3)), '+1@0 +2@1 +3@2');
  assert.equal(boss(item(1, 2), item(2, 3)), '-1@0');
  client.fire('welcome', new FakeClient({ state: ['$input', 'added'], ...items }, description).welcome);
  assert.equal(boss(item(8, 2), item(9, 4), item(10, 4)), '-3@1 +4@1 +4@2');
  assert.equal(step({}), '-4@2 -4@1 -2@0');
});

test('another id under the same key is a removal and an addition, and no earlier state is written to', () => {
  const kinds = { 'state/board{}': ['$key', 'n'], 'state/board{}/marks[]': ['$in', '$end', '0'] };
  const { match, step } = watch(kinds, 'board', { ids: { 'state/board{}': 'n' } });
  step({ 'state/board{}': [{ id: 1, $key: 4, n: 1 }, { id: 2, $key: 5, n: 2 }] });
  const piece = Object.freeze(match.state.board[4]);
  assert.equal(step({ 'state/board{}': [{ id: 1, $key: 5, n: 1 }] }), '-2@5 -1@4 +1@5');
  assert.equal(match.state.board[5], piece);
});

test('a name that is no list or map gives one warning', (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const { step } = watch({ state: ['$input', 'score'] }, 'score');
  assert.equal(step({}) + step({}), '');
  assert.equal(warn.mock.callCount(), 1);
});

test('a further part can order a slice, also in a game with more than 32 kinds', () => {
  const filler = Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`state/list${i}[]`, ['n']]));
  const { match, step } = watch({ 'state/hand[]': ['n'], ...filler, 'state/hand[]~1': ['$at'] }, 'hand');
  step({
    'state/hand[]': [{ id: 2 ** 23 + 1, n: 9 }, { id: 2 ** 23 + 2, n: 2 }],
    'state/hand[]~1': [{ id: 32 * 2 ** 23 + 1, $at: 1 }, { id: 32 * 2 ** 23 + 2, $at: 0 }],
  });
  assert.deepEqual(match.state.hand, [{ n: 2 }, { n: 9 }]);
});
