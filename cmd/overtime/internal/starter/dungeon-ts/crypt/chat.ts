import { all, published } from 'overtime/game';
import { Chat, chatHandlers, Said } from '../hero/chat.ts';
import type { Crypt } from './state.ts';

export const { say, whisper, heardWhisper } = chatHandlers((m: Crypt, player) => m.hero(player)!);

/** Passes a line on. Only the town keeps a history. */
export const heard = published(Chat, (_m: Crypt, t, _key, { name, text }) => {
  t.send(all, Said, { name, text, private: false });
});
