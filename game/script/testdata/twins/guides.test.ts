// Plays the examples of the guides.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cutText, day, hour, nextTime, week, weekday } from 'overtime/game';
import { Refused, simulate } from 'overtime/test';
import duel from './duel.ts';
import football from './football.ts';
import poker from './poker.ts';
import garden from './pumpkins.ts';
import siege from './siege.ts';

test('a text is cut by its bytes, and not inside a character', () => {
  const cuts = [-1, 0, 1, 2, 3, 5, 6, 9, 10, 11].map((bytes) => cutText('aé語😀', bytes));
  assert.deepEqual(cuts, ['', '', 'a', 'a', 'aé', 'aé', 'aé語', 'aé語', 'aé語😀', 'aé語😀']);
  assert.equal(cutText('\ud83dab', 4), '\ud83da'); // which becomes U+FFFD
});

test('the next time is later, also before 1970', () => {
  const monday = Date.UTC(2029, 0, 1);
  assert.equal(nextTime(monday, day), monday + day);
  assert.equal(nextTime(monday, day, -9 * hour), Date.UTC(2029, 0, 1, 15));
  assert.equal(nextTime(monday, week, weekday.sunday + 18 * hour), Date.UTC(2029, 0, 7, 18));
  assert.deepEqual(Object.values(weekday).map((at) => new Date(at).getUTCDay()), [4, 5, 6, 0, 1, 2, 3]);
  assert.equal(nextTime(-day - 1, day), -day);
  assert.throws(() => nextTime(monday, 0), RangeError);
});

test('a pumpkin ripens, and there is one seed a day', () => {
  const sim = simulate(garden, { name: 'ada' });
  const ada = sim.join();
  sim.call(ada, 'claim');
  sim.call(ada, 'plant');
  sim.sleep(10 * hour);
  assert.throws(() => sim.call(ada, 'claim'), new Refused('come back tomorrow'));
  sim.sleep(2 * hour);
  sim.call(ada, 'claim');
  assert.deepEqual([sim.state.pumpkins, sim.state.seeds], [1, 1]);
});

test('a siege waits for its lineup, or is called off', () => {
  for (const comes of [true, false]) {
    const sim = simulate(siege);
    sim.expect({ id: 'ada', team: 1, role: 'tank' }, { id: 'bob', team: 2 });
    sim.join({ id: 'ada', team: 1 });
    sim.step(10 * sim.hz);
    assert.equal(sim.state.begun, false);
    if (comes) sim.join({ id: 'bob', team: 2 });
    sim.run(10 * sim.hz);
    assert.deepEqual([sim.state.begun, sim.calledOff], [comes, !comes]);
  }
  assert.throws(() => simulate(duel).expect({ id: 'ada' }), /def.lineup/);
});

test('the others get the input of a player who kicks', () => {
  const sim = simulate(football);
  const [ada, bob] = [sim.join(), sim.join()];
  sim.input(ada, { x: 1, kick: true });
  sim.step();
  assert.deepEqual([sim.view(bob).players[0]!.input.x, sim.view(bob).ball.x, sim.messages(bob).length], [1, 2, 1]);
});

test('a spectator without the overview cannot follow a player', () => {
  assert.throws(() => simulate(poker, { name: 'table' }), Refused);
  const sim = simulate(poker, { name: 'discord:1' });
  const [ada, guest] = [sim.join({ id: 'ada' }), sim.join({ spectator: true })];
  sim.call(guest, 'follow', ada);
  sim.call(ada, 'knock');
  assert.deepEqual([ada, guest].map((who) => sim.view(who).hands[0]!.cards.length), [2, 0]);
  assert.deepEqual(sim.emitted, [{ name: 'turn', data: { player: 'ada' } }]);
});

test('an old save is converted', () => {
  const sim = simulate(duel);
  const ada = sim.join({ save: { copper: 1, silver: 2 } });
  sim.call(ada, 'lunge');
  assert.deepEqual([sim.state.fencers[0]!.purse.copper, sim.scores[0]!.points], [201, 1]);
});
