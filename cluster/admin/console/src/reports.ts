// The reports that players have made of each other: all of them as a view, and some or one in the panel.

import { call, Refusal, type Report, type ReportList } from './api.js';
import { ago, button, byId, el, formQuery, link, type Row, Rows, text } from './dom.js';
import { Feed, offers, reportPage, reports as openReports } from './feed.js';
import { lagHash } from './lag.js';
import { needs } from './rights.js';
import { banPlayer } from './support.js';
import { type Diagnostics, timeline } from './timeline.js';
import { watchLinks } from './watch.js';

/** A node that takes reports offers this. */
export const REPORTS_PATH = '/v1/reports';

/** The address of a panel with a list. The parameters are those of the admin API. */
export const reportsHash = (query: Record<string, string>): string =>
  `#report-list/${encodeURIComponent(String(new URLSearchParams(query)))}`;

function person(id: string, name: string): HTMLElement {
  if (id === '') return el('span', 'dim', 'a deleted player');
  const hash = offers('/v1/players') ? `#player/${encodeURIComponent(id)}` : lagHash('player', id);
  return el('bdi', '', link(name || id, hash));
}

/** Buttons that ask for a link to the replay, with the reported player's screen first, ban, and close the report. */
function actions(r: Report): HTMLElement {
  const path = `v1/reports/${encodeURIComponent(r.report_id)}`;
  const outcome = needs('reviewReport', el('div', 'review'));
  outcome.setAttribute('role', 'status');
  const ask = async () => {
    type Link = { url: string; page_url?: string; expires: string };
    const { url, page_url, expires } = await call<Link>('POST', `${path}/review`);
    outcome.replaceChildren(...watchLinks('Watch the replay', page_url ?? '', { 'Link for a game client': url }),
      el('small', '', `Anybody who has the link can watch until ${new Date(expires).toLocaleString()}.`));
  };
  const explain = (err: Error) => text(outcome, err instanceof Refusal && err.kind === 'no-replay'
    ? 'There is no replay: the match was not recorded, or its replay has expired.' : err.message);
  const toggle = async () => {
    await call(r.closed ? 'DELETE' : 'POST', `${path}/close`);
    for (const f of [filtered, openReports]) f.hurry();
  };
  const close = button(r.closed ? 'Reopen' : 'Close report', '', () => void toggle().catch(explain));
  close.hidden = !offers('/v1/reports/{id}/close');
  const ban = button('Ban', '', () => banPlayer(r.player_id, r.player_name || r.player_id, r.reason));
  ban.hidden = r.player_id === '' || !offers('/v1/players/{id}/ban');
  return el('div', 'actions', needs('reviewReport', button('Review', '', () => void ask().catch(explain))),
    needs('banPlayer', ban), needs(r.closed ? 'reopenReport' : 'closeReport', close), outcome);
}

function describe(r: Report, about: HTMLElement): HTMLElement[] {
  const words = el('p', 'words', r.text);
  words.dir = 'auto';
  words.hidden = r.text === '';
  const match = `#matches/${encodeURIComponent(r.match_id)}`;
  const remedy = el('p', 'dim', 'Their id is gone, but you can still ', link('annul this match', match), '.');
  remedy.hidden = r.player_id !== '' || !offers('/v1/matches/{id}/annul');
  return [
    el('p', '', person(r.player_id, r.player_name), el('span', 'dim', ' was reported for '), el('code', '', r.reason),
      el('span', 'dim', ' by '), person(r.reporter_id, r.reporter_name)),
    words,
    needs('annulMatch', remedy),
    el('small', '', about, ` · ${r.game} · `, link(r.match_id, match),
      r.closed ? ` · closed ${new Date(r.closed).toLocaleString()}` : ''),
    actions(r),
  ];
}

function makeReport(r: Report): Row<Report> {
  const age = el('span');
  const about = el('span', '', link('Diagnostics', `#report/${r.report_id}`), ' · ', age);
  return { el: el('li', 'report', ...describe(r, about)), show: () => text(age, ago(r.created)) };
}

function list(query: () => Record<string, string>): Row<ReportList> {
  const key = (r: Report) => `${r.report_id} ${r.player_id} ${r.reporter_id} ${r.closed}`;
  const rows = new Rows<Report>(el('ul'), key, makeReport);
  const note = el('p', 'dim');
  const older = link('Older reports', '');
  older.hidden = true;
  return {
    el: el('div', 'reports', rows.el, note, older),
    show({ reports, next, stored, missing }) {
      rows.show(reports);
      text(note, [
        reports.length === 0 && 'No reports.',
        missing && `Some may be missing. No answer from: ${missing.join(', ')}.`,
        !stored && 'Without a store, a report is lost when its node stops.',
      ].filter(Boolean).join(' '));
      older.hidden = !next;
      older.href = reportsHash({ ...query(), after: next ?? '' });
    },
  };
}

const form = byId<HTMLFormElement>('report-filter');

const filter = (): Record<string, string> => formQuery(form);

/** The reports that the view's form selects. */
export const filtered: Feed<ReportList> = new Feed(() => reportPage(filter()));
form.oninput = () => filtered.hurry();
form.onsubmit = (e) => e.preventDefault();

const all = list(filter);
byId('reports').append(all.el);

/** Shows the view. */
export function show(): void {
  if (filtered.value) all.show(filtered.value);
}

/** Shows the list of a reportsHash in the panel; the function that it returns keeps that up to date. */
export function listPanel(search: string, into: HTMLElement): () => Promise<void> {
  const query = Object.fromEntries(new URLSearchParams(search));
  const shown = list(() => query);
  into.replaceChildren(el('h2', '', query['player'] ? `Reports about ${query['player']}` : 'Reports'), shown.el);
  return async () => shown.show(await reportPage(query));
}

/** Shows a report with its diagnostics in the panel. */
export function panel(id: string, into: HTMLElement): () => Promise<void> {
  const body = el('div');
  let shown = '';
  into.replaceChildren(el('h2', '', 'Report'), body);
  return async () => {
    const r = await call<Report & { diagnostics?: Diagnostics }>('GET', `v1/reports/${encodeURIComponent(id)}`);
    if (shown === (shown = JSON.stringify(r))) return;
    const about = el('span', '', link('Lag timeline of the whole match', lagHash('match', r.match_id)),
      ` · ${new Date(r.created).toLocaleString()}`);
    body.replaceChildren(...describe(r, about));
    const d = r.diagnostics;
    if (!d) return;
    for (const p of d.players) if (p.player_id === '') p.name = 'a deleted player';
    const from = Date.parse(d.from);
    body.append(el('h3', '', 'Both players, up to the report'), timeline(d, {
      from, to: Math.max(Date.parse(d.to), from + 1000), asked: undefined, pick: () => {},
      playerHash: (player) => (player ? lagHash('player', player) : location.hash),
    }));
  };
}
