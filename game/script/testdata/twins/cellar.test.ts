import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import cellar, { type Entity, Hero, Rat, Trap } from './cellar.ts';

const names = (entities: Map<number, object>): string[] => [...entities.values()].map((e) => e.constructor.name);

test('a trap is hidden as a whole until a hero is close', () => {
  const sim = simulate(cellar);
  const [ada, bob] = [sim.join({ save: { gold: 3 } }), sim.join()];
  sim.step();
  assert.deepEqual(names(sim.view(ada).entities), ['Hero', 'Rat', 'Hero', 'Rat']);
  sim.edit((m) => (m.hero(ada)!.x = -6));
  sim.failover();
  sim.step();
  assert.deepEqual(sim.view(ada).entities.get(3), new Trap({ id: 3, x: -8 }));
  assert.deepEqual(names(sim.view(bob).entities), ['Hero', 'Rat', 'Hero', 'Rat']);
  assert.deepEqual([ada, bob].map((player) => sim.view(player).hero(ada)!.purse.gold), [3, 0]);
});

test("a bot's view has instances, and what a hero earns is saved", () => {
  const sim = simulate(cellar);
  const bot = sim.bot();
  sim.step(3 * sim.hz);
  assert.equal(sim.state.hero(bot)!.purse.gold, 5);
  const ada = sim.join({ save: { gold: 1 } });
  sim.leave(bot);
  sim.step();
  sim.edit((m) => m.add(new Rat({ id: 99, owner: ada, hp: 1 })));
  sim.call(ada, 'strike');
  assert.deepEqual(sim.saved(ada), { gold: 6 });
});

test('a reference finds an element of its class', () => {
  const sim = simulate(cellar);
  const ada = sim.join();
  sim.step();
  sim.edit((m) => (m.hero(ada)!.x = 3));
  sim.call(ada, 'strike');
  sim.failover();
  sim.step(10);
  const rat = (m: typeof sim.state) => m.entities.get(2) as Rat;
  const { state } = sim;
  assert.equal(rat(state).foe, state.hero(ada));
  assert.ok(rat(state).x < 3.9);
  sim.edit((m) => m.add(new Trap({ id: 1, x: 50 })));
  assert.equal(rat(sim.state).foe, null);
});

test('the compiler narrows an element by instanceof', () => {
  const sim = simulate(cellar);
  sim.join();
  sim.step();
  const numbers = [...sim.state.entities.values()].map((e) => {
    if (e instanceof Hero) return e.purse.gold;
    if (e instanceof Rat) return e.hp;
    // @ts-expect-error -- after a rollback, it may be of a class that this version lacks
    void e.toll;
    return e instanceof Trap ? e.toll : (e satisfies Entity).id;
  });
  assert.deepEqual(numbers, [0, 2, 1]);
});
