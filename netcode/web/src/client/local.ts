// A match without a server. All that it needs is loaded when a page calls for it; see ../local.

import type { Place } from './server.js';

/** See local. A match that continues keeps the settings, seats and seed that it began with. */
export interface LocalOptions {
  /** The match's settings; by default the game's. */
  settings?: unknown;
  /** How many bots play, besides those that the game asks for. By default none, or as many as before. */
  bots?: number;
  /** By default the game's. */
  seats?: number;
  /** A whole number from 0 up. The same seed gives the same random numbers, as on a server. */
  seed?: number;
  /** true: a new match replaces the stored one. The players keep their saves. */
  fresh?: boolean;
  /** The game's services by name, which take and return what JSON can hold. Calls to any other are refused. */
  services?: Readonly<Record<string, (request: never) => unknown>>;
  /** Is told what the player should know about the browser's storage. By default that goes to the console. */
  onTrouble?: (trouble: LocalTrouble) => void;
  /** Is told how much of the game's files has arrived, from 0 to 1, while the call waits for them. */
  onProgress?: (share: number) => void;
  /** The address of the folder overtime-local. By default it is at the root of the page's host, or in the zip file. */
  files?: string | URL;
}

export interface LocalTrouble {
  /**
   * storage: it is full or blocked, and the match goes on without. unloadable: the stored match does not fit this
   * version of the game, so a new one has begun. replaced: another tab has the match now, and it has ended here.
   */
  readonly kind: 'storage' | 'unloadable' | 'replaced';
  /** In words for the player. */
  readonly text: string;
}

/** Somebody who plays on this device. */
export interface LocalPlayer {
  /** Says whose seat and save they get: up to 64 ASCII characters. By default the name does, or the order of calls. */
  readonly id?: string;
  readonly name?: string;
  /** By default the game decides. */
  readonly team?: number;
}

/** A player who asks for a seat. */
export interface LocalVisitor extends LocalPlayer {
  /** See SeatOptions.options. */
  readonly options?: object | undefined;
}

/** A match that runs in this browser. */
export interface LocalMatch {
  /** Whether it is the stored match. */
  readonly continued: boolean;
  /** Who had a seat when it continued. Each of them can be passed to enter. */
  readonly players: readonly Required<LocalPlayer>[];
  /** The part of the match that never changes, as fetchMap returns it. */
  readonly map: unknown;
  /** Returns a place for connect: the player's seat, or a new one. */
  enter(player?: LocalVisitor): Promise<Place>;
  /** Pauses the match, or lets it go on. It is also paused while the tab is hidden, or nobody is connected. */
  pause(on: boolean): void;
  /** Stores the match, and ends it and its clients. The next call of local continues it. */
  close(): Promise<void>;
}

/**
 * Runs a match of the game in a Web Worker: the one that this browser has stored, or a new one. It closes the page's
 * earlier local match. It rejects if the game's files cannot be loaded, or an option is wrong.
 */
export async function local(o: LocalOptions = {}): Promise<LocalMatch> {
  return (await import('../local/local.js')).open(o);
}

/** Downloads the game's files now, some megabytes, so that local works after the connection is gone. */
export async function preloadLocal(o: Pick<LocalOptions, 'files'> = {}): Promise<void> {
  return (await import('../local/local.js')).preload(o);
}
