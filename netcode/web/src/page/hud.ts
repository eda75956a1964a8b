// Everything on the screen that is text: scores, clock, kills, health, numbers of the connection.

import type { Client, Stats } from '../index.js';
import type { Arena } from './arena.js';
import type { Effects, Kill } from './effects.js';
import { line } from './line.js';
import type { Scene } from './scene.js';

/**
 * Times a second that health is brought up to date, and everything else that is written: it has the page laid out and painted, for which a phone has no time in
 * most frames.
 */
const RATE = 15;
const TEXTS = 4;
/** Shades of the picture when the player is hit. */
const SHADES = 8;
const LINES = 10;
const FEED = 6;
const FEED_MS = 5000;
const TOLD_MS = 20_000;
const FADE_MS = 700;
/** States of the row overtime.match. */
const WAITING = 0;
const ENDED = 2;
const TEAM_NAMES = ['', 'Red', 'Blue'];
/** Readings of the connection in a minute. */
const MINUTE = 240;
const WEAPONS = ['', 'rifle', 'rocket'];

const el = (id: string): HTMLElement => document.getElementById(id)!;

/** Writes only what changed, and into the text that is there: layout is expensive. */
function text(e: HTMLElement, s: string): void {
  const t = e.firstChild;
  if (!(t instanceof Text)) e.textContent = s;
  else if (t.data !== s) t.data = s;
}

export class Hud {
  private readonly scoreKeys: string[] = []; // by row
  private rocketKey = '';
  private bannerKey = '';
  private updatedAt = 0;
  private wroteAt = 0;
  private lines: { readonly li: HTMLElement; readonly until: number }[] = []; // of the feed, oldest first
  private pain = 0;
  private statsAt = 0;
  private showsStats = false;
  private readonly corrections: number[] = []; // at the last readings

  constructor() {
    const toggle = () => {
      this.showsStats = !this.showsStats;
      el('network').hidden = !this.showsStats;
    };
    addEventListener('keydown', (e) => {
      if (e.code === 'KeyN' && !e.repeat && !(e.target instanceof HTMLInputElement)) toggle();
    });
    el('clock').addEventListener('click', toggle);
    const more = el('more') as HTMLInputElement;
    more.addEventListener('input', () => {
      line.addedMs = more.valueAsNumber;
      text(more.nextElementSibling as HTMLElement, `${line.addedMs} ms`);
      more.blur(); // the keys are the game's
    });
    el('ahead').addEventListener('change', () => el('ahead').blur());
  }

  /** Brings the text up to date; call it every frame. */
  update(s: Scene, client: Client<Arena>, fx: Effects, now: number): void {
    const pain = Math.ceil(fx.pain * SHADES) / SHADES;
    if (pain !== this.pain) el('damage').style.opacity = String((this.pain = pain) * 0.8);
    if (now - this.updatedAt < 1000 / RATE) return;
    this.updatedAt = now;
    this.vitals(s);
    if (now - this.wroteAt < 1000 / TEXTS) return;
    this.wroteAt = now;
    this.clock(s);
    this.scores(s);
    this.banner(s, client);
    this.news(now);
    if (this.showsStats && now - this.statsAt > 250) {
      this.statsAt = now;
      this.stats(client);
    }
  }

  /** A line in the list of kills. */
  kill(k: Kill): void {
    const li = document.createElement('li');
    li.classList.toggle('mine', k.mine);
    const name = (s: string, color: string) => {
      const b = document.createElement('b');
      b.textContent = s;
      b.style.color = color;
      return b;
    };
    const how = document.createElement('span');
    how.className = 'with';
    how.textContent = k.killer ? WEAPONS[k.weapon] || 'killed' : 'died';
    if (k.killer) li.append(name(k.killer, k.killerColor), how, name(k.victim, k.victimColor));
    else li.append(name(k.victim, k.victimColor), how);
    this.feed(li, FEED_MS);
  }

  /** A note for the player, above the kills and for longer. */
  told(text: string): void {
    const li = document.createElement('li');
    li.className = 'mine';
    li.textContent = text;
    this.feed(li, TOLD_MS);
  }

  private feed(li: HTMLElement, ms: number): void {
    this.lines.push({ li, until: performance.now() + ms });
  }

  /** Shows the lines that are new, and takes the old ones away. */
  private news(now: number): void {
    const gone = this.lines.filter((l, i) => i < this.lines.length - FEED || now > l.until + FADE_MS);
    for (const { li } of gone) li.remove();
    this.lines = this.lines.filter((l) => !gone.includes(l));
    for (const { li, until } of this.lines) {
      if (!li.isConnected) el('feed').prepend(li);
      if (now > until && !li.classList.contains('old')) li.classList.add('old');
    }
  }

  /** A message in the middle, until the next; an empty one takes it away. */
  say(big: string, small = ''): void {
    const key = `${big}\n${small}`;
    if (key === this.bannerKey) return;
    this.bannerKey = key;
    const b = el('banner');
    b.classList.toggle('on', key !== '\n');
    if (key === '\n') return;
    b.textContent = big;
    const sub = document.createElement('small');
    sub.textContent = small;
    b.append(sub);
  }

  private clock(s: Scene): void {
    const end = s.match?.end ?? 0;
    const left = Math.max(0, Math.ceil((end - s.tick) / s.hz));
    const c = el('clock');
    text(c, end ? `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}` : '');
    c.classList.toggle('last', end > 0 && left <= 20);
    const teams = (s.match?.mode ?? 0) === 1;
    if (el('teams').hidden === teams) el('teams').hidden = !teams; // writing what is there already has the page styled anew
    if (teams) {
      text(el('teams').children[0] as HTMLElement, String(s.match?.red ?? 0));
      text(el('teams').children[2] as HTMLElement, String(s.match?.blue ?? 0));
    }
    const limit = s.match?.limit ?? 0;
    text(el('goal'), limit ? `first to ${limit}` : '');
  }

  private scores(s: Scene): void {
    let lines = s.scores.slice(0, LINES);
    const me = s.scores.find((l) => l.me);
    if (me && !lines.includes(me)) lines = [...lines.slice(0, LINES - 1), me];
    const list = el('scores');
    while (list.children.length > lines.length + 1) list.lastElementChild!.remove();
    while (list.children.length < lines.length + 1) list.append(document.createElement('li'));
    this.score(0, 'none', ['', 'kills', 'deaths'], 'head');
    lines.forEach((l, i) => this.score(i + 1, l.color, [l.name, String(l.score), String(l.deaths)], `${l.me ? 'me' : ''} ${l.online ? '' : 'away'}`.trim()));
  }

  /** A line of the table, written if it is another than before. */
  private score(i: number, color: string, values: readonly string[], className: string): void {
    const li = el('scores').children[i] as HTMLElement;
    const key = [color, className, ...values].join();
    if (li.childElementCount > 0 && this.scoreKeys[i] === key) return;
    this.scoreKeys[i] = key;
    fill(li, color, values, className);
  }

  private vitals(s: Scene): void {
    const health = s.me?.health ?? 0;
    const bar = document.querySelector<HTMLElement>('.bar.health')!;
    (bar.firstElementChild as HTMLElement).style.transform = `scaleX(${Math.min(1, health / 100)})`;
    bar.classList.toggle('low', health <= 30);
    text(bar.lastElementChild as HTMLElement, health > 0 ? String(health) : '');
    el('vitals').classList.toggle('dead', !s.me);
    const ammo = s.self?.ammo ?? 0;
    el('rockets').classList.toggle('wait', (s.self?.ready ?? 0) > s.tick);
    if (`${ammo}` === this.rocketKey) return;
    this.rocketKey = `${ammo}`;
    const icons = Array.from({ length: Math.min(ammo, 8) }, () => document.createElement('i'));
    if (ammo > 8) {
      const more = document.createElement('i');
      more.className = 'more';
      more.textContent = `+${ammo - 8}`;
      icons.push(more);
    }
    el('rockets').replaceChildren(...icons);
  }

  private banner(s: Scene, client: Client<Arena>): void {
    const state = s.phase?.state ?? 0;
    text(el('hint'), s.me || state === ENDED ? '' : deathText(s));
    if (this.trouble(client)) return;
    if (state === WAITING && s.phase) this.say('Waiting for players');
    else if (state === ENDED) this.say(winnerText(s, !client.welcome?.spectator), nextText(s));
    else this.say('');
  }

  /** Says what is the matter with the connection, if anything is. */
  private trouble({ status, phase, replay }: Client<Arena>): boolean {
    if (replay) return false; // its bar has the status
    if (status.next === 'wait') this.say('Paused', status.text);
    else if (status.text) this.say(phase === 'reconnecting' ? 'Connection lost' : 'Connection trouble',
      `${status.text}; reconnecting…`);
    return status.text !== '';
  }

  /** In place of update while there is no picture yet. */
  wait(client: Client<Arena>): void {
    if (!this.trouble(client)) this.say('', client.status.text ? '' : 'Loading the arena…');
  }

  /** How old what is seen of others is when the player's controls take effect, ms. */
  private behind(client: Client<Arena>, s: Stats): number {
    const { hz, every } = client.welcome ?? { hz: 30, every: 1 };
    return s.pingMs + (s.delay * every * 1000) / hz;
  }

  private stats(client: Client<Arena>): void {
    const s = client.stats();
    const { foresight } = client;
    if (foresight) foresight.off = !(el('ahead') as HTMLInputElement).checked;
    const corrections = foresight?.corrections ?? 0;
    this.corrections.push(corrections);
    if (this.corrections.length > MINUTE) this.corrections.shift();
    const parts: [string, string][] = [
      ['ping', `${s.pingMs.toFixed(0)} ms`],
      ['others', `${this.behind(client, s).toFixed(0)} ms ago`],
      ['corrections', `${Math.max(0, corrections - this.corrections[0]!)}/min`],
      ['tick', String(s.tick)],
      ['in', `${(s.bytesPerSecond / 1000).toFixed(2)} kB/s`],
      ['frames', `${s.framesPerSecond.toFixed(0)}/s`],
    ];
    if (s.hashMismatches > 0) parts.push(['mismatches', String(s.hashMismatches)]);
    if (s.reconnects > 0) parts.push(['reconnects', String(s.reconnects)]);
    const nodes = parts.flatMap(([name, value]) => {
      const b = document.createElement('b');
      b.textContent = value;
      return [`${name} `, b, '   '];
    });
    el('stats').replaceChildren(...nodes);
  }
}

/** Who killed the player, and when they are back. */
function deathText(s: Scene): string {
  const by = s.scores.find((l) => l.me)?.by;
  const killer = s.scores.find((l) => l.player === by && !l.me)?.name;
  const left = ((s.self?.respawn ?? 0) - s.tick) / s.hz;
  return [killer && `${killer} got you`, left > 0 && `back in ${left.toFixed(1)} s`].filter(Boolean).join(', ');
}

function winnerText(s: Scene, plays: boolean): string {
  const w = s.match?.winner ?? 0;
  if (!w) return 'Draw';
  if ((s.match?.mode ?? 0) === 1) return `${TEAM_NAMES[w] ?? `Team ${w}`} wins`;
  const line = s.scores.find((l) => l.player === w);
  return line?.me && plays ? 'You win' : `${line?.name ?? `Player ${w}`} wins`;
}

function nextText(s: Scene): string {
  const until = s.phase?.until ?? 0;
  return until > s.tick ? `next round in ${Math.ceil((until - s.tick) / s.hz)} s` : '';
}

/** Writes a line of the table into its row, which is made once. */
function fill(li: HTMLElement, color: string, values: readonly string[], className: string): void {
  if (li.children.length === 0) {
    for (const [tag, cls] of [['i', 'dot'], ['span', 'name'], ['span', 'n'], ['span', 'd']] as const) {
      const e = document.createElement(tag);
      e.className = cls;
      li.append(e);
    }
  }
  const [dot, ...cells] = [...li.children] as HTMLElement[];
  dot!.style.background = color;
  cells.forEach((e, i) => text(e, values[i]!));
  li.className = className;
}
