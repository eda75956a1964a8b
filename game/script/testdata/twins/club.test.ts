// Uses options, quickplay and listings with overtime/test. The manual quotes it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, simulate } from 'overtime/test';
import { club } from './club.ts';
import { gate, meadow } from './overflow.ts';

test('a password opens the door', () => {
  const sim = simulate(club, { settings: { password: 'owl' } });
  assert.throws(() => sim.join({ options: { password: 'fox' } }), /wrong password/);
  sim.join({ options: { password: 'owl', color: 'blue' } });
  sim.step();
  assert.equal(sim.state.members[0]?.color, 'blue');
  assert.deepEqual(sim.listing, { phase: 'lobby', locked: true });
});

test('options have their type and defaults, and stay for the next round', () => {
  const sim = simulate(club);
  assert.throws(() => sim.join({ options: { color: 'pink' } }), /options: color: "pink" is none of/);
  assert.throws(() => sim.join({ options: { hat: 1 } }), /unknown field "hat"/);
  assert.throws(() => sim.join({ options: { password: 'x'.repeat(250) } }), /the maximum is 256/);
  sim.join();
  sim.join({ options: { color: 'red' } });
  sim.step();
  sim.nextRound();
  sim.step();
  assert.deepEqual(sim.state.members.map(({ color }) => color), ['green', 'red']);
});

test('players meet by their settings', () => {
  const c = cluster(club);
  const ada = c.quickplay(club, { id: 'ada' }, { mode: 'teams' });
  const bob = c.quickplay(club, { id: 'bob' });
  assert.notEqual(ada.sim, bob.sim);
  assert.equal(c.quickplay(club, { id: 'cy' }, { mode: 'duel' }).sim, bob.sim);
  assert.equal(c.quickplay(club, { id: 'di' }, { mode: 'teams', password: '' }).sim, ada.sim);
  assert.notEqual(c.quickplay(club, { id: 'ed' }, { mode: 'teams' }).sim, ada.sim);
});

test('a zone overflows into its copies', () => {
  const c = cluster([gate, meadow]);
  assert.throws(() => c.enter(meadow, { id: 'eve' }, { name: 'meadow-1' }), /through the gate/);
  const ids = [...'abcdefg'];
  for (const { sim, player } of ids.map((id) => c.enter(gate, { id }, {}))) sim.send(player, 'travel');
  c.step(10);
  const zones = ids.map((id) => c.where(id)?.sim.name);
  assert.deepEqual(zones, ['meadow-1', 'meadow-1', 'meadow-2', 'meadow-2', 'meadow-3', 'meadow-3', '']);
  assert.equal(c.where('g', gate).sim.state.turnedAway, 1);
});
