// Uses overtime/test with one match.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refuse, string, struct, uint32 } from 'overtime/game';
import { Refused, simulate } from 'overtime/test';
import game from './vault.ts';

test('players come and go', () => {
  const sim = simulate(game);
  assert.throws(() => sim.join({ name: 'Police' }), new Refused('no police, even with 4 free'));
  const ann = sim.join({ name: 'Ann', save: { gold: 9, visits: 3 } });
  assert.throws(() => sim.view(ann), /before the first step/);
  sim.step();
  sim.drop(ann);
  sim.step();
  assert.deepEqual([sim.state.drops, sim.players[0]?.online], [1, false]);
  sim.return(ann);
  sim.step();
  assert.deepEqual([sim.tick, sim.players[0]?.online], [3, true]);
  assert.deepEqual(sim.scores, [{ player: ann, team: 0, points: 9 }]);
  sim.leave(ann);
  sim.step();
  assert.deepEqual(sim.state.thieves, []);
  assert.deepEqual(sim.saved(ann), { gold: 9, visits: 4, badges: [] });
  assert.throws(() => sim.input(ann, {}), /no player 1/);
});

test('input lasts one tick, and timers outlast a failover', () => {
  const sim = simulate(game);
  const ann = sim.join();
  sim.step();
  const { x } = sim.state.thieves[0]!;
  // @ts-expect-error
  assert.throws(() => sim.input(ann, { og: true }), /unknown field/);
  sim.input(ann, { go: true, trap: true });
  sim.step(2);
  const before = sim.state;
  assert.deepEqual([before.thieves[0]?.x, before.traps.length, before.alarm], [x + 1, 1, null]);
  sim.failover();
  assert.deepEqual(sim.state, before);
  sim.step(sim.hz);
  assert.deepEqual(sim.messages(ann), [{ type: 'Sprung', value: { trap: before.traps[0]?.id, text: 'päng 💥' } }]);
});

test('each player gets their own part', () => {
  const sim = simulate(game);
  const [ann, bob] = [sim.join(), sim.join()];
  const card = sim.call(ann, 'draw');
  assert.deepEqual([sim.view(ann).thieves[0]?.hand, sim.view(bob).thieves[0]?.hand], [[card], []]);
  assert.deepEqual([sim.view(ann).thieves[0]?.role, sim.view(bob).thieves[0]?.role], [sim.state.thieves[0]?.role, '']);
  assert.deepEqual([sim.state.deck.length, sim.view(ann).deck], [11, []]);
  assert.equal(sim.view(ann).guards.get('nord')?.awake, true);
  const [taunt, defuse] = [sim.send(ann, 'taunt', 'psst'), sim.send(bob, 'defuse')];
  assert.deepEqual(taunt, { done: false });
  sim.step();
  assert.deepEqual([taunt, defuse], [{ done: true }, { done: true, refused: 'there is no trap' }]);
  const Sprung = struct('Sprung', { trap: uint32, text: string });
  assert.deepEqual([sim.messages(ann, Sprung)[0]?.text, sim.messages(bob)], ['psst', []]);
  // @ts-expect-error
  assert.throws(() => sim.send(ann, 'dance'), /no command dance/);
});

test('a fake answers, and the next round begins', () => {
  assert.throws(() => simulate(game, { settings: { goal: 0 } }), /the goal must be positive/);
  const sim = simulate(game, { settings: { goal: 20 } });
  const ann = sim.join({ name: 'Ann' });
  const [card] = [1, 2, 3].map(() => sim.call(ann, 'draw'));
  const waiting = sim.send(ann, 'sell');
  sim.step(2);
  assert.deepEqual(sim.calls, [{ service: 'fence', request: { player: ann, card } }]);
  sim.fake('fence', () => refuse('too hot'));
  sim.step();
  assert.ok(waiting.refused);
  sim.fake('fence', () => assert.fail('in the fake'));
  assert.throws(() => sim.call(ann, 'sell'), /in the fake/);
  sim.fake('fence', () => ({ gold: 1 }));
  sim.step();
  sim.fake('fence', () => ({ gold: 30 }));
  assert.deepEqual(sim.call(ann, 'sell'), { gold: 30 });
  const { tick } = sim;
  sim.run(10);
  assert.deepEqual([sim.ended, sim.finished, sim.result, sim.tick], [true, false, { winner: ann }, tick]);
  assert.deepEqual(sim.emitted, [{ name: 'heist', data: { by: 'Ann of 2' } }]);
  sim.nextRound();
  sim.step();
  assert.deepEqual([sim.round, sim.ended, sim.result, sim.state.wins], [2, false, undefined, new Map([[ann, 1]])]);
});

test('bots play, and a seed gives one match', () => {
  const [first, again, other] = [5, 5, 6].map((seed) => {
    const sim = simulate(game, { seed });
    sim.bot();
    sim.run(20);
    return sim.state;
  });
  assert.equal(first?.thieves[0]?.hand.length, 2);
  assert.deepEqual(first, again);
  assert.notDeepEqual(first, other);
});
