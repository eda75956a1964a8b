// The unions of a game in TypeScript, whose variants the server sends as optional structs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeClient } from './fakeclient.js';

const kinds = {
  state: ['$input', 'boss.kind:s'],
  'state/bag[]': ['$at', 'id', 'kind:s'],
  'state/bag[]/asSword?': ['$in', 'damage'],
  'state/boss.asDragon?': ['fire'],
  'state/boss.asDragon?/eggs[]': ['$in', '$at', 'n'],
};
const description = {
  ids: { 'state/bag[]': 'id' },
  variants: { 'state/bag[]/asSword?': 'sword', 'state/boss.asDragon?': 'dragon' },
  messages: { found: { items: [{ $union: true, asBox: { inner: { $union: true } } }] } },
};

test('a union of the state has the fields of its variant', () => {
  const client = new FakeClient(kinds, description);
  client.texts = { 1: 'sword', 2: 'key', 3: 'dragon', 4: 'none' };
  const match = client.bind();
  const calls: string[] = [];
  match.onAdd('boss.eggs', (egg: any) => calls.push(`+${egg.n}`));
  match.onRemove('boss.eggs', (egg: any) => calls.push(`-${egg.n}`));
  const eggs = [{ id: 5, $in: 1, $at: 0, n: 7 }];
  const dragon = (fire: number) => ({
    state: [{ id: 1, 'boss.kind:s': 3 }],
    'state/boss.asDragon?': [{ id: 1, fire }],
    'state/boss.asDragon?/eggs[]': eggs,
  });
  client.step({
    ...dragon(1),
    'state/bag[]': [{ id: 1, $at: 0, 'kind:s': 1 }, { id: 2, $at: 1, 'kind:s': 2 }],
    'state/bag[]/asSword?': [{ id: 9, $in: 1, damage: 3 }],
  });
  const first = match.state;
  assert.deepEqual(first, {
    bag: [{ id: 1, kind: 'sword', damage: 3 }, { id: 2, kind: 'key' }],
    boss: { kind: 'dragon', fire: 1, eggs: [{ n: 7 }] },
  });
  Object.freeze(first.boss.eggs);
  client.step(dragon(2));
  assert.equal(match.state.boss.fire, 2);
  assert.equal(match.state.boss.eggs, first.boss.eggs);
  client.step({ state: [{ id: 1, 'boss.kind:s': 4 }] });
  assert.deepEqual(match.state.boss, { kind: 'none' });
  assert.deepEqual(calls, ['+7', '-7']);
});

test('a predicted union has the kind of its fields, although texts are not predicted', () => {
  const client = new FakeClient(kinds, description);
  client.texts = { 3: 'dragon', 4: 'none' };
  const match = client.bind();
  client.drawn = { state: [{ id: 1, 'boss.kind:s': 4 }], 'state/boss.asDragon?': [{ id: 1, fire: 1 }] };
  assert.deepEqual(match.frame().boss, { kind: 'dragon', fire: 1, eggs: [] });
  client.drawn = { state: [{ id: 1, 'boss.kind:s': 3 }] };
  assert.deepEqual(match.frame().boss, { kind: 'unknown' });
});

test('a union in a message has the fields of its variant', () => {
  const client = new FakeClient(kinds, description);
  const heard: unknown[] = [];
  client.bind().on('found', (m) => heard.push(m));
  const box = { kind: 'box', asBox: { inner: { kind: 'sword', asSword: { damage: 3 } } } };
  client.say({ type: 'found', value: { items: [box, { kind: 'key' }], asOf: { day: 1 } } });
  const items = [{ kind: 'box', inner: { kind: 'sword', damage: 3 } }, { kind: 'key' }];
  assert.deepEqual(heard, [{ items, asOf: { day: 1 } }]);
});

test('a class without shown fields is predicted by its empty row', () => {
  const client = new FakeClient(
    { state: ['$input'], 'state/all[]': ['$at', 'id', 'kind:s'], 'state/all[]/asShot?': ['$in'] },
    { ids: { 'state/all[]': 'id' }, variants: { 'state/all[]/asShot?': 'Shot' } },
  );
  const match = client.bind();
  client.drawn = {
    state: [{ id: 1 }],
    'state/all[]': [{ id: 4, $at: 0, 'kind:s': 0 }],
    'state/all[]/asShot?': [{ id: 9, $in: 4 }],
  };
  assert.deepEqual(match.frame().all, [{ id: 4, kind: 'Shot' }]);
});
