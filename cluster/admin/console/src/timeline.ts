// Draws the diagnostics of a match: one lane for its ticks and nodes, and one for each player's connection.

import { count, el, link } from './dom.js';

export type Cause = 'network' | 'node' | 'game' | 'none';

interface Span {
  from: string;
  to: string;
}

export interface Incident extends Span {
  kind: string;
  cause: Cause;
  text: string;
  node?: string;
}

interface Interval extends Span {
  ping_ms: number;
  max_ping_ms: number;
  corrected_claims?: number;
  refused_inputs?: number;
}

export interface DiagnosedPlayer {
  player_id: string;
  name: string;
  bot: boolean;
  stalls: number;
  reconnects: number;
  corrected_claims: number;
  refused_inputs: number;
  intervals: Interval[];
  incidents: Incident[];
}

export interface Verdict extends Partial<Span> {
  cause: Cause;
  text: string;
  player_id?: string;
}

export interface Diagnostics extends Span {
  match_id: string;
  game: string;
  ended: boolean;
  replicated: boolean;
  verdict: Verdict;
  slow_ticks: number;
  late_ticks: number;
  incidents: Incident[];
  players: DiagnosedPlayer[];
}

/** What is drawn of a match. Times are in ms. */
export interface View {
  from: number;
  to: number;
  asked: number | undefined;
  pick(time: number): void;
  playerHash(id: string): string;
}

/** A view with the moments at which the match came to another node, which every lane marks. */
interface Marked extends View {
  changes: Incident[];
}

const LANE = 44; // px
const MOST_LANES = 50;
const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 10_800, 21_600, 43_200, 86_400, 172_800]; // s

export const clock = (time: number | string): string => new Date(time).toLocaleTimeString([], { hourCycle: 'h23' });

function shape(tag: string, attributes: Record<string, string | number>, ...children: (Node | string)[]): SVGElement {
  const e = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, String(value));
  e.append(...children);
  return e;
}

const share = (v: View, time: number): number => Math.min(1, Math.max(0, (time - v.from) / (v.to - v.from)));
const percent = (part: number): string => `${(100 * part).toFixed(3)}%`;
const visible = (v: View, s: Span): boolean => Date.parse(s.to) >= v.from && Date.parse(s.from) <= v.to;

function bar(v: View, s: Span, y: number, height: number, more: Record<string, string>, tip: string): SVGElement {
  const x = share(v, Date.parse(s.from));
  const width = percent(Math.max(0.003, share(v, Date.parse(s.to)) - x));
  return shape('rect', { x: percent(Math.min(x, 0.997)), width, y, height, ...more },
    shape('title', {}, `${clock(s.from)} ${tip}`));
}

function rule(v: View, time: number, more: Record<string, string> = {}): SVGElement {
  const x = percent(share(v, time));
  return shape('line', { x1: x, x2: x, y1: 0, y2: '100%', ...more });
}

/** Round local times: up to six of them, or four on a phone. */
function marks(v: View): number[] {
  const most = innerWidth < 600 ? 4 : 6;
  const step = 1000 * (STEPS.find((s) => s * 1000 * most >= v.to - v.from) ?? STEPS.at(-1)!);
  const zone = new Date(v.from).getTimezoneOffset() * 60_000;
  const list: number[] = [];
  for (let t = Math.ceil((v.from - zone) / step) * step + zone; t <= v.to; t += step) list.push(t);
  return list;
}

function lane(v: Marked, name: string, label: (Node | string)[], height: number, shapes: SVGElement[]): HTMLElement {
  const svg = shape('svg', { height, role: 'img', 'aria-label': name }, ...marks(v).map((t) => rule(v, t)), ...shapes);
  for (const x of v.changes.filter((x) => visible(v, x))) {
    const mark = rule(v, Date.parse(x.to), { class: 'change' });
    mark.append(shape('title', {}, `${clock(x.from)} ${x.text}`));
    svg.append(mark);
  }
  if (v.asked !== undefined) svg.append(rule(v, v.asked, { class: 'asked' }));
  svg.addEventListener('click', (e) => {
    const box = svg.getBoundingClientRect();
    v.pick(v.from + ((e.clientX - box.left) / box.width) * (v.to - v.from));
  });
  return el('div', 'lane', el('div', '', ...label), svg);
}

function axis(v: View): HTMLElement {
  const long = v.to - v.from > 86_400_000;
  const labels = marks(v).filter((t) => share(v, t) > 0.07 && share(v, t) < 0.93).map((t) =>
    shape('text', { x: percent(share(v, t)), y: 12, 'text-anchor': 'middle' },
      long ? new Date(t).toLocaleString([], { weekday: 'short', hour: 'numeric' }) : clock(t).replace(/:00$/, '')));
  return el('div', 'lane axis', el('small', '', new Date(v.from).toLocaleDateString()),
    shape('svg', { height: 16, 'aria-hidden': 'true' }, ...labels));
}

const incidentBars = (v: View, list: Incident[], height: number): SVGElement[] =>
  list.filter((x) => visible(v, x)).map((x) => bar(v, x, 0, height, { 'data-cause': x.cause }, x.text));

const notes = (...counts: [number, string][]): string =>
  counts.filter(([n]) => n > 0).map(([n, what]) => count(n, what)).join(' · ');

function matchLane(v: Marked, d: Diagnostics): HTMLElement {
  const { changes } = v;
  const delays = d.incidents.filter((x) => !x.node);
  const about = notes([d.slow_ticks, 'slow tick'], [d.late_ticks, 'late tick'], [changes.length, 'node change']);
  return lane(v, 'Ticks and nodes', [el('b', '', 'Ticks and nodes'), el('small', '', about || 'on time')], LANE / 2,
    incidentBars(v, [...delays, ...changes], LANE / 2));
}

function playerLane(v: Marked, p: DiagnosedPlayer): HTMLElement {
  const shown = p.intervals.filter((x) => visible(v, x));
  const highest = Math.max(0, ...shown.map((x) => x.max_ping_ms));
  const height = (ping: number): number => Math.max(1, ((LANE - 14) * ping) / Math.max(150, highest));
  const shapes = shown.flatMap((x) => {
    const flags = notes([x.corrected_claims ?? 0, 'corrected claim'], [x.refused_inputs ?? 0, 'refused input']);
    const tip = `ping ${x.ping_ms} ms, up to ${x.max_ping_ms} ms`;
    return [
      bar(v, x, LANE - height(x.max_ping_ms), height(x.max_ping_ms), { class: 'faint' }, tip),
      bar(v, x, LANE - height(x.ping_ms), height(x.ping_ms), {}, tip),
      ...(flags ? [bar(v, x, 0, 4, { 'data-cause': 'none' }, flags)] : []),
    ];
  });
  const about = [highest > 0 ? `ping up to ${highest} ms` : 'no ping', p.bot && 'bot', notes([p.stalls, 'stall'],
    [p.reconnects, 'reconnect'], [p.corrected_claims, 'corrected claim'], [p.refused_inputs, 'refused input'])];
  const name = p.name || p.player_id;
  return lane(v, `Connection of ${name}`,
    [link(name, v.playerHash(p.player_id)), el('small', '', about.filter(Boolean).join(' · '))], LANE,
    [...shapes, ...incidentBars(v, p.incidents, LANE)]);
}

/** The incidents in words, for what a drawing cannot tell apart. */
function incidentList(v: View, d: Diagnostics, players: DiagnosedPlayer[]): HTMLElement {
  const own = players.flatMap((p) => p.incidents.map((x) => ({ ...x, text: `${p.name || p.player_id}: ${x.text}` })));
  const all = [...d.incidents, ...own].filter((x) => visible(v, x));
  const lines = all.sort((a, b) => Date.parse(a.from) - Date.parse(b.from)).map((x) => {
    const line = el('li', '', el('span', 'dim', clock(x.from)), ` ${x.text}`);
    line.dataset['cause'] = x.cause;
    return line;
  });
  const details = el('details', 'incidents', el('summary', '', count(all.length, 'event')), el('ul', '', ...lines));
  details.dataset['match'] = d.match_id;
  return details;
}

/** Draws a match. Of a crowd, it draws those with the most incidents. */
export function timeline(d: Diagnostics, view: View): HTMLElement {
  const v = { ...view, changes: d.incidents.filter((x, i) => x.node && !(i === 0 && x.from === x.to)) };
  const trouble = (p: DiagnosedPlayer): number => p.incidents.filter((x) => visible(v, x)).length;
  const players = d.players.length <= MOST_LANES ? d.players
    : [...d.players].sort((a, b) => trouble(b) - trouble(a)).slice(0, MOST_LANES);
  const hidden = d.players.length - players.length;
  return el('div', '', axis(v), matchLane(v, d), ...players.map((p) => playerLane(v, p)),
    hidden > 0 ? el('p', 'dim', `${count(hidden, 'player')} more. Search for one by id.`) : '',
    incidentList(v, d, players));
}
