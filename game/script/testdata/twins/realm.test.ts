// Uses overtime/test with several games. The manual quotes it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cluster, Refused, simulate } from 'overtime/test';
import { cave, garden, Plant, town } from './caves.ts';
import { islands } from './islands.ts';
import { Apple, market } from './market.ts';
import games from './realm.ts';
import { tag } from './tag.ts';

test('gold follows its player', () => {
  const c = cluster(games);
  const { sim: north, player } = c.enter(islands, { id: 'ada' }, { name: 'north' });
  c.step();
  north.edit((m) => (m.purses.get(player)!.gold = 25));
  north.send(player, 'sail', 'south');
  c.step(3);
  const { sim: south } = c.where('ada', islands);
  assert.deepEqual([south.name, south.state.visits, c.saved(islands, 'ada')], ['south', 1, { gold: 25 }]);
});

test('names and edits are checked', () => {
  const c = cluster(islands);
  assert.throws(() => c.enter(islands, { id: 'ada' }, { name: 'west' }), new Refused('there is no such island'));
  assert.throws(() => c.match(islands, { name: 'north', existing: true }), Refused);
  assert.throws(() => simulate(islands, { name: 'west' }), Refused);
  const { sim, player } = c.enter(islands, { id: 'ada', save: { gold: 7 } }, { name: 'north' });
  sim.call(player, 'sail', 'west');
  c.step(3);
  assert.deepEqual(sim.messages(player), [{ type: 'Stranded', value: { reason: 'there is no such island' } }]);
  assert.throws(() => sim.edit((m) => (m.visits = 0.5)), /Island.visits is 0.5/);
  assert.throws(() => c.setSaved(islands, 'ada', {}), /has a seat/);
  assert.deepEqual([sim.state.purses.get(player), c.savedText(islands, 'ada')], [{ gold: 7 }, '{"gold":7}']);
  // @ts-expect-error
  assert.throws(() => sim.call(player, 'sail', 1), /malformed/);
  assert.throws(() => c.where('ada', cave), /ada is in a match of island, not in cave/);
  assert.equal(c.where('bob'), undefined);
});

test('a torch exists once', () => {
  const c = cluster(games);
  const { sim, player } = c.enter(town, { id: 'ada' }, { name: 'harbor' });
  c.refuse = 'the server is full';
  sim.call(player, 'descend');
  assert.equal(sim.state.torches, 1);
  sim.failover();
  c.step(3);
  assert.equal(sim.state.torches, 2);
  c.refuse = undefined;
  sim.call(player, 'descend');
  c.step(3);
  assert.deepEqual([sim.state.torches, c.where('ada', cave).sim.state.torches, c.matches.length], [1, 1, 2]);
});

test('an apple reaches another world', () => {
  const c = cluster(games);
  const ada = c.enter(market, { id: 'ada' }, { name: 'east' });
  c.enter(market, { id: 'bob' }, { name: 'west' });
  ada.sim.call(ada.player, 'give', 'bob');
  c.step(3);
  assert.deepEqual([c.saved(market, 'ada'), c.saved(market, 'bob')], [{ apples: 2 }, { apples: 4 }]);
});

test('a grant waits for room', () => {
  const c = cluster(games);
  const gift = { from: '', to: 'ada' };
  const { sim, player } = c.enter(market, { id: 'ada', save: { apples: 100 } }, { name: 'east' });
  c.give(Apple, 'ada', gift);
  c.step(2);
  assert.deepEqual(c.grants, [{ kind: 'apple', to: 'ada', value: gift }]);
  assert.throws(() => sim.give(player, Apple, gift), new Refused('the basket is full'));
  sim.edit((m) => (m.baskets.get(player)!.apples = 0));
  sim.give(player, Apple, gift);
  c.step();
  assert.deepEqual([c.grants, c.saved(market, 'ada')], [[], { apples: 2 }]);

  const alone = simulate(market, { name: 'east' });
  alone.call(alone.join(), 'give', 'bob');
  assert.deepEqual(alone.calls, []);
});

test('a garden keeps a seat, and ripens while it sleeps', () => {
  const c = cluster(games);
  const { sim } = c.enter(garden, { id: 'bob' }, { name: 'ada' });
  assert.throws(() => c.enter(garden, { id: 'cy' }, { name: 'ada' }), new Refused('this garden is full'));
  assert.equal(c.enter(garden, { id: 'ada' }, { name: 'ada' }).sim, sim);
  const hour = 3_600_000;
  for (const match of [sim, simulate(garden, { name: 'ada' })]) {
    const start = match.now;
    assert.throws(() => match.invoke(Plant, start - 1), new Refused('that is in the past'));
    match.invoke(Plant, start + hour);
    match.invoke(Plant, start + 3 * hour);
    match.sleep(2 * hour);
    assert.equal(match.state.ripe, 1);
    match.setTime(start + 3 * hour);
    match.step();
    assert.equal(match.invoke(Plant, start + 4 * hour), 2);
  }
  assert.ok(c.now > Date.UTC(2029, 0, 1, 15));
});

test('a player catches whom they saw', () => {
  for (const [behind, caught] of [[0, false], [5, true]] as const) {
    const sim = simulate(tag);
    const [it, runner] = [sim.join(), sim.join()];
    sim.step();
    sim.edit((m) => {
      m.players = [{ number: it, x: 0, y: 0 }, { number: runner, x: 0, y: 0 }];
      m.safe = sim.tick + 8;
    });
    for (let i = 0; i < 8; i++) {
      sim.input(runner, { x: 1 });
      sim.step();
    }
    sim.input(it, {}, { seen: sim.tick - behind });
    sim.step();
    assert.equal(sim.state.it === runner, caught);
  }
});
