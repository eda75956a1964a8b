// npm test runs these after its check of determinism and failover. A match here advances only when it is told to.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'overtime/test';
import game from './game.ts';
import { isClose, isSame, letters } from './logic/spelling.ts';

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
function drawing(words = ['giraffe', 'volcano', 'octopus']) {
  const room = lobby({ words });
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

test('players who are away do not lower the points of the drawer', () => {
  const { sim, bob, cat, word, wait } = drawing();
  sim.drop(cat);
  sim.call(bob, 'say', word);
  wait(13);
  assert.deepEqual(sim.state.players.map((p) => p.score), [100, 100, 0]);
});

test('no two players have the same name or face', () => {
  const { sim, ann, bob } = lobby();
  const people = () => [...sim.state.profiles.values()].map((p) => `${p.name}/${p.face}`).sort();
  sim.leave(bob);
  sim.step();
  const other = sim.join({ name: 'ANN' });
  sim.join({ name: 'Ann' });
  sim.step();
  assert.deepEqual(people(), ['ANN 2/1', 'Ann 3/3', 'Ann/0', 'Cat/2']);
  sim.rename(ann, 'Cat');
  sim.rename(other, 'Anna');
  sim.step();
  assert.deepEqual(people(), ['Ann 3/3', 'Anna/1', 'Cat 2/0', 'Cat/2']);
});

test('a player gets the face that they have chosen, if it is free', () => {
  const { sim } = lobby();
  const others = [7, 7, 200].map((face) => sim.join({ options: { face } }));
  sim.step();
  assert.deepEqual(others.map((number) => sim.state.profiles.get(number)?.face), [7, 3, 4]);
});

test('a password keeps out players and spectators, and is shown to nobody', () => {
  const sim = simulate(game, { settings: { password: 'sesame' } });
  for (const visitor of [{}, { options: { password: 'guess' } }, { spectator: true }]) {
    assert.throws(() => sim.join(visitor), /right password/);
  }
  const ann = sim.join({ options: { password: 'sesame' } });
  sim.step();
  assert.deepEqual(sim.listing, { phase: 'lobby', hasPassword: true });
  assert.ok(!JSON.stringify(sim.view(ann)).includes('sesame'));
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
  sim.return(bob);
  sim.call(cat, 'choose', 0);
  sim.drop(cat);
  wait(13);
  assert.equal(sim.state.phase, 'reveal');
  assert.deepEqual(sim.state.players.map((p) => p.number), [ann, bob, cat]);
});

for (const who of ['ann', 'bob'] as const) {
  test(`a game of two waits for ${who}, and then goes on with the drawing`, () => {
    const { sim, wait, word, sees, ...room } = drawing();
    sim.call(room.ann, 'draw', { first: true, points: [1, 2] });
    sim.leave(room.cat);
    sim.drop(room[who]);
    wait(200);
    sim.return(room[who]);
    wait(32);
    const { phase, strokes, usedWords } = sim.state;
    assert.deepEqual([phase, sim.state.word, strokes.length, usedWords], ['draw', word, 1, [word]]);
    assert.ok(!sees(room.bob, word));
    wait(9);
    assert.equal(sim.state.phase, 'reveal');
  });

  test(`a game of two waits for ${who} before the word is chosen`, () => {
    const { sim, wait, ...room } = lobby();
    sim.leave(room.cat);
    sim.call(room.ann, 'start');
    sim.drop(room[who]);
    wait(200);
    assert.equal(sim.state.phase, 'wait');
    sim.return(room[who]);
    wait(2);
    assert.deepEqual([sim.state.phase, sim.state.drawer, sim.state.lap], ['choose', room.ann, 1]);
  });
}

test('the podium keeps a winner who leaves', () => {
  const { sim, bob, word, wait } = drawing();
  sim.call(bob, 'say', word);
  wait(300);
  sim.leave(bob);
  sim.step();
  assert.deepEqual([...sim.state.podium.values()].map((p) => `${p.name} ${p.score}`), ['Ann 50', 'Bob 100', 'Cat 0']);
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
  const { phase, options, profiles, players } = sim.state;
  assert.deepEqual([phase, options.seconds, profiles.get(bob)?.wins], ['lobby', 40, 1]);
  assert.deepEqual(players.map((p) => p.score), [0, 0, 0]);
  assert.ok(sees(ann, 'well played'));
});

test('a guess is close if one letter is wrong, missing or extra', () => {
  const guesses = ['piono', 'pino', 'pianno', 'a Piano?', 'panda', 'pi', '?'];
  assert.deepEqual(guesses.filter((guess) => isClose(guess, 'piano')), guesses.slice(0, 4));
});

test('a guess wins however the word is typed', () => {
  const pairs = [
    ['Fußball', 'FUSSBALL'], ['りんご', 'リンゴ'], ['カギ', 'ｶｷﾞ'], ['ice cream', 'Ｉｃｅ－ｃｒｅａｍ！'], ['hòa', 'Hoà'],
    ['ırmak', 'Irmak'], ['inek', 'İnek'], ['island', 'Island'], ['ήλιος', 'Ήλιοσ'], ['قِطَّة', 'قطة'], ['❤️', '❤'],
    ['사과', '사과'.normalize('NFD')], ['café', 'café'.normalize('NFD')], ['แมว', 'เเมว'], ['น้ำ', 'น\u0e4d\u0e49า'],
    ['سيارة', 'سياره'], ['کتاب', 'كتاب'], ['ёлка', 'елка'], ['cœur', 'coeur'], ['STRAẞE', 'strasse'], ['٤٢', '42'],
    ['C#', 'c#!'], ['AC/DC', 'acdc'], ['мʼяч', "м'яч"],
  ] as const;
  assert.deepEqual(pairs.filter(([word, guess]) => !isSame(guess, word)), []);
});

test('a guess with other marks is another word, but close', () => {
  const pairs = [
    ['かぎ', 'かき'], ['ปู', 'ปี'], ['काम', 'कम'], ['má', 'ma'], ['kır', 'kir'], ['schön', 'schon'], ['año', 'ano'],
    ['사과', '사고'], ['سأل', 'سال'], ['đá', 'da'], ['đu đủ', 'du du'], ['Łódź', 'lodz'], ['øl', 'ol'], ['Öl', 'oel'],
    ['Kühlschranktür', 'kuehlschranktuer'], ['C#', 'c'], ['100%', '100'], ['3.14', '314'], ['しょっき', 'しよつき'],
  ] as const;
  assert.deepEqual(pairs.filter(([word, guess]) => isSame(guess, word) || !isClose(guess, word)), []);
  for (const [word, guess] of [['猫', '犬'], ['🍕', '🍔'], ['ปู', 'ปลาทอง']] as const) {
    assert.ok(!isSame(guess, word) && !isClose(guess, word), word);
  }
});

test('a clue has a blank for each letter that a reader sees, and a hint shows a whole one', () => {
  const words = ['น้ำ|แ|ข็|ง', 'कु|त्ता', 'm|è|o'.normalize('NFD'), '고|양|이', '👩🏽‍🚀|🇯🇵|❤️', 'قِ|طَّ|ة'];
  assert.deepEqual(words.map((word) => letters(word.replaceAll('|', '')).join('|')), words);
  const { sim, wait } = drawing(['तितली', 'किताबें', 'मिठाई']);
  assert.deepEqual([sim.state.clue, sim.state.rightToLeft], ['___', false]);
  wait(21);
  const shown = letters(sim.state.word).filter((letter, i) => letters(sim.state.clue)[i] === letter);
  assert.equal(shown.length, 1);
  assert.ok(drawing(['قطة', 'شمس', 'بيت']).sim.state.rightToLeft);
});
