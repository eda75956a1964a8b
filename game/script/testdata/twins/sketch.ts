// The twin of game/structs/internal/sketch, a drawing game with a secret word. The manual quotes it.

import {
  all, bool, command, int32, list, type Of, refuse, request, rules, settings, string, struct, uint32,
} from 'overtime/game';

const Player = struct('Player', {
  number: uint32.show('player'), // identifies the element, and says whose it is
  name: string.show('all'),
  score: int32.show('all'),
  word: string.show('own'), // only this player receives it
});

const Stroke = struct('Stroke', { points: list(int32).show('all') });

const Match = struct('Match', {
  drawer: uint32.show('all'),
  players: list(Player).show('all'),
  strokes: list(Stroke).show('all'),
  words: list(string), // not shown: saved, but never sent
});
type Match = Of<typeof Match>;

const playerOf = (m: Match, number: number) => m.players.find((p) => p.number === number);

const Guess = struct('Guess', { text: string });
const Solved = struct('Solved', { name: string, word: string });

const guess = request(Guess, bool, (m: Match, t, from, { text }) => {
  const p = playerOf(m, from);
  const drawer = playerOf(m, m.drawer);
  if (!p || !drawer || p === drawer) return refuse('you cannot guess now');
  if (text.toLowerCase() !== drawer.word.toLowerCase()) return false;
  t.send(all, Solved, { name: p.name, word: drawer.word });
  m.drawer = 0;
  drawer.word = '';
  if (++p.score === 3) t.finish({ winner: from });
  return true;
});

// Players can repeat a command without end, so whatever it appends to needs a bound.
const maxStrokes = 1000;
const maxPoints = 50_000;

const draw = command(struct('Draw', { new: bool, points: list(int32) }), (m: Match, _, from, d) => {
  if (from !== m.drawer) return refuse('it is not your turn');
  const points = m.strokes.reduce((sum, s) => sum + s.points.length, d.points.length);
  if ((m.strokes.length >= maxStrokes && d.new) || points > maxPoints) return refuse('the drawing is full');
  if (d.new || m.strokes.length === 0) m.strokes.push(Stroke());
  m.strokes.at(-1)!.points.push(...d.points);
});

const Settings = struct('Settings', { words: list(string) });

const configure = settings(Settings, { words: ['house', 'giraffe'] }, (m: Match, { words }) => {
  if (words.length === 0) return refuse('words must not be empty');
  m.words = words;
});

export default rules(Match, {
  def: { name: 'sketch', version: 1, seats: 8 },
  settings: configure,
  commands: { draw, guess },
  messages: [Solved],
  result: struct('Result', { winner: uint32 }),
  join(m, _, { number, name }) {
    m.players.push(Player({ number, name }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  step(m, t) {
    if (playerOf(m, m.drawer) || m.players.length < 2) return;
    const p = m.players[t.rand.intN(m.players.length)]!;
    p.word = m.words[t.rand.intN(m.words.length)]!;
    m.drawer = p.number;
    m.strokes = [];
  },
});
