// The way into a room: what the list of public rooms shows, what a player brings, and who gets in.
import { type Of, options, refuse, string, struct, uint8, type Visitor } from 'overtime/game';
import type { Match } from './state.ts';

/** Anybody can read this, so it says only whether there is a password. */
export const listing = (m: Match) => ({ phase: m.phase, hasPassword: m.password !== '' });

const Entry = struct('Entry', { face: uint8, password: string });
export type Entry = Of<typeof Entry>;
export const entry = options(Entry);

/** It makes no exception for spectators or bots, because a client can claim to be either. */
export function door(m: Match, _: Visitor, { password }: Entry) {
  if (m.password !== '' && password !== m.password) return refuse('This room needs the right password.');
}
