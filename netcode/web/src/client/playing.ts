// What the prediction module is told of a client and its match.

import { ModuleRequest, OP } from './exchange.js';
import type { Controls, Member, Welcome } from './messages.js';
import type { Samples } from './outbox.js';
import type { Picture } from './picture.js';
import type { View } from './view.js';

/**
 * What is used of a client, its own parts included: every page would load the code to hand them over. An open tab may
 * load this code into a client of an earlier release, whose bundle has renamed all other parts, and the optional ones.
 */
export interface Playing {
  /** There is none during a transfer. */
  readonly welcome: Welcome | undefined;
  readonly roster: readonly Member[];
  readonly state: View;
  readonly samples: Samples;
  readonly steering: { controls(): Controls };
  readonly picture: Pick<Picture, 'ids' | 'texts' | 'moment'>;
  readonly quiet?: { readonly resumed: boolean };
  on(event: 'welcome' | 'frame', f: () => void): () => void;
}

/** Equal for the welcomes that one setup fits. */
export function signature(w: Welcome): string {
  return JSON.stringify([w.match, w.player, w.hz, w.every, w.mapHash, w.description, w.kinds]);
}

export function setupRequest(w: Welcome, map: Uint8Array, settings: Uint8Array): ModuleRequest {
  const request = new ModuleRequest(OP.setup, w.hz, w.every, w.seats, w.player);
  request.text(w.match).text(w.description ?? '').bytes(map).bytes(settings).put(w.kinds.length);
  for (const { name, fields } of w.kinds) {
    request.text(name).put(fields.length);
    for (const f of fields) request.text(f.name).put(f.bits, flags(f.signed, f.wraps, f.linear, f.text), f.jump);
  }
  return request;
}

/** ahead includes the input delay, and is 0 if nothing is to be predicted. */
export function timed(op: number, now: number, ahead: number): ModuleRequest {
  return new ModuleRequest(op).floats(now, ahead, -1);
}

export function stateRequest(c: Playing, now: number, ahead: number, texts: readonly number[]): ModuleRequest {
  const request = timed(OP.state, now, ahead).put(c.state.received, flags(c.quiet?.resumed), c.roster.length);
  for (const m of c.roster) request.put(m.number, m.team, flags(m.online, m.bot, m.spectator));
  request.put(texts.length);
  for (const value of texts) request.put(value).text(c.picture.texts.lookUp(value));
  return request;
}

function flags(...bits: (boolean | undefined)[]): number {
  return bits.reduce((all, bit, i) => (bit ? all | (1 << i) : all), 0);
}
