// The console: what runs in the cluster and what is wrong with it, and the few things that an operator does by hand. It asks the admin API of the
// node that it is from, which answers for all nodes.

import { removeDeadNodes } from './actions.js';
import { forgetKey, hasKey, isKeyQuoted, onUnauthorized, type Refusal, setKey } from './api.js';
import { afterChange, sentence } from './ask.js';
import * as audit from './audit.js';
import * as bans from './bans.js';
import { ago, byId, count, duration, el, kind, Rows, short, text } from './dom.js';
import * as feed from './feed.js';
import * as lag from './lag.js';
import * as match from './match.js';
import * as matches from './matches.js';
import * as nodes from './nodes.js';
import * as players from './players.js';
import * as queues from './queues.js';
import * as regions from './regions.js';
import * as reports from './reports.js';
import * as results from './results.js';
import { applyRights, may } from './rights.js';
import * as worlds from './worlds.js';

/** How often the lists of the open view are asked for, and those of the others, ms. */
const OPEN_MS = 2000;
const OTHER_MS = 10_000;
/** How often the node is asked what it offers, and what the operator may do, ms. */
const OFFERS_MS = 60_000;
const SESSION_MS = 5000;

const VIEWS = ['nodes', 'matches', 'worlds', 'queues', 'results', 'reports', 'bans', 'audit'] as const;
type View = (typeof VIEWS)[number];

let view: View = 'nodes';
let refresh: (() => Promise<void>) | undefined; // of the panel; undefined: it is closed
let locked = false;

const panel = byId('panel');
const inside = byId('panel-body');

/** Something that an operator should know of, and where to look. */
type Alarm = [view: View, text: string, bad: boolean, id?: string];

function alarms(list: ReturnType<typeof nodes.observe>): Alarm[] {
  const all: Alarm[] = [];
  const silent = list.filter(nodes.silent).map((n) => short(n.id));
  if (silent.length === 1) all.push(['nodes', `Node ${silent[0]} is unreachable`, true]);
  if (silent.length > 1) all.push(['nodes', `Nodes ${silent.join(', ')} are unreachable`, true]);
  for (const n of list) if (n.state === 'joining') all.push(['nodes', `Node ${short(n.id)} is not ready: ${n.not_ready}`, false]);
  const lobby = feed.lobby.value;
  if (lobby && !lobby.available) all.push(['nodes', `Matchmaking is unavailable: ${lobby.cause}`, true]);
  for (const p of feed.problems.value ?? []) {
    const world = /^world "(?:[^"\\]|\\.)*" \((\w+)\)/.exec(p.text)?.[1];
    all.push([world ? 'worlds' : 'nodes', `Node ${short(p.node)}: ${p.text}`, true, world]);
  }
  const recent = (ended?: string): boolean => Date.now() - Date.parse(ended ?? '') < 3_600_000;
  const lost = (feed.ended.value ?? []).filter((m) => m.outcome === 'lost' && recent(m.ended)).length;
  if (lost > 0) all.push(['results', `${count(lost, 'match was', 'matches were')} lost in the last hour`, true]);
  const running = feed.matches.value?.matches ?? [];
  const open = running.filter((m) => matches.exposed(m) && !m.failure); // those are among the problems
  if (open.length > 0) {
    const why = [...new Set(open.map((m) => m.unprotected))].slice(0, 2).join(', ');
    all.push(['matches',
      `${count(open.length, 'match', 'matches')} would not survive the loss of a node: ${why}`, true]);
  }
  const slow = running.filter(matches.slow).length;
  if (slow > 0) all.push(['matches', `${count(slow, 'match has', 'matches have')} slow ticks`, false]);
  for (const q of feed.queues.value ?? []) {
    if (q.problem) all.push(['queues', `Queue ${q.queue} cannot create a match: ${q.problem}`, true]);
  }
  const bad = feed.deliveries.value?.list ?? [];
  if (bad.length > 0) all.push(['results', `${undelivered()} not delivered: ${bad[0]!.reason}`, true]);
  return all;
}

const lines = new Rows<Alarm>(byId('alarms'), (a) => a.join(), ([where, words, bad, id]) => {
  const a = el('a', bad ? 'bad' : 'warn', words);
  a.href = id ? `#${where}/${id}` : `#${where}`;
  return { el: a, show: () => {} };
});

function undelivered(): string {
  const { list, more } = feed.deliveries.value ?? { list: [], more: false };
  return `${more ? 'more than ' : ''}${count(list.length, 'result')}`;
}

function tile(name: View, value: number | undefined, note: string, color: string): void {
  const t = byId(`tile-${name}`);
  text(t.querySelector('b')!, value === undefined ? '–' : value.toLocaleString('en'));
  text(t.querySelector('small')!, note);
  t.dataset['state'] = color;
}

function tiles(list: ReturnType<typeof nodes.observe>, all: readonly Alarm[]): void {
  const color = (v: View): string => (all.some((a) => a[0] === v && a[2]) ? 'bad' : all.some((a) => a[0] === v) ? 'warn' : '');
  const ready = list.filter((n) => n.state === 'ready' && !nodes.silent(n)).length;
  const total = (f: 'matches' | 'players'): number => list.filter((n) => n.state !== 'dead').reduce((sum, n) => sum + n[f], 0);
  const q = feed.queues.value;
  const longest = Math.max(0, ...(q ?? []).map((x) => x.longest_s));
  tile('nodes', list.length, ready === list.length ? 'all ready' : `${ready} ready`, color('nodes'));
  tile('matches', total('matches'), count(total('players'), 'player'), color('matches'));
  const known = feed.worlds.value;
  const troubled = known?.worlds.filter(worlds.problem).length ?? 0;
  const awake = known?.worlds.filter((m) => !m.sleeping).length;
  const note = troubled > 0 ? `${troubled} with problems` : known?.next ? 'and more' : `${awake} awake`;
  tile('worlds', known?.worlds.length, !known || feed.worlds.trouble ? 'unknown' : note,
    troubled > 0 ? 'bad' : color('worlds'));
  tile('queues', q?.reduce((sum, x) => sum + x.players, 0),
    feed.queues.trouble ? 'unknown' : longest > 0 ? `up to ${duration(longest)}` : 'nobody waiting', color('queues'));
  tile('results', feed.ended.value?.length, feed.deliveries.value?.list.length
    ? `${feed.deliveries.value.list.length}${feed.deliveries.value.more ? '+' : ''} not delivered`
    : 'ended recently', color('results'));
  const filed = feed.reports.value;
  const latest = filed?.reports[0];
  tile('reports', filed?.reports.length, !filed || feed.reports.trouble || filed.missing ? 'unknown'
    : filed.next ? 'and more' : latest ? `open, last ${ago(latest.created)}` : 'none open', '');
}

/** The list of each view. The bans and the audit trail look after their own. */
const FEEDS: Partial<Record<View, feed.Feed<unknown>>> = {
  nodes: feed.nodes, matches: feed.matches, worlds: feed.worlds, queues: feed.queues, results: feed.ended,
  reports: reports.filtered,
};

/** Who is signed in, and with which role; nothing on a node that lets everybody in. */
function signedIn(): string {
  const { who, role } = feed.session.value ?? {};
  return role && (who || hasKey()) ? `${who || 'Shared key'} · ${role}` : '';
}

/** Shows everything that is known. */
function draw(): void {
  const lost = [feed.nodes, FEEDS[view]].find((f) => f?.trouble);
  const list = feed.nodes.value ? nodes.observe(feed.nodes.value, feed.matches.value?.matches ?? [], feed.matches.value?.missing ?? []) : [];
  const all = alarms(list);
  lines.show(all);
  const lobby = feed.lobby.value;
  byId('quorum').hidden = !lobby || lobby.available || lobby.reachable >= lobby.voters.length;
  byId('lost').hidden = !lost;
  if (lost) text(byId('lost'), `${sentence(lost.trouble!.message)} What you see is ${duration((Date.now() - lost.answered) / 1000)} old.`);
  document.title = all.length > 0 ? `(${all.length}) Overtime` : 'Overtime';
  text(byId('signed-in'), signedIn());
  applyRights();
  if (view === 'audit' && feed.session.value && !may('listAudit')) location.replace('#nodes');
  byId('player-find').hidden = locked || !(feed.offers('/v1/players') || feed.offers(lag.LAG_PATH));
  byId<HTMLInputElement>('player-search').placeholder = feed.offers('/v1/players') ? 'Player name or id' : 'Player id';
  byId('tile-worlds').hidden = !feed.offers('/v1/worlds');
  byId('tile-reports').hidden = !feed.offers(reports.REPORTS_PATH);
  byId('tile-bans').hidden = !feed.offers('/v1/bans');
  if (!feed.nodes.value) return;
  tiles(list, all);
  if (view === 'nodes') nodes.show(list);
  if (view === 'nodes') regions.show(feed.regions.value ?? []);
  if (view === 'matches' && feed.matches.value) matches.show(feed.matches.value);
  if (view === 'worlds' && feed.worlds.value) worlds.show(feed.worlds.value);
  if (view === 'queues' && feed.queues.value) queues.show(feed.queues.value);
  if (view === 'results' && feed.ended.value) results.show(feed.ended.value, feed.deliveries.value);
  if (view === 'reports') reports.show();
}

const answered = (f: feed.Feed<unknown>): boolean => f.value !== undefined || f.trouble !== undefined;

/** Asks for a list if its time has come, and shows the news. */
async function follow(f: feed.Feed<unknown>, every: number): Promise<void> {
  const first = !answered(f);
  if (!(await f.look(every))) return;
  if (f.trouble?.kind === 'unauthorized') {
    f.trouble = undefined;
    return f.hurry(); // for the next key
  }
  draw();
  if (first) look(); // other lists may have waited for this one
  if (first && f === feed.operations) void lookInside();
}

/**
 * Asks for a key. A page that has data is loaded anew first, which leaves none of it. That also lets a person go on
 * whose open requests were refused only because their role has changed.
 */
function lock(why: Refusal): void {
  if (locked) return;
  locked = true;
  if (feed.session.value) {
    document.body.hidden = true;
    return location.reload();
  }
  const plain = why.message.startsWith('missing or wrong admin key'); // else it is about a sign-in proxy
  const wrong = `This admin key is not valid.${isKeyQuoted() ? ' Leave out the quotation marks.' : ''}`;
  text(byId('key-trouble'), !plain ? sentence(why.message) : hasKey() ? wrong : '');
  forgetKey();
  byId('key').hidden = false;
  byId('all').hidden = true;
  byId('forget').hidden = byId('player-find').hidden = true;
  byId('key-input').focus();
}

onUnauthorized(lock);
byId('remove-dead').addEventListener('click', removeDeadNodes);

const feeds = [feed.session, feed.operations, feed.lobby, feed.problems, feed.deliveries, feed.reports,
  ...Object.values(FEEDS)];

/** How often to ask for a list that some views show. */
const pace = (...views: View[]): number => (views.includes(view) ? OPEN_MS : OTHER_MS);

function look(): void {
  if (locked || document.hidden) return;
  void follow(feed.nodes, OPEN_MS);
  if (!feed.nodes.value) return; // it may ask for a key: that is said once
  void follow(feed.session, SESSION_MS);
  void follow(feed.operations, feed.operations.value ? OFFERS_MS : OTHER_MS);
  if (!answered(feed.session)) return; // it decides what is an alarm
  void follow(feed.lobby, OPEN_MS);
  void follow(feed.problems, OTHER_MS);
  void follow(feed.matches, pace('matches', 'nodes'));
  if (view === 'nodes') void follow(feed.regions, OPEN_MS);
  if (feed.offers('/v1/worlds')) void follow(feed.worlds, pace('worlds'));
  if (view === 'worlds' && feed.worlds.value) void follow(worlds.exact, OPEN_MS);
  void follow(feed.queues, pace('queues'));
  void follow(feed.ended, pace('results'));
  void follow(feed.deliveries, pace('results'));
  if (feed.offers(reports.REPORTS_PATH)) void follow(feed.reports, pace('reports'));
  if (feed.offers(reports.REPORTS_PATH) && view === 'reports') void follow(reports.filtered, OPEN_MS);
  if (view === 'bans') void bans.all.refresh(OPEN_MS);
  if (view === 'audit' && may('listAudit')) void audit.filtered.refresh(OPEN_MS);
}

let refreshing = false;

async function lookInside(): Promise<void> {
  const f = refresh;
  if (!f || refreshing || locked || document.hidden || !answered(feed.operations)) return;
  refreshing = true;
  try {
    await f();
    if (f === refresh) byId('panel-trouble').hidden = true;
  } catch (e) {
    if (f === refresh) {
      text(byId('panel-trouble'), sentence((e as Refusal).message));
      byId('panel-trouble').hidden = false;
    }
  } finally {
    refreshing = false;
  }
  if (f !== refresh) void lookInside(); // another one was opened meanwhile
}

/** A part of the address. One that was typed or cut off, such as 100%, stands for itself. */
function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Opens what the address names: #matches, or #matches/ID with a panel. Players open beside any view. */
function open(): void {
  const [name = '', ...rest] = location.hash.slice(1).split('/');
  const id = decoded(rest.join('/'));
  view = VIEWS.find((v) => v === name) ?? (id ? view : 'nodes');
  for (const v of VIEWS) {
    byId(v).hidden = v !== view;
    byId(`tile-${v}`).setAttribute('aria-current', v === view ? 'page' : 'false');
  }
  byId('panel-trouble').hidden = true;
  refresh = undefined;
  if (id && name === 'players') refresh = players.search(id, inside);
  else if (id && name === 'player') refresh = players.panel(id, inside);
  else if (id && name === 'match-lag') refresh = lag.panel('match', id, inside);
  else if (id && name === 'player-lag') refresh = lag.panel('player', id, inside);
  else if (id && name === 'report') refresh = reports.panel(id, inside);
  else if (id && name === 'report-list') refresh = reports.listPanel(id, inside);
  else if (id && view === 'worlds') refresh = worlds.panel(id, inside);
  else if (id && view === 'queues') refresh = queues.panel(id, inside);
  else if (id) refresh = match.panel(id, inside);
  panel.hidden = !refresh;
  kind(document.body, 'with-panel', !!refresh);
  kind(document.body, 'wide-panel', !!refresh && (name.endsWith('-lag') || name === 'report'));
  byId<HTMLAnchorElement>('panel-close').href = `#${view}`;
  panel.scrollTop = 0;
  if (refresh) panel.focus({ preventScroll: true });
  draw();
  look();
  void lookInside();
}

byId('key').addEventListener('submit', (e) => {
  e.preventDefault();
  const input = byId<HTMLInputElement>('key-input');
  setKey(input.value.trim());
  input.value = '';
  locked = false;
  for (const f of feeds) f.hurry();
  byId('key').hidden = true;
  byId('all').hidden = false;
  byId('forget').hidden = false;
  look();
  void lookInside();
});
byId('forget').addEventListener('click', () => {
  forgetKey();
  location.reload();
});
addEventListener('keydown', (e) => {
  if (e.key === 'Escape' && refresh && !byId<HTMLDialogElement>('ask').open) location.hash = view;
});
addEventListener('hashchange', open);
document.addEventListener('visibilitychange', look);
matches.listen(draw);
worlds.listen(draw);
afterChange(() => {
  look();
  void lookInside();
});
byId('forget').hidden = !hasKey();
open();
setInterval(look, 500);
setInterval(() => void lookInside(), OPEN_MS);
