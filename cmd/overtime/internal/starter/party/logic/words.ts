// Where the secret words come from, and how guesses are compared with them.
import { list, refuse, room, settings, string, struct, type Tick } from 'overtime/game';
import type { Match } from './state.ts';
import wordList from './words.json';

const Settings = struct('Settings', { words: list(string) });

/** Checks what a player has passed to createRoom, and returns the settings of the room. */
export const createRoom = room(Settings, (request) => {
  const words = [...new Set(request.words?.map((word) => word.trim()))];
  const bad = words.find((word) => plain(word) === '' || word.length > 24);
  if (bad !== undefined) return refuse(`“${bad.slice(0, 30)}” is not a word of 1 to 24 letters.`);
  if (words.length > 0 && (words.length < 10 || words.length > 1000)) return refuse('Give 10 to 1,000 words.');
  return { words };
});

export const configure = settings(Settings, {}, (m: Match, { words }) => {
  m.ownWords = words;
});

/** Returns words that the room has not drawn yet. When those run out, it starts over. */
export function offerWords(m: Match, t: Tick, count: number): string[] {
  const words = m.ownWords.length > 0 ? m.ownWords : wordList;
  if (words.length - m.usedWords.length < count) m.usedWords = [];
  return t.shuffle(words.filter((word) => !m.usedWords.includes(word))).slice(0, count);
}

/** Leaves out case, accents, spaces and punctuation. */
export const plain = (text: string) => text.normalize('NFD').toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');

/** Whether a guess contains the word, or differs from it in one letter. */
export function isClose(guess: string, word: string): boolean {
  const [a, b] = [plain(guess), plain(word)];
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const restIsSame = (skipA: number, skipB: number) => a.slice(same + skipA) === b.slice(same + skipB);
  return a.includes(b) || restIsSame(1, 1) || restIsSame(1, 0) || restIsSame(0, 1);
}
