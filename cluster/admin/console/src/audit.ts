// The audit trail: who changed what, as a view and in a player's panel.

import type { AuditEntry } from './api.js';
import { byId, el, formQuery, link, type Row } from './dom.js';
import { Pager } from './pager.js';

function outcome(status: number): [text: string, kind: string] {
  if (status === 0) return ['outcome unknown', 'warn'];
  return status < 400 ? ['done', 'good'] : [`${status < 500 ? 'refused' : 'failed'} (${status})`, 'bad'];
}

/** Names what was done, as the console's buttons do. The API has one operation for a pause and for its end. */
function deed({ operation, body }: AuditEntry): string {
  if (operation === 'deleteMatch') return 'endMatch'; // without a result; nothing is deleted
  return operation === 'pauseMatch' && /"paused":false/.test(body) ? 'resumeMatch' : operation;
}

function makeEntry(e: AuditEntry): Row<AuditEntry> {
  const [word, color] = outcome(e.status);
  const target = (what: string, id: string, panel: string) =>
    id && el('span', 'dim', ` · ${what} `, link(id, `#${panel}/${encodeURIComponent(id)}`));
  const reason = e.reason && Object.assign(el('p', 'words', e.reason), { dir: 'auto' });
  const about = [new Date(e.time).toLocaleString(), e.role, e.from && `from ${e.from}`].filter(Boolean).join(' · ');
  const request = e.path ? el('details', '', el('summary', '', about), el('pre', '', `${e.path}\n${e.body}`.trim()))
    : el('small', '', `${about} · the player was deleted`);
  return {
    el: el('li', '',
      el('p', '', e.who ? el('b', '', el('bdi', '', e.who)) : el('span', 'dim', 'shared key'), ' ',
        el('code', '', deed(e)), ' ', el('span', color, word),
        target('player', e.player_id, 'player'), target('match', e.match_id, 'matches')),
      reason, request),
    show: () => {},
  };
}

/** Some of the trail, page by page. query returns parameters of the admin API. */
export const auditTrail = (query: () => Record<string, string>): Pager<AuditEntry> => new Pager<AuditEntry>({
  path: 'v1/audit', query, member: 'entries', key: (e) => `${e.entry_id} ${e.status} ${e.path}`, make: makeEntry,
  none: "No changes are recorded. A backend's routine requests are only in the log.",
  back: 'Newer', forward: 'Older',
});

const form = byId<HTMLFormElement>('audit-filter');

/** The entries that the view's form selects. */
export const filtered = auditTrail(() => formQuery(form));
form.oninput = () => filtered.turn([]);
form.onsubmit = (e) => e.preventDefault();
byId('audit').append(filtered.el);
