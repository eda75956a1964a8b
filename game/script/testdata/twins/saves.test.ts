import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, simulate } from 'overtime/test';
import mine from './mine.ts';
import pit from './pit.ts';

test('gold outlasts its match', () => {
  const c = cluster(mine);
  const first = c.enter(mine, { id: 'ada' });
  c.step();
  first.sim.call(first.player, 'dig');
  first.sim.leave(first.player);
  c.step(2);
  const second = c.enter(mine, { id: 'ada' });
  c.step();
  assert.equal(second.sim.state.miners[0]!.sack.gold, 11);
});

test('a fighter drops their gold, and keeps their level', () => {
  const sim = simulate(pit);
  const [ada, bob] = [sim.join({ save: { gold: 50, level: 7 } }), sim.join()];
  sim.step();
  sim.call(bob, 'hit', ada);
  assert.deepEqual([sim.state.dropped, sim.saved(ada)], [50, { gold: 0, level: 7 }]);
  sim.failover();
  sim.step(4 * sim.hz);
  assert.deepEqual(sim.state.fighters.find((f) => f.number === ada)?.gear, { gold: 0, level: 7 });
  assert.deepEqual(sim.saved(ada), { gold: 0, level: 7 });
});

test('a fighter who leaves while dead does not get their gold back', () => {
  const c = cluster(pit);
  const { sim, player } = c.enter(pit, { id: 'ada' });
  c.step();
  sim.call(player, 'hit', player);
  sim.leave(player);
  c.step(2);
  assert.deepEqual(c.saved(pit, 'ada'), { gold: 0, level: 1 });
});
