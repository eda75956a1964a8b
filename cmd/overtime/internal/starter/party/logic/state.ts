// Everything that a room remembers. A field without show() stays on the server.
import { bool, list, map, type Of, oneOf, string, struct, uint8, uint16, uint32 } from 'overtime/game';

export const Line = struct('Line', {
  id: uint32.show('id'), // counts up, so that a page can merge the chat with its whispers
  kind: oneOf('say', 'news', 'success', 'whisper').show('all'),
  from: uint32.show('all'), // a player's number, or 0 for the game
  name: string.show('all'), // it outlasts their profile
  text: string.show('all'),
});

// What a player keeps from game to game. No two have the same name, or the same face.
const looks = { name: string.show('all'), face: uint8.show('all') };
export const Profile = struct('Profile', { ...looks, wins: uint32.show('all') });
const Standing = struct('Standing', { ...looks, score: uint32.show('all') });

// Who is online is in the roster, which every client has.
export const Player = struct('Player', {
  number: uint32.show('player'),
  score: uint32.show('all'),
  wantsRematch: bool.show('all'),
  whispers: list(Line).show('own'), // lines of the chat that not everybody may read
  chatDebt: uint32, // the tick until which their lines count against the rate limit
  missedCalls: uint8, // roll calls in a row at which they were not connected

  gained: uint32.show('all'), // points in this turn
  solved: bool.show('all'),
  choices: list(string).show('own'),
  word: string.show('own'), // empty until they draw it, or have guessed it
});

export const Options = struct('Options', {
  laps: uint8.show('all'), // how often each player draws
  seconds: uint8.show('all'), // for one drawing
  locked: bool.show('all'),
});

export const Stroke = struct('Stroke', {
  color: uint8.show('all'), // an index into the page's palette
  width: uint8.show('all'),
  points: list(uint16).show('all'), // x, y, x, y and so on
});

// One game, from the lobby to the podium, is a round of Overtime. A rematch resets all but the fields with keep().
export const Match = struct('Match', {
  phase: oneOf('lobby', 'wait', 'choose', 'draw', 'reveal', 'podium').show('all'),
  deadline: uint32.show('all'), // the tick in which the phase ends
  timers: list(uint32), // those of this phase
  players: list(Player).show('all'),
  password: string, // from the room's settings; empty for none
  options: Options.show('all').keep(),
  chat: list(Line).show('all').keep(),
  profiles: map(uint32, Profile).show('all').keep(), // by player
  podium: map(uint32, Standing).show('all'), // likewise; it keeps those who leave after the game

  lap: uint8.show('all'),
  drawer: uint32.show('all'),
  strokes: list(Stroke).show('all'),
  word: string,
  clue: string.show('all'), // the word, with _ for each hidden letter
  rightToLeft: bool.show('all'), // which a clue without letters cannot tell
  ownWords: list(string), // from the room's settings
  usedWords: list(string).keep(),
});

export const Result = struct('Result', { winners: list(uint32) });

export type Line = Of<typeof Line>;
export type Player = Of<typeof Player>;
export type Match = Of<typeof Match>;

export const playerOf = (m: Match, number: number) => m.players.find((p) => p.number === number);
