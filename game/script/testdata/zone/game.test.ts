import assert from 'node:assert/strict';
import { test } from 'node:test';
import { current } from 'overtime/game';
import { simulate } from 'overtime/test';
import zone, { Bite, Entity, Hero, Rat } from './game.ts';

test('a rat follows a hero until they leave', () => {
  const sim = simulate(zone);
  const ada = sim.join();
  sim.step(20);
  sim.failover();
  sim.step(10);
  for (const { heroes, rats, leader } of [sim.state, sim.view(ada)]) {
    const [rat] = rats.values();
    assert.ok(rat instanceof Entity && heroes[0] instanceof Hero);
    assert.equal(rat.target, heroes[0]);
    assert.equal(leader, heroes[0]);
    assert.deepEqual([rat.x, rat.hp, rat.target.hp], [0, 3, 10]);
  }
  assert.equal(sim.messages(ada, Bite).length, 1);
  sim.leave(ada);
  sim.step();
  assert.deepEqual([sim.state.leader, [...sim.state.rats.values()][0]!.target], [null, null]);
});

test('a refusal undoes an assignment, and a timer finds its rat', () => {
  const sim = simulate(zone);
  const ada = sim.join();
  sim.step();
  const [id] = sim.state.rats.keys();
  assert.throws(() => sim.call(ada, 'tame', id!), /no such rat/);
  assert.equal(sim.state.heroes[0]!.pet?.id, undefined);
  sim.step(5);
  sim.call(ada, 'tame', id!);
  assert.equal(sim.state.heroes[0]!.pet?.id, id);
  sim.step(60 * sim.hz);
  assert.deepEqual([sim.state.rats.size, sim.state.heroes[0]!.pet], [0, null]);
});

test('a test edits references, and sends sets and JSON', () => {
  const sim = simulate(zone);
  const ada = sim.join();
  sim.step();
  sim.edit((m) => m.rats.set(0, (m.heroes[0]!.pet = new Rat({ hp: 7, target: current.state.leader }))));
  const preferences = { keys: ['w', 1], sound: null };
  sim.call(ada, 'remember', { places: new Set(['mill', 'cave']), preferences });
  const { pet, visited, preferences: seen } = sim.view(ada).heroes[0]!;
  assert.deepEqual([pet?.hp, pet?.target?.number, [...visited], seen], [7, ada, ['cave', 'mill'], preferences]);
  assert.throws(() => current.state, /only valid within a handler/);
  assert.throws(() => sim.edit(() => current.tick), /only valid within a handler that gets a tick/);
});
