// Downloads a game's rules and sets them up for a match. This part is loaded when a server has rules to give.

import { Ahead, type Player } from './ahead.js';
import type { Table } from './flat.js';
import type { Member, Welcome } from './messages.js';
import { instantiate, Words } from './module.js';
import type { Samples } from './outbox.js';
import type { Foresight } from './predict.js';

/** The property of the global object in which the overlay of overtime dev finds the newest Ahead. */
const INSPECTED = Symbol.for('overtime.prediction');

/** What is used of a client, its own parts included: every page would load the code to hand them over. */
export interface Playing {
  readonly o: { rules?: boolean };
  readonly welcome: Welcome;
  readonly roster: readonly Member[];
  readonly samples: Samples;
  readonly steering: Pick<Player, 'controls'>;
  readonly picture: NonNullable<Player['picture']>;
  readonly connection: { readonly url: string };
  readonly all: { foresight: Foresight | undefined; loading?: string };
}

/** Loads the rules that a message names. Without them, the player's rows are shown as the server had them. */
export async function load(c: Playing, message: Table): Promise<void> {
  const { all, welcome } = c;
  const hash = message.string(0);
  const key = `${welcome.match} ${hash}`;
  if (hash === '' || welcome.spectator || c.o.rules === false || all.loading === key) return;
  all.loading = key;
  if (all.foresight?.whole) all.foresight = undefined; // the old rules would disagree with the server
  const player: Player = {
    here: () => c.welcome?.match === welcome.match, // there is none during a transfer
    samples: () => c.samples,
    roster: () => c.roster,
    controls: () => c.steering.controls(),
    picture: c.picture,
  };
  const settings = message.data(1)?.slice() ?? new Uint8Array();
  while (all.loading === key) {
    const { url } = c.connection;
    try {
      const rules = await start(hash, settings, url, welcome, player);
      if (all.loading !== key) return;
      all.foresight = rules;
      Object.assign(globalThis, { [INSPECTED]: new WeakRef(rules) });
      return;
    } catch (err) {
      if (c.connection.url !== url) continue; // the match has moved during the download
      console.warn('overtime: client-side prediction is off:', err);
      if (all.loading === key) all.loading = ''; // the next connection tries again
    }
  }
}

/** Fails where the browser may not run the rules, or they are not those of the match. */
async function start(hash: string, settings: Uint8Array, server: string, w: Welcome, player: Player): Promise<Ahead> {
  const at = (path: string) => fetch(new URL(path, server.replace(/^ws/, 'http'))); // beside /v1/play
  const [module, map] = await Promise.all([
    at(`rules/${hash}`).then(compile),
    w.mapHash ? at(`maps/${w.mapHash}`).then(bytes) : new Uint8Array(),
  ]);
  const x = await instantiate(module);
  const own = w.kinds.filter((k) => !k.name.startsWith('overtime.'));
  const words = new Words(x, 5 + 2 * own.length + (map.length + settings.length) / 4 + 3);
  words.put(w.hz, w.seats, own.length);
  for (const k of own) words.put(k.fields.length, k.linear.length);
  words.bytes(map);
  words.bytes(settings);
  words.put(1); // this client draws other players ahead
  if (x.setup() !== 0) throw new Error('the prediction module rejected this match');
  return new Ahead(x, w, player, own.length);
}

async function bytes(r: Response): Promise<Uint8Array> {
  if (!r.ok) throw new Error(`cannot fetch the map: HTTP ${r.status}`);
  return new Uint8Array(await r.arrayBuffer());
}

async function compile(r: Response): Promise<WebAssembly.Module> {
  if (!r.ok) throw new Error(`cannot fetch the prediction module: HTTP ${r.status}`);
  if (typeof WebAssembly.compileStreaming === 'function') return WebAssembly.compileStreaming(r);
  return WebAssembly.compile(await r.arrayBuffer());
}
