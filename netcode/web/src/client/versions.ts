// Whether a reload would bring a page for another version of its game.

import type { Welcome } from './messages.js';

/** The version of each game to which this page has last seen a match rolled back. It outlasts that match. */
const rollbacks = new Map<string | undefined, number>();

/** Takes two successive welcomes of one match. */
export function noteVersions(before: Welcome, { game, gameVersion = 0 }: Welcome): void {
  if (gameVersion < (before.gameVersion ?? 0)) rollbacks.set(game, gameVersion);
}

/** A page that is merely ahead of its match does not count: during a deploy, a reload would bring the same page. */
export function differsFromServer(clientVersion: number | undefined, { game, gameVersion }: Welcome): boolean {
  if (!clientVersion || !gameVersion) return false;
  return gameVersion > clientVersion || (gameVersion < clientVersion && rollbacks.get(game) === gameVersion);
}
