// Where this page has last seen its matches. A request about one goes there if the page's own server has died.

import { namedAddress } from './attempt.js';
import { beside } from './reach.js';

/** Beyond so many entries, the oldest is forgotten. */
const MAX_ENTRIES = 64;
/** Of a room's code, which may stand for its id. */
const CODE_LENGTH = 6;

/** Base addresses, by the server that has issued the place, and the id of its match or the hash of its map. */
const known = new Map<string, string[]>();

/** The key under which a place names its server. It survives a spread into the options of a client. */
const ISSUER = Symbol();

/** The part of a place that names its server. */
export const issuedBy = (server: string | URL): object => ({ [ISSUER]: server });

/** The server of a client's place. For one that no Server has issued, that is the node at which it begins. */
export const issuerOf = (o: { url: string; [ISSUER]?: string | URL }): string | URL => o[ISSUER] ?? o.url;

/** The scheme and host of an address, as for HTTP. It accepts any text. */
const site = (url: string | URL) => String(url).replace(/^ws/, 'http').split('/', 3).join('/');

/** Notes the WebSocket addresses of a match's node and of its standby, unless the page may reach only one address. */
export function noteNodes(server: string | URL, subject: string, url: string, standby = ''): void {
  const urls = [url, standby].filter((u) => namedAddress(url, u) && /\/v1\/play(\?|$)/.test(u));
  const key = `${site(server)} ${subject}`;
  known.delete(key);
  known.set(key, urls.map((u) => beside(u, '..')));
  if (known.size > MAX_ENTRIES) known.delete(known.keys().next().value!);
}

/** The base addresses of the nodes that were noted last. A token for an HTTPS server is never sent without TLS. */
export function nodesOf(server: string | URL, subject = ''): readonly string[] {
  const room = `${site(server)} r${subject.toLowerCase()}`; // a room's id begins with its code
  const key = subject.length === CODE_LENGTH && [...known.keys()].reverse().find((k) => k.startsWith(room));
  const nodes = (subject && known.get(key || `${site(server)} ${subject}`)) || [];
  return nodes.filter((node) => node.startsWith('https:') || site(server).startsWith('http:'));
}
