import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import crawler from './game.ts';
import { cached } from './grid.ts';
import { Warrior } from './heroes.ts';
import { Sword } from './items.ts';
import { Chase, Slain, Spider } from './monsters.ts';

test('a warrior slays a spider, across failovers', () => {
  const sim = simulate(crawler);
  const ada = sim.join();
  sim.step();
  assert.ok(sim.state.hero(ada) instanceof Warrior);
  assert.equal(sim.state.hero(ada)?.movement.speed, 2); // its constructor has read the new hero
  assert.deepEqual(sim.view(ada).ambush, []);
  sim.call(ada, 'use-item', 0);
  sim.call(ada, 'distribute-point');
  assert.throws(() => sim.call(ada, 'distribute-point'), /no point is left/);
  sim.step(30);
  sim.failover();

  const spider = [...sim.state.entities.values()].find((e) => e instanceof Spider);
  assert.ok(spider?.behavior instanceof Chase);
  assert.equal(spider.behavior.prey?.owner, ada);
  sim.call(ada, 'cast', 0);
  sim.failover();
  sim.step(3);
  assert.equal(sim.messages(ada, Slain).length, 1);
  const { level, inventory } = sim.view(ada).hero(ada)!;
  assert.ok(inventory.weapon instanceof Sword);
  const [, potion] = inventory.items;
  assert.deepEqual([level, inventory.weapon.bonus, potion?._id], [2, 1, 'potion']);
});

test('the cache forgets the least recently used result', () => {
  const made: number[] = [];
  const get = cached(2, (key: number) => made.push(key));
  for (const key of [1, 2, 1, 3, 1, 2]) get(key);
  assert.deepEqual(made, [1, 2, 3, 2]);
});
