// The regions: their players, how far these are away, and how full each region is.

import type { Region } from './api.js';
import { byId, count, el, ms, type Row, Rows, text } from './dom.js';

function makeRow(): Row<Region> {
  const name = el('b');
  const nodes = el('small');
  const safety = el('span');
  const matches = el('span');
  const players = el('small');
  const ping = el('span');
  const load = el('i');
  const share = el('small');
  return {
    el: el('li', 'row node',
      el('div', 'who', name, nodes), el('div', 'state', safety), el('div', 'matches', matches, players),
      el('div', 'tick', ping), el('div', 'load', el('span', 'bar', load), share)),
    show(r) {
      text(name, r.name || 'no region');
      text(nodes, count(r.nodes, 'node'));
      text(safety, r.unprotected > 0 ? `${count(r.unprotected, 'match', 'matches')} not protected` : '');
      safety.className = 'bad';
      text(matches, count(r.matches, 'match', 'matches'));
      text(players, count(r.players, 'player'));
      text(ping, r.ping_ms === undefined ? '' : `${ms(r.ping_ms)} ping`);
      const full = Math.min(1, r.capacity_used);
      load.style.width = `${100 * full}%`;
      load.className = full > 0.9 ? 'bad' : full > 0.75 ? 'warn' : '';
      text(share, `${Math.round(100 * r.capacity_used)} % full`);
    },
  };
}

const rows = new Rows<Region>(byId('region-list'), (r) => r.name, makeRow);

export function show(list: readonly Region[]): void {
  rows.el.hidden = list.length === 0;
  rows.show(list);
}
