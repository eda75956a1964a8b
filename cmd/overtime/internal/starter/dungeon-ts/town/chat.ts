import {
  command, cutText, handle, list, method, nothing, refuse, string, struct, type Tick, timer, uint32,
} from 'overtime/game';
import { Line, type Town } from './state.ts';

const chatLines = 40;
const lineBytes = 200;
const lineSeconds = 24 * 3600;
const chatBurst = 5; // lines that a player can say at once; after that, one per second

const Expiry = struct('Expiry', { line: uint32 });

export const say = command(string, (m: Town, t, player, typed) => {
  const text = cutText(typed.trim(), lineBytes);
  if (!text) return refuse('say something');
  const v = m.villager(player)!;
  const until = Math.max(v.talksUntil, t.n) + t.hz;
  if (until > t.n + chatBurst * t.hz) return refuse('you are talking too fast');
  v.talksUntil = until;
  write(m, t, { player, name: v.name, text, about: [t.player(player)!.id] });
});

/** Adds a line to the chat, and drops the oldest if that is full. */
export function write(m: Town, t: Tick, line: Partial<Line>): void {
  if (m.chat.length >= chatLines) t.cancel(m.chat.shift()!.timer);
  const id = t.newID();
  m.chat.push(Line({ ...line, id, timer: t.after(lineSeconds, Expiry, { line: id }) }));
}

export const expire = timer(Expiry, (m: Town, _, { line }) => {
  m.chat = m.chat.filter(({ id }) => id !== line);
});

/** Removes the lines of a deleted player, and those that name them. It takes all ids that the player had. */
export const Forget = method('forget', list(string), nothing);

export const forget = handle(Forget, (m: Town, _, ids) => {
  m.chat = m.chat.filter(({ about }) => !about.some((id) => ids.includes(id)));
  return {};
});
