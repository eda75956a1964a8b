import { handle, list, method, nothing, published, string, struct, type Tick, timer, uint32 } from 'overtime/game';
import { Chat, chatHandlers } from '../hero/chat.ts';
import { Line, type Town } from './state.ts';

const chatLines = 40;
const lineSeconds = 24 * 3600;

const Expiry = struct('Expiry', { line: uint32 });

export const { say, whisper, heardWhisper } = chatHandlers((m: Town, player) => m.villager(player)!);

/** Gets the lines from all crypts, and from the town itself. */
export const heard = published(Chat, (m: Town, t, _, { from, name, text }) => {
  const player = m.villagers.find((v) => v.playerID === from)?.number ?? 0;
  write(m, t, { player, name, text, about: [from] });
});

/** Adds a line to the chat, and drops the oldest if that is full. */
export function write(m: Town, t: Tick, line: Partial<Line>): void {
  if (m.chat.length >= chatLines) t.cancel(m.chat.shift()!.timer);
  const id = t.newID();
  m.chat.push(Line({ ...line, id, time: t.now, timer: t.after(lineSeconds, Expiry, { line: id }) }));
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
