// Answers "it lagged at 21:05" in the panel, for one match or for the recent matches of one player.

import { call, matchPath, playerPath } from './api.js';
import { button, el, labelled, link, text } from './dom.js';
import { offers } from './feed.js';
import { type Cause, clock, type Diagnostics, timeline, type Verdict } from './timeline.js';

/** A node that has diagnostics offers this. */
export const LAG_PATH = '/v1/players/{id}/diagnostics';

type Subject = 'match' | 'player';

export const lagHash = (subject: Subject, id: string): string => `#${subject}-lag/${encodeURIComponent(id)}`;

interface Found {
  verdict?: Verdict;
  matches: Diagnostics[];
  missing?: string[];
}

const CAUSES: Record<Cause, string> = {
  network: "The player's network", node: 'The node', game: "The game's logic", none: 'No lag',
};

/** How much is drawn on each side of the time in question, and how often a running match is fetched, ms. */
const AROUND_MS = 120_000;
const AGAIN_MS = 5000;

/** The time in question stays while the operator goes from a player to a match and back. */
const when = el('input');
when.type = 'datetime-local';
const asked = (): number | undefined => (when.value ? new Date(when.value).getTime() : undefined);

function setAsked(time: number): void {
  when.step = '1'; // so that it shows seconds
  when.value = new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

async function find(subject: Subject, id: string, at: number | undefined): Promise<Found> {
  const path = `/diagnostics${at === undefined ? '' : `?at=${new Date(at).toISOString()}`}`;
  if (subject === 'player') return call<Found>('GET', playerPath(id) + path);
  const match = await call<Diagnostics>('GET', matchPath(id) + path);
  return { verdict: match.verdict, matches: [match] };
}

function answer({ verdict: v, matches }: Found, timed: boolean): HTMLElement {
  if (!v) return el('p', 'dim', `No match is known ${timed ? 'at that time' : 'in the last 7 days'}.`);
  const who = matches.flatMap((d) => d.players).find((p) => p.player_id === v.player_id);
  const details = [who && (who.name || who.player_id), v.from && `from ${clock(v.from)}`].filter(Boolean).join(', ');
  const p = el('p', 'verdict', timed || v.cause === 'none' ? '' : 'The worst lag: ', el('b', '', CAUSES[v.cause]),
    ` – ${v.text}`, details ? el('span', 'dim', ` (${details})`) : '');
  p.dataset['cause'] = v.cause;
  return p;
}

function legend(): HTMLElement {
  const keys = Object.entries({ ...CAUSES, none: 'Corrected or refused input' }).map(([cause, name]) => {
    const key = el('small', '', name);
    key.dataset['cause'] = cause;
    return key;
  });
  return el('p', 'legend', el('small', '', 'Ping'), ...keys, el('small', 'change', 'Change of node'));
}

function section(d: Diagnostics, subject: Subject, at: number | undefined, pick: (time: number) => void): HTMLElement {
  let [from, to] = [Date.parse(d.from), Math.max(Date.parse(d.to), Date.parse(d.from) + 1000)];
  const near = at !== undefined && at > from - AROUND_MS && at < to + AROUND_MS;
  if (near) [from, to] = [Math.max(from, at - AROUND_MS), Math.min(to, at + AROUND_MS)];
  const about = [d.game, d.ended ? 'ended' : 'not ended',
    !d.replicated && 'only since the match came to its last node'];
  const name = subject === 'player' ? link(d.match_id, lagHash('match', d.match_id)) : '';
  return el('section', '', el('h3', '', name, ' ', el('small', '', about.filter(Boolean).join(' · '))),
    timeline(d, { from, to, asked: near ? at : undefined, pick, playerHash: (id) => lagHash('player', id) }));
}

/** Shows diagnostics in the panel; the function that it returns is called again and again to keep them up to date. */
export function panel(subject: Subject, id: string, into: HTMLElement): () => Promise<void> {
  const body = el('div');
  const trouble = el('p', 'bad');
  let shown = '';
  let fetched = 0;
  const load = async (): Promise<void> => {
    const at = asked();
    fetched = Date.now();
    const found = await find(subject, id, at);
    const key = JSON.stringify([at, found]);
    if (at !== asked()) return;
    text(trouble, found.missing ? `Matches may be missing. No answer from: ${found.missing.join(', ')}.` : '');
    if (key === shown) return;
    shown = key;
    const open = [...body.querySelectorAll<HTMLElement>('details[open]')].map((e) => e.dataset['match']);
    body.replaceChildren(answer(found, at !== undefined), found.matches.length > 0 ? legend() : '',
      ...found.matches.map((d) => section(d, subject, at, pick)));
    for (const e of body.querySelectorAll('details')) e.open = open.includes(e.dataset['match']);
  };
  const reload = (): void => void load().catch((err: Error) => text(trouble, err.message));
  const pick = (time: number): void => {
    setAsked(time + 500); // to the nearest second
    reload();
  };
  when.onchange = reload;
  const any = button('Any time', '', () => {
    when.value = when.step = '';
    reload();
  });
  const details = link('Details', `#${subject === 'player' ? 'player' : 'matches'}/${encodeURIComponent(id)}`);
  into.replaceChildren(el('h2', '', `Lag of ${subject} `, el('code', '', id), ' ', el('small', '', details)),
    el('div', 'when', labelled('It lagged at', when), any, el('small', '', 'Your local time. Or click a timeline.')),
    trouble, body);
  return async () => {
    details.hidden = subject === 'player' && !offers('/v1/players');
    if (shown === '' || Date.now() - fetched >= AGAIN_MS) await load();
  };
}
