// A room's settings, and where the secret words come from.
import { list, refuse, room, settings, string, struct, type Tick } from 'overtime/game';
import { maxLength } from './chat.ts';
import { letters, plain } from './spelling.ts';
import type { Match } from './state.ts';
import wordList from './words.json';

const Settings = struct('Settings', { words: list(string), password: string });

/** Checks what a player has passed to createRoom, and returns the settings of the room. */
export const createRoom = room(Settings, (request) => {
  const words = [...new Set(request.words?.map((word) => word.normalize().trim().replace(/\s+/g, ' ')))];
  const bad = words.find((word) => plain(word) === '' || letters(word).length > 24 || word.length > maxLength);
  if (bad !== undefined) return refuse(`“${letters(bad).slice(0, 30).join('')}” is not a word of 1 to 24 letters.`);
  if (words.length > 0 && (words.length < 10 || words.length > 1000)) return refuse('Give 10 to 1,000 words.');
  if ((request.password ?? '').length > 32) return refuse('A password has up to 32 characters.');
  return { ...request, words };
});

export const configure = settings(Settings, {}, (m: Match, { words, password }) => {
  m.ownWords = words;
  m.password = password;
});

/** Returns words that the room has not drawn yet. When those run out, it starts over. */
export function offerWords(m: Match, t: Tick, count: number): string[] {
  const words = m.ownWords.length > 0 ? m.ownWords : wordList;
  if (words.length - m.usedWords.length < count) m.usedWords = [];
  return t.shuffle(words.filter((word) => !m.usedWords.includes(word))).slice(0, count);
}
