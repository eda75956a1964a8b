// The game itself. Each player in turn chooses a word and draws it, and then the word is revealed.
import { bool, command, list, nothing, refuse, struct, type Tick, timer, uint8, uint16 } from 'overtime/game';
import { post, whisper } from './chat.ts';
import { finish, isGone, online, tooFew } from './lobby.ts';
import { startPhase, TimeUp } from './phase.ts';
import { isClose, isRightToLeft, isSame, letters, plain } from './spelling.ts';
import { type Match, type Player, playerOf, Stroke } from './state.ts';
import { offerWords } from './words.ts';

const chooseSeconds = 15;
const revealSeconds = 5;
const maxInk = 12_000; // coordinates in one drawing; whatever a command appends to needs a bound
const maxStrokes = 400;
const Hint = struct('Hint', {});

export const timeUp = timer(TimeUp, (m: Match, t) => {
  const drawer = online(m, t).find((p) => p.number === m.drawer);
  if (m.phase === 'draw') reveal(m, t);
  else if (m.phase === 'wait' || (m.phase === 'choose' && tooFew(m, t))) startTurn(m, t);
  else if (m.phase === 'choose' && drawer) startDrawing(m, t, drawer, drawer.choices[0]!);
  else nextTurn(m, t);
});

/** Players draw in the order in which they have joined, so a latecomer gets a turn in the current lap. */
export function nextTurn(m: Match, t: Tick): void {
  const next = m.players.find((p) => p.number > m.drawer);
  if (!next && m.lap === m.options.laps) return finish(m, t);
  if (!next || m.lap === 0) m.lap++;
  m.drawer = (next ?? m.players[0]!).number;
  startTurn(m, t);
}

/** While too few are connected, the turn waits. Otherwise it skips a drawer who is gone. */
function startTurn(m: Match, t: Tick): void {
  for (const p of m.players) Object.assign(p, { gained: 0, solved: false, choices: [], word: '' });
  Object.assign(m, { strokes: [], word: '', clue: '' });
  if (tooFew(m, t)) return startPhase(m, t, 'wait', 1);
  const drawer = playerOf(m, m.drawer);
  if (!drawer || isGone(t, drawer)) return nextTurn(m, t);
  drawer.choices = offerWords(m, t, 3);
  startPhase(m, t, 'choose', chooseSeconds);
}

export const choose = command(uint8, (m: Match, t, from, index) => {
  const p = playerOf(m, from);
  if (m.phase !== 'choose' || !p?.choices[index]) return refuse('You cannot choose that word.');
  startDrawing(m, t, p, p.choices[index]);
});

function startDrawing(m: Match, t: Tick, drawer: Player, word: string): void {
  const clue = letters(word).map((letter) => (plain(letter) === '' ? letter : '_')).join('');
  Object.assign(m, { word, clue, rightToLeft: isRightToLeft(word), usedWords: [...new Set([...m.usedWords, word])] });
  Object.assign(drawer, { word, choices: [] });
  startPhase(m, t, 'draw', m.options.seconds);
  for (const share of [0.5, 0.75]) m.timers.push(t.after(share * m.options.seconds, Hint, {}));
}

/** Gives a letter away, unless too few would be left to guess. */
export const hint = timer(Hint, (m: Match, t) => {
  const clue = letters(m.clue);
  const hidden = clue.flatMap((letter, i) => (letter === '_' ? [i] : []));
  if (hidden.length < 3) return;
  const shown = hidden[t.rand.intN(hidden.length)];
  m.clue = letters(m.word).map((letter, i) => (i === shown ? letter : clue[i])).join('');
});

// A page sends a stroke in pieces, while it is being drawn.
const Piece = struct('Piece', { first: bool, color: uint8, width: uint8, points: list(uint16) });

export const draw = command(Piece, (m: Match, _, from, { first, color, width, points }) => {
  if (m.phase !== 'draw' || from !== m.drawer) return refuse('It is not your turn to draw.');
  if (points.length % 2 !== 0) return refuse('A point has two coordinates.');
  const ink = m.strokes.reduce((sum, s) => sum + s.points.length, points.length);
  if (ink > maxInk || (first && m.strokes.length >= maxStrokes)) return refuse('You are out of ink: undo something.');
  if (first) m.strokes.push(Stroke({ color, width }));
  m.strokes.at(-1)?.points.push(...points);
});

export const undo = command(nothing, (m: Match, _, from) => {
  if (m.phase !== 'draw' || from !== m.drawer) return refuse('It is not your turn to draw.');
  m.strokes.pop();
});

/** Takes the lines out of the chat that would give the word away. */
export function hear(m: Match, t: Tick, p: Player, text: string): boolean {
  if (m.phase !== 'draw') return false;
  if (p.word !== '') whisper(m, t, m.players.filter((other) => other.word !== ''), p.number, text);
  else if (isSame(text, m.word)) solve(m, t, p);
  else if (isClose(text, m.word)) whisper(m, t, [p], 0, `“${text}” is close!`);
  else return false;
  return true;
}

/** A guess is worth 50 to 100 points, by its speed. */
function solve(m: Match, t: Tick, p: Player): void {
  award(p, 50 + Math.round((50 * (m.deadline - t.n)) / (m.options.seconds * t.hz)));
  Object.assign(p, { solved: true, word: m.word });
  post(m, t, 'success', p.number, 'has guessed it!');
  if (allKnow(m, t)) reveal(m, t);
}

const award = (p: Player, gained: number) => Object.assign(p, { gained, score: p.score + gained });
const allKnow = (m: Match, t: Tick) => m.players.every((p) => p.word !== '' || isGone(t, p));

/** Ends the drawing. Its drawer gets the average of the guessers who are there. */
function reveal(m: Match, t: Tick): void {
  const drawer = playerOf(m, m.drawer);
  const guessers = m.players.filter((p) => p !== drawer && (p.solved || t.player(p.number)?.online));
  if (drawer) award(drawer, Math.round(guessers.reduce((sum, p) => sum + p.gained / guessers.length, 0)));
  m.clue = m.word;
  post(m, t, 'news', 0, `The word was “${m.word}”.`);
  startPhase(m, t, 'reveal', revealSeconds);
}

/** A turn that has lost its last opponent, and has brought no points yet, keeps starting over. Its drawing stays. */
export function goOnWithout(m: Match, t: Tick, number: number): void {
  if (m.phase !== 'choose' && m.phase !== 'draw') return;
  const [drawer, waits] = [playerOf(m, m.drawer), tooFew(m, t) && !m.players.some((p) => p.solved)];
  if (waits && m.phase === 'draw' && drawer) startDrawing(m, t, drawer, m.word);
  else if (waits) startTurn(m, t);
  else if (m.phase === 'choose' && number === m.drawer) nextTurn(m, t);
  else if (m.phase === 'draw' && (number === m.drawer || allKnow(m, t))) reveal(m, t);
}
