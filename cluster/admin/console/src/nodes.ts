// The nodes: which there are, why one is not ready, how full it is.

import { drain, undrain } from './actions.js';
import type { Match, NodeInfo } from './api.js';
import { button, byId, count, duration, el, kind, ms, type Row, Rows, short, text } from './dom.js';
import { address, exposed, slow, state } from './matches.js';
import { needs } from './rights.js';

/** A node as it is shown. The API drops a dead one after a while; the page keeps it until it is replaced or told to. */
interface Seen extends NodeInfo {
  /** Matches that it runs, as far as the page knows them. */
  runs: readonly Match[];
  /** Since when the API does not list it, ms; undefined: it does. */
  lost?: number;
  /** When the page first saw it, ms. */
  found: number;
}

const seen = new Map<string, Seen>();

/** Takes in what the API lists, the matches, and which nodes did not answer when they were asked for theirs. */
export function observe(list: readonly NodeInfo[], matches: readonly Match[], missing: readonly string[]): Seen[] {
  const now = Date.now();
  const listed = new Set(list.map((n) => n.id));
  const runs = new Map<string, Match[]>(list.map((n) => [n.id, []]));
  for (const m of matches) runs.get(m.owner)?.push(m);
  for (const n of list) {
    const why = n.not_ready ?? (missing.includes(n.id) ? 'the node did not respond with its matches' : undefined);
    const found = seen.get(n.id)?.found ?? now;
    seen.set(n.id, { ...n, ...(why && { not_ready: why }), runs: runs.get(n.id) ?? [], found });
  }
  for (const [id, n] of seen) {
    if (listed.has(id)) continue;
    // Each start has a new id. So a node that has vanished without being reported dead may only have restarted.
    const replaced = n.public_url !== '' &&
      list.some((x) => x.public_url === n.public_url && seen.get(x.id)!.found > n.found);
    if (n.state !== 'dead' || replaced) seen.delete(id);
    else seen.set(id, { ...n, lost: n.lost ?? now });
  }
  return [...seen.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Whether a node should answer and does not. */
export const silent = (n: NodeInfo): boolean => n.state === 'dead' || (n.state === 'ready' && n.not_ready !== undefined);

/** Where players connect to a node: the part of the address that tells nodes apart. */
function place(n: NodeInfo): string {
  return /^\w+:\/\/([^/]+)/.exec(n.public_url)?.[1] ?? 'any node';
}

/** Why a node is not ready, and what there is to do. */
function reason(n: Seen): string {
  if (n.lost !== undefined) return `gone for ${duration((Date.now() - n.lost) / 1000)}`;
  if (n.state === 'draining') return n.matches === 0 ? 'it is empty: stop or restart it' : `${count(n.matches, 'match', 'matches')} left`;
  return n.not_ready ?? '';
}

/** A match as a small square on its node: a drain or the loss of a node is seen as they move. */
function makeCell(): Row<Match> {
  const a = el('a');
  return {
    el: a,
    show(m) {
      const [word] = state(m);
      const color = exposed(m) ? 'bad' : m.paused || slow(m) ? 'warn' : m.online > 0 ? 'live' : '';
      if (a.hash !== address(m)) a.href = address(m);
      if (a.className !== color) a.className = color;
      const safe = m.protected ? 'protected' : 'not protected';
      const title = `${m.name ?? m.match_id}: ${word}, ${count(m.players, 'player')}, ${safe}`;
      if (a.title !== title) a.title = title;
    },
  };
}

/** How many of them a node has at most. */
const CELLS = 400;

function makeRow(first: Seen): Row<Seen> {
  let n = first;
  const id = el('code', '', short(n.id));
  id.title = n.id;
  const at = el('small');
  const is = el('b');
  const why = el('small');
  const matches = el('span');
  const players = el('small');
  const ticks = el('span');
  const slowest = el('small');
  const load = el('i');
  const share = el('small');
  const region = el('span');
  const build = el('small');
  const action = button('Drain', '', () => (n.state === 'draining' ? undrain(n) : drain(n)));
  const forget = button('Forget', '', () => {
    seen.delete(n.id);
    row.remove();
  });
  const cells = el('div', 'cells');
  const squares = new Rows<Match>(cells, (m) => m.match_id, makeCell);
  const row = el('li', 'row node',
    el('div', 'who', id, at), el('div', 'state', is, why), el('div', 'matches', matches, players), el('div', 'tick', ticks, slowest),
    el('div', 'load', el('span', 'bar', load), share), el('div', 'region', region, build), el('div', 'act', action, forget), cells);
  return {
    el: row,
    show(x) {
      n = x;
      const off = silent(n);
      text(at, place(n));
      text(is, off ? 'unreachable' : n.state);
      is.className = off ? 'bad' : n.state === 'ready' ? 'good' : 'warn';
      text(why, reason(n));
      const gone = n.state === 'dead'; // others have its matches by now
      text(matches, gone ? '' : count(n.matches, 'match', 'matches'));
      text(players, gone ? '' : count(n.players, 'player'));
      const busy = n.runs.filter((m) => m.tick_ms !== undefined);
      text(ticks, busy.length > 0 ? `${ms(busy.reduce((sum, m) => sum + m.tick_ms!, 0) / busy.length)} per tick` : '');
      text(slowest, busy.length > 0 ? `up to ${ms(Math.max(...busy.map((m) => m.tick_max_ms ?? 0)))}` : '');
      squares.show(n.runs.slice(0, CELLS));
      const full = gone ? 0 : Math.min(1, n.load);
      load.style.width = `${100 * full}%`;
      load.className = full > 0.9 ? 'bad' : full > 0.75 ? 'warn' : '';
      text(share, gone ? '' : `${Math.round(100 * n.load)} % full`);
      text(region, [n.region, n.zone].filter(Boolean).join(', ') || 'no region');
      text(build, n.version);
      const draining = n.state === 'draining';
      text(needs(draining ? 'undrainNode' : 'drainNode', action), draining ? 'Undo drain' : 'Drain');
      action.hidden = n.state === 'left' || gone;
      forget.hidden = n.lost === undefined;
      kind(row, 'off', off);
    },
  };
}

const rows = new Rows<Seen>(byId('node-list'), (n) => n.id, makeRow);

export const show = (list: readonly Seen[]): void => rows.show(list);
