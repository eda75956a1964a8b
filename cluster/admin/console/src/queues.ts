// Who waits for a match, and why.

import { call, type Explanation, type Queue, Refusal, type Ticket, ticketPath } from './api.js';
import { sentence } from './ask.js';
import { button, byId, count, duration, el, type Row, Rows, text } from './dom.js';
import { cancel } from './actions.js';
import { needs } from './rights.js';

function makeQueue(first: Queue): Row<Queue> {
  const link = el('a', '', first.queue);
  link.href = `#queues/${encodeURIComponent(first.queue)}`;
  const game = el('small');
  const waiting = el('span');
  const players = el('small');
  const longest = el('span');
  const making = el('span');
  const filling = el('small');
  const problem = el('small', 'bad');
  return {
    el: el('li', 'row queue',
      el('div', 'who', link, game), el('div', 'waiting', waiting, players),
      el('div', 'longest', longest, el('small', '', 'longest wait')),
      el('div', 'making', making, filling), el('div', 'problem', problem)),
    show(q) {
      text(game, q.game);
      text(waiting, count(q.waiting, 'ticket'));
      text(players, count(q.players, 'player') + (q.delayed > 0 ? `, ${count(q.delayed, 'ticket')} of leavers` : ''));
      text(longest, duration(q.longest_s));
      text(making, [
        q.accepting > 0 && `${count(q.accepting, 'ticket')} in a ready check`,
        q.proposed > 0 && `${count(q.proposed, 'ticket')} being assigned`,
      ].filter(Boolean).join(', '));
      text(filling, q.filling > 0 ? `${count(q.filling, 'match', 'matches')} open for backfill` : '');
      text(problem, q.problem ? `The last match could not be created: ${q.problem}` : '');
    },
  };
}

const queues = new Rows<Queue>(byId('queue-list'), (q) => q.queue, makeQueue);

export function show(all: readonly Queue[]): void {
  const list = all.filter((q) => q.waiting + q.accepting + q.proposed + q.filling > 0);
  queues.show(list);
  text(byId('queue-note'), list.length === 0 ? 'No tickets are waiting.' : '');
}

/** Why a ticket waits: the server's explanation, and what keeps the others apart. */
async function explain(ticket: string, into: HTMLElement): Promise<void> {
  try {
    const e = await call<Explanation>('GET', `${ticketPath(ticket)}/explain`);
    const apart = Object.entries(e.excluded).map(([rule, n]) => `${count(n, 'ticket')}: ${rule}`);
    const full = Object.entries(e.excluded_matches).map(([rule, n]) => `${count(n, 'running match', 'running matches')}: ${rule}`);
    const list = [...apart, ...full];
    into.replaceChildren(el('p', '', e.text),
      ...(e.hopeless ? [el('p', 'bad', 'Waiting cannot help.')] : []),
      ...(e.estimate_s ? [el('p', 'dim', `Estimated wait: ${duration(e.estimate_s)}.`)] : []),
      ...(list.length > 0 ? [el('p', 'dim', `Incompatible with ${list.join(', ')}.`)] : []));
  } catch (e) {
    into.replaceChildren(el('p', 'bad', e instanceof Refusal ? sentence(e.message) : String(e)));
  }
}

function makeTicket(first: Ticket): Row<Ticket> {
  const waited = el('span');
  const why = el('div', 'why');
  const id = first.ticket_id;
  return {
    el: el('li', 'ticket',
      el('div', 'line', el('b', '', first.players.join(', ')), waited, button('Why?', '', () => void explain(id, why)),
        needs('deleteTicket', button('Cancel', '', () => cancel(id)))),
      why),
    show(t) {
      const check = t.accept && `${t.accept.accepted} of ${t.accept.players} ready, ${duration(t.accept.left_s)} left`;
      text(waited, check ?? (t.state === 'waiting' ? duration(t.waited_s) : t.state));
    },
  };
}

/** How many tickets of a queue are shown. */
const OLDEST = 50;

/** Shows the tickets of a queue in the panel, and why the oldest one waits. */
export function panel(queue: string, into: HTMLElement): () => Promise<void> {
  const list = el('ul');
  const note = el('p', 'dim');
  into.replaceChildren(el('h2', '', queue), note, list);
  const rows = new Rows<Ticket>(list, (t) => t.ticket_id, makeTicket);
  let asked = false;
  return async () => {
    const { tickets, next } = await call<{ tickets: Ticket[]; next?: string }>('GET', `v1/tickets?limit=${OLDEST}&queue=${encodeURIComponent(queue)}`);
    rows.show(tickets);
    text(note, tickets.length === 0 ? 'No tickets in this queue.' : next ? `The ${OLDEST} oldest.` : 'Oldest first.');
    if (!asked) list.querySelector('button')?.click();
    asked ||= tickets.length > 0;
  };
}
