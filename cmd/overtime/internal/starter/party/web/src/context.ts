import type { Member, Place, TypedMatch } from 'overtime-client';
import { createContext, use } from 'react';
import type { Game, Player, Profile, State } from './game.gen';

/** A player's part of the state, with their profile, and what the roster says about them. */
export type Person = Player & Profile & Pick<Member, 'online'>;

/** What all screens of a room share. */
export interface RoomView {
  match: TypedMatch<Game>;
  state: State;
  people: Person[];
  /** The number of the host, as t.roomHost has it on the server. */
  host: number;
  /** A spectator has neither of these. */
  me: Person | undefined;
  place: Place | undefined;
  /** Shows a text for a few seconds. */
  notify: (text: string) => void;
  /** Returns whether a call has succeeded, and otherwise shows why it was refused. */
  attempt: (call: Promise<unknown>) => Promise<boolean>;
}

export const RoomContext = createContext<RoomView | undefined>(undefined);
export const useRoom = () => use(RoomContext)!;
