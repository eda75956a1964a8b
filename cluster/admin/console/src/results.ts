// Matches that are over, newest first, and results that did not reach their receiver.

import type { Delivery, Match } from './api.js';
import { ago, byId, count, duration, el, type Row, Rows, short, text } from './dom.js';
import type { Deliveries } from './feed.js';
import { state, title } from './matches.js';

const PAGE = 100;

function makeDelivery(first: Delivery): Row<Delivery> {
  const link = el('a', '', el('code', '', first.match_id));
  link.href = `#results/${first.match_id}`;
  const reason = el('b', 'bad');
  const tries = el('span');
  const next = el('small');
  return {
    el: el('li', 'row delivery', el('div', 'who', link, el('small', '', `kept on ${short(first.node)}`)), el('div', 'reason', reason), el('div', 'tries', tries, next)),
    show(d) {
      text(reason, d.reason);
      text(tries, `tried ${count(d.tries, 'time')}`);
      const left = -(Date.now() - Date.parse(d.next_try)) / 1000;
      text(next, left > 0 ? `retry in ${duration(left)}` : 'retrying soon');
    },
  };
}

/** How much of a result a line shows, characters. */
const GLIMPSE = 120;

function makeResult(first: Match): Row<Match> {
  const link = el('a', '', title(first));
  link.href = `#results/${first.match_id}`;
  const [word, color] = state(first);
  const age = el('span');
  const result = first.result === undefined ? '' : JSON.stringify(first.result);
  return {
    el: el('li', 'row result',
      el('div', 'who', link, el('small', '', first.game)), el('div', 'state', el('b', color, word), el('small', '', count(first.rounds?.length ?? 0, 'round'))),
      el('div', 'ended', age), el('div', 'text', el('code', '', result.length > GLIMPSE ? `${result.slice(0, GLIMPSE)}…` : result))),
    show(m) {
      text(age, ago(m.ended ?? m.started));
    },
  };
}

const failed = new Rows<Delivery>(byId('delivery-list'), (d) => d.match_id, makeDelivery);
const over = new Rows<Match>(byId('result-list'), (m) => m.match_id, makeResult);

export function show(list: readonly Match[], bad: Deliveries | undefined): void {
  const waits = bad?.list ?? [];
  byId('deliveries').hidden = waits.length === 0;
  failed.show(waits);
  text(byId('delivery-note'), bad?.more ? 'There are more.' : '');
  over.show(list.slice(0, PAGE));
  text(byId('result-note'),
    list.length === 0 ? 'No ended match is known.' : list.length > PAGE ? `The last ${PAGE}.` : '');
}
