// How it stands with a client, in words that a page may show as they are.

import { host } from './attempt.js';
import type { Action } from './close.js';

export type Phase = 'connecting' | 'playing' | 'reconnecting' | 'ended';

/**
 * What comes next.
 * - play: nothing is the matter
 * - wait: the connection stands and the match does not go on; nothing need be done
 * - connect: the client connects again by itself
 * - join: this place is lost; a new one is to be had (Server.quickplay)
 * - stop: trying again would not help
 */
export type Next = 'play' | 'wait' | 'connect' | 'join' | 'stop';

/** What is the matter. */
export interface Trouble {
  /** The server's own words where it said any. A lost connection has none for its first second. */
  readonly text: string;
  /** WebSocket close code (1000 and above), or HTTP status (below); 0: neither. */
  readonly code: number;
  readonly next: Next;
  /** When that happens, ms from now; 0: now, or nobody knows. */
  readonly inMs: number;
}

export interface Status extends Trouble {
  readonly phase: Phase;
  /** The client has ended because this page is too old for the server. Only a reload helps. */
  readonly outdated?: true;
  /**
   * The page is outdated. Or it is not on a portal, and its match has a higher version than its clientVersion, or has
   * been rolled back to a lower one.
   */
  readonly updateAvailable?: true;
  /**
   * The client has ended, but the player may still have their seat: it has given up reconnecting, or another tab has
   * taken over. Offer Client.reconnect.
   */
  readonly canReconnect?: true;
}

/** By default the client connects again by itself. */
export const trouble = (text: string, code = 0, next: Next = 'connect', inMs = 0): Trouble => ({ text, code, next, inMs });

/** Nothing is the matter. */
export const FINE = trouble('', 0, 'play');

/** Whether two statuses say the same to a reader. */
export function sameStatus(a: Status, b: Status): boolean {
  return a.phase === b.phase && a.text === b.text && a.code === b.code && a.next === b.next &&
    a.updateAvailable === b.updateAvailable;
}

/** Whether a server at this address is somebody's own machine or network: there the console says what goes wrong. */
export function inDevelopment(url: string): boolean {
  return /^(localhost|.+\.(localhost|local|test)|(127|10|192\.168|172\.(1[6-9]|2\d|3[01]))(\.\d+)+|\[(::1|f[cde].*)\])(:\d+)?$/i.test(host(url));
}

/** What a player can do when a client has ended: 4000 failed, 4001 and 4006 tokens, 4004 over; 1006: it could not come back in time. */
export function afterEnd(code: number, action: Action): Next {
  return action === 'lobby' || [1006, 4001, 4004, 4006].includes(code) ? 'join' : 'stop';
}

/** Tells a developer, unless all is well. */
export function warn({ text, code, next, inMs }: Status): void {
  if (text === '' || code === 1000) return;
  const then = {
    play: '',
    wait: 'waiting',
    connect: `reconnecting${inMs > 0 ? ` in ${(inMs / 1000).toFixed(1)} s` : ''}`,
    join: 'join again to continue',
    stop: 'not reconnecting',
  };
  console.warn(`overtime: ${text}${code ? ` (${code})` : ''}; ${then[next]}`);
}
