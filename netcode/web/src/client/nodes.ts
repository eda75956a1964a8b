// Where this page has last seen its matches. A request about one goes there if the page's own server has died.

import { namedAddress } from './attempt.js';
import { beside } from './reach.js';

/** Beyond so many entries, the oldest is forgotten. */
const MAX_ENTRIES = 64;

/** Base addresses, by the id of a match or the hash of its map. */
const known = new Map<string, string[]>();

/** Notes the WebSocket addresses of a match's node and of its standby, unless the page may reach only one address. */
export function noteNodes(subject: string, url: string, standby = ''): void {
  const urls = [url, standby].filter((u) => namedAddress(url, u) && /\/v1\/play(\?|$)/.test(u));
  known.delete(subject);
  known.set(subject, urls.map((u) => beside(u, '..')));
  if (known.size > MAX_ENTRIES) known.delete(known.keys().next().value!);
}

/** The base addresses of the nodes that were noted last. */
export const nodesOf = (subject = ''): readonly string[] => (subject && known.get(subject)) || [];
