// npm test runs these after its check of determinism and failover. A match here advances only when it is told to.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import game from './game.ts';
import { isClose } from './logic/words.ts';

/** Returns a lobby with three players, of whom Ann is the host. */
function lobby(settings?: object) {
  const sim = simulate(game, { settings });
  const [ann, bob, cat] = ['Ann', 'Bob', 'Cat'].map((name) => sim.join({ name })) as [number, number, number];
  sim.call(ann, 'setOptions', { laps: 1, seconds: 40, locked: false });
  const wait = (seconds: number) => sim.run(seconds * sim.hz);
  const sees = (player: number, text: string) => JSON.stringify(sim.view(player)).includes(text);
  return { sim, ann, bob, cat, wait, sees };
}

/** Returns a game in which Ann draws. */
function drawing() {
  const room = lobby({ words: ['giraffe', 'volcano', 'octopus'] });
  room.sim.call(room.ann, 'start');
  room.sim.call(room.ann, 'choose', 0);
  return { ...room, word: room.sim.state.word };
}

test('only the host sets options, starts and kicks, and the next player takes over', () => {
  const { sim, ann, bob, cat } = lobby();
  assert.throws(() => sim.call(bob, 'setOptions', { laps: 2, seconds: 60 }), /Only the host/);
  assert.throws(() => sim.call(bob, 'start'), /Only the host/);
  assert.throws(() => sim.call(bob, 'kick', cat), /Only the host/);
  assert.throws(() => sim.call(ann, 'setOptions', { laps: 0, seconds: 60 }), /1 to 5/);
  sim.drop(ann);
  sim.call(bob, 'kick', cat);
  sim.step();
  assert.deepEqual(sim.state.players.map((p) => p.number), [ann, bob]);
  assert.throws(() => sim.call(bob, 'start'), /takes 2 players/);
});

test('during a game, the host can change only the lock', () => {
  const { sim, ann } = drawing();
  sim.call(ann, 'setOptions', { ...sim.state.options, locked: true });
  assert.equal(sim.state.options.locked, true);
  assert.throws(() => sim.call(ann, 'setOptions', { ...sim.state.options, laps: 2 }), /has started/);
});

test('the word reaches only those who know it, whatever they type', () => {
  const { sim, ann, bob, cat, word, sees } = drawing();
  sim.call(ann, 'say', `it is a ${word}`);
  assert.deepEqual([ann, bob, cat].map((p) => sees(p, word)), [true, false, false]);
  sim.call(bob, 'say', `two ${word}s`);
  assert.ok(sees(bob, 'is close!'));
  sim.call(bob, 'say', ` ${word.toUpperCase()}!`);
  sim.call(bob, 'say', `nice ${word}`);
  assert.ok(sees(ann, `nice ${word}`));
  assert.ok(sees(cat, 'has guessed it!') && !sees(cat, word));
});

test('hints and the end of a turn come on time, also after a failover', () => {
  const { sim, cat, word, wait } = drawing();
  const hidden = () => sim.view(cat).clue.split('_').length - 1;
  assert.equal(hidden(), 7);
  wait(21);
  assert.equal(hidden(), 6);
  sim.failover();
  wait(10);
  assert.equal(hidden(), 5);
  wait(10);
  assert.deepEqual([sim.state.phase, sim.view(cat).clue], ['reveal', word]);
});

test('a faster guess earns more, and the drawer gets the average', () => {
  const { sim, bob, cat, word, wait } = drawing();
  sim.call(bob, 'say', word);
  wait(20);
  sim.call(cat, 'say', word);
  assert.deepEqual(sim.state.players.map((p) => p.score), [88, 100, 75]);
  assert.equal(sim.state.phase, 'reveal');
});

test('a latecomer finds the drawing and the chat, and gets a turn', () => {
  const { sim, ann, bob, cat, word, wait, sees } = drawing();
  sim.call(ann, 'draw', { first: true, color: 1, width: 10, points: [1, 2] });
  sim.call(ann, 'draw', { points: [3, 4] });
  assert.throws(() => sim.call(bob, 'draw', { first: true, points: [5, 6] }), /not your turn/);
  sim.call(bob, 'say', 'a worm?');
  const dan = sim.join();
  sim.step();
  assert.deepEqual(sim.view(dan).strokes, [{ color: 1, width: 10, points: [1, 2, 3, 4] }]);
  assert.ok(sees(dan, 'a worm?') && !sees(dan, word));

  const drawers = new Set<number>();
  for (; !sim.ended; wait(10)) drawers.add(sim.state.drawer);
  assert.deepEqual([...drawers], [ann, bob, cat, dan]);
});

test('the game goes on without a drawer who leaves, and ends with the last opponent', () => {
  const { sim, ann, bob, cat, wait } = drawing();
  sim.leave(ann);
  wait(6);
  assert.deepEqual([sim.state.phase, sim.state.drawer], ['choose', bob]);
  sim.leave(cat);
  sim.step();
  assert.deepEqual([sim.state.phase, sim.result], ['podium', { winners: [] }]);
});

test('the game waits for a reload, but not for players who have lost their connection', () => {
  const { sim, ann, bob, cat, word, wait } = drawing();
  sim.call(cat, 'say', word);
  sim.drop(bob);
  wait(8);
  assert.equal(sim.state.phase, 'draw');
  wait(10);
  assert.deepEqual([sim.state.phase, sim.state.drawer], ['choose', cat]);
  sim.call(cat, 'choose', 0);
  sim.drop(cat);
  wait(13);
  assert.equal(sim.state.phase, 'reveal');
  assert.deepEqual(sim.state.players.map((p) => p.number), [ann, bob, cat]);
});

test('the chat takes five lines at once, and then one per second', () => {
  const { sim, ann, bob, wait } = lobby();
  for (let i = 0; i < 5; i++) sim.call(ann, 'say', 'hello');
  assert.throws(() => sim.call(ann, 'say', 'hello'), /Slow down/);
  sim.call(bob, 'say', 'hello');
  wait(1);
  sim.call(ann, 'say', 'hello');
});

test('a rematch keeps the options, the chat and the wins, but not the scores', () => {
  const { sim, ann, bob, cat, word, wait, sees } = drawing();
  sim.call(bob, 'say', word);
  assert.throws(() => sim.call(bob, 'rematch'), /not over/);
  wait(300);
  assert.deepEqual(sim.result, { winners: [bob] });
  sim.call(cat, 'say', 'well played');
  for (const player of [ann, bob, cat]) sim.call(player, 'rematch');
  sim.nextRound();
  sim.step();
  const { phase, options, wins, players } = sim.state;
  assert.deepEqual([phase, options.seconds, wins.get(bob)], ['lobby', 40, 1]);
  assert.deepEqual(players.map((p) => p.score), [0, 0, 0]);
  assert.ok(sees(ann, 'well played'));
});

test('a guess is close if one letter is wrong, missing or extra', () => {
  const guesses = ['piono', 'pino', 'pianno', 'a Piano?', 'panda', 'pi', '?'];
  assert.deepEqual(guesses.filter((guess) => isClose(guess, 'piano')), guesses.slice(0, 4));
});
