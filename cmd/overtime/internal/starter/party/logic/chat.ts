// The chat is part of the state, so that late and reloading players have its history.
import { command, refuse, string, type Tick } from 'overtime/game';
import { type Line, type Match, type Player, playerOf } from './state.ts';

const history = 40; // lines
export const maxLength = 100;
const burst = 5; // lines that a player may send at once; after those, one per second

const lineOf = (m: Match, t: Tick, kind: Line['kind'], from: number, text: string): Line =>
  ({ id: t.newID(), kind, from, name: m.profiles.get(from)?.name ?? '', text });

/** Adds a line that everybody reads. */
export function post(m: Match, t: Tick, kind: Line['kind'], from: number, text: string): void {
  m.chat = [...m.chat, lineOf(m, t, kind, from, text)].slice(-history);
}

/** Adds a line that only some players are sent. */
export function whisper(m: Match, t: Tick, to: Player[], from: number, text: string): void {
  const line = lineOf(m, t, 'whisper', from, text);
  for (const p of to) p.whispers = [...p.whispers, line].slice(-history);
}

/** The command for a line of chat. The game hears it first, and returns true if it has dealt with it. */
export const say = (hear: (m: Match, t: Tick, p: Player, text: string) => boolean) =>
  command(string, (m: Match, t, from, typed) => {
    const [p, text] = [playerOf(m, from), typed.trim()];
    if (!p || text === '' || text.length > maxLength) return refuse(`Type 1 to ${maxLength} characters.`);
    const debt = Math.max(p.chatDebt, t.n) + t.hz;
    if (debt > t.n + burst * t.hz) return refuse('Slow down a little.');
    p.chatDebt = debt;
    if (!hear(m, t, p, text)) post(m, t, 'say', from, text);
  }, { duringPause: true });
