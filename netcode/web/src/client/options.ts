// What a game gives to a client, and what it hears from it.

import type { Action } from './close.js';
import type { ConnectionOptions } from './connection.js';
import type { GameMessage, Member, Viewpoint, Welcome } from './messages.js';
import type { Phase, Status } from './status.js';
import type { Entity, View } from './view.js';

/** Where to play and the right to, from quickplay or from the game's own backend. */
export interface Options extends ConnectionOptions {
  /** Player token. */
  token: string;
  /** The newest resume token of an earlier page: its seat is taken again. */
  resume?: string;
  /** The version of the game that this page was built for; see ServerOptions. A place from a Server has it. */
  clientVersion?: number;
  /** Gets another token for the match when those that are known are refused. */
  renew?: () => Promise<{ url: string; token: string }>;
  /**
   * Is given every new resume token with the match's game, and '' when the seat is lost or given up: for pages that
   * want the seat back after a reload.
   */
  keep?: (resume: string, game?: string) => void;
  /**
   * Is told when the game has transferred the player, and returns locate, renew, keep and follow for the new match.
   * Without it, only keep stays in use.
   */
  follow?: (to: Onward) => Pick<Options, 'locate' | 'renew' | 'keep' | 'follow'>;
  /**
   * false: the game's own rules are not loaded (half a megabyte, in the background), so the player's rows are shown
   * as the server had them, or as predict says. Outside a browser, those of a game in TypeScript are loaded only
   * with true, since they run without a sandbox.
   */
  rules?: boolean;
  /** false: no redundant connections are opened when the client sees packet loss. */
  redundancy?: boolean;
  /** Whether trouble is written to the console; by default where the server is on this machine or in a private network. */
  log?: boolean;
}

/** The match that the game has transferred the player to. */
export interface Moved {
  readonly matchId: string;
  readonly game: string;
}

/** The same, with the way in. */
export interface Onward extends Moved {
  readonly url: string;
  /** Player token. */
  readonly token: string;
}

/** Why a client ended. */
export interface End {
  readonly code: number;
  /** The server's own words where it said any. */
  readonly text: string;
  readonly action: Action;
}

export interface Events {
  /** connecting, playing, reconnecting or ended. */
  phase: Phase;
  /** How it stands, at every change: what the matter is, in words for the player, and what comes next. */
  status: Status;
  /** The server has let us in, for the first time or again. */
  welcome: Welcome;
  /**
   * A state frame was applied; the view is complete. Once more before the end, when rows shows the final state. It also
   * fires, by the client's own clock, for the unchanged frames that a quiet match leaves out.
   */
  tick: View;
  /** As tick, but only for frames from the server: a page that listens to this sleeps while the match is quiet. */
  frame: View;
  /** A reliable message, once each and in order. Those that come before anybody listens wait for the first listener. */
  message: GameMessage;
  roster: readonly Member[];
  /**
   * The game has transferred the player to another match, which may be of another game. The client has dropped the
   * state and the unanswered commands of the old match, and connects to the new one.
   */
  moved: Moved;
  /** The state shows somebody else's view from now on, or the client's own again. */
  viewpoint: Viewpoint;
  /**
   * A replay has dropped its state, to begin at this position: at its start, after a seek and after a change of
   * viewpoint. Clear what the page has derived from earlier states. A welcome and a frame follow at once.
   */
  seek: number;
  end: End;
}

/** The kinds of a game with their fields, as "overtime types GAME" writes them. */
export type Kinds = object;
/** The kinds of any game. */
export type AnyKinds = Record<string, Entity>;
/** A row of a kind. */
export type RowOf<G extends Kinds, K extends keyof G> = Readonly<{ id: number } & G[K]>;
