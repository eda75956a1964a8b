import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, simulate } from 'overtime/test';
import armory from './armory.ts';
import forest from './forest.ts';
import { market } from './orchard.ts';

test('a test gets instances, and sends and gets unions', () => {
  const sim = simulate(armory);
  const [ada, bob] = [sim.join(), sim.join()];
  assert.deepEqual(sim.call(ada, 'search'), { id: 1, kind: 'sword', damage: 3 });
  sim.edit((m) => m.player(ada).bag.push({ id: 9, kind: 'potion', heals: 1, poisoned: 20 }));
  sim.failover();
  sim.call(ada, 'use', 1);
  assert.deepEqual(sim.view(ada).player(ada).bag, [{ id: 9, kind: 'potion', heals: 1, poisoned: 0 }]);
  assert.deepEqual(sim.view(bob).player(ada).bag, []);
  sim.call(ada, 'use', 9);
  assert.deepEqual(sim.state.players.map((p) => p.alive), [false, true]);
});

test('a test reads and sets a collection', () => {
  const sim = simulate(forest);
  const ada = sim.join();
  sim.edit((f) => f.trees.update(7, (tree) => (tree.wood = 1)));
  sim.call(ada, 'chop', 7);
  const { trees } = sim.view(ada);
  assert.ok(Array.isArray(trees));
  assert.deepEqual([sim.state.trees.size, trees.length, trees[6]?.id, trees[6]?.wood], [499, 499, 8, 3]);
});

test('a save outlasts its match', () => {
  const c = cluster([market]);
  const first = c.enter(market, { id: 'ada' });
  c.step();
  first.sim.edit((m) => (m.traders[0]!.basket.apples = 7));
  first.sim.leave(first.player);
  c.step(2);
  const second = c.enter(market, { id: 'ada' });
  c.step();
  assert.equal(second.sim.state.traders[0]!.basket.apples, 7);
});
