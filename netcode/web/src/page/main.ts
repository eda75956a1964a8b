// The page: joins a match with one click and plays the arena in it.

import {
  Backoff, type Client, connect, describeWait, type End, fetchMap, openReplay, type Place, type QueueStatus, Server,
  ServerError, showAnnouncements, showReplayBar,
} from '../index.js';
import { type Fallback, fallbackFrom } from '../client/invite.js';
import type { Arena } from './arena.js';
import { Renderer } from './draw.js';
import { Effects } from './effects.js';
import { Hud } from './hud.js';
import { Input } from './input.js';
import { type ArenaMap, parseMap } from './map.js';
import { Line } from './line.js';
import { Minimap } from './minimap.js';
import { move } from './rules.js';
import { readScene, type Scene } from './scene.js';
import { Social } from './social.js';

/** Time until the next match is joined when this one is over, ms. */
const ANOTHER_MS = 3000;

const canvas = document.getElementById('view') as HTMLCanvasElement;
const form = document.getElementById('join') as HTMLFormElement;
const name = document.getElementById('name') as HTMLInputElement;
const play = document.getElementById('play') as HTMLButtonElement;
const cancel = document.getElementById('cancel')!;
const notice = document.getElementById('notice')!;
const input = new Input(canvas);
const renderer = new Renderer(canvas);
const minimap = new Minimap(document.getElementById('minimap') as HTMLCanvasElement);
const hud = new Hud();
const data = document.body.dataset;
const server = new Server(location.href, { playerPerTab: true });

/** The page's history.state while the player waits in line, so that a reload asks again and keeps the place. */
const IN_LINE = 'in line';

let client: Client<Arena> | undefined;
let place: Place | undefined;
let map: ArenaMap | undefined;
let effects = new Effects(renderer.visible);
/** The search for a match that counts: an older one that still runs gives up. */
let search = 0;
let another: ReturnType<typeof setTimeout> | undefined;

/** The player has chosen the match, so its end leads back to the menu. */
let chosen = false;

const social = new Social(server, {
  name: () => remembered(name.value.trim()),
  play(p) {
    const old = client;
    clearTimeout(another);
    (document.activeElement as HTMLElement | null)?.blur();
    start(p);
    chosen = true;
    old?.leave();
  },
  watch(link) {
    const replay = server.replay<Arena>(link, { game: 'arena' });
    showReplayBar(replay, () => (data['state'] = 'ended'));
    show(replay);
  },
});

const query = new URLSearchParams(location.search);
name.value = query.get('name') ?? remembered();
form.addEventListener('submit', (e) => {
  e.preventDefault();
  name.blur();
  void join(() => enter());
});
document.getElementById('leave')!.addEventListener('click', () => client?.leave());
document.getElementById('invite')!.addEventListener('click', () => void invite());
void open();

/** After a reload the match goes on where it was. */
async function open(): Promise<void> {
  const replay = openReplay<Arena>(server, { game: 'arena' });
  if (replay) return show(replay);
  const wasInLine = history.state === IN_LINE;
  if (query.get('match')) {
    notice.textContent = 'You are invited to a match.';
    play.textContent = 'Join';
  }
  const seat = await server.resume().catch(() => undefined);
  if (client || search > 0) return; // the player was faster
  if (seat && (query.get('match') ?? seat.matchId) === seat.matchId) start(seat);
  else if (query.get('autoplay') === '1' || wasInLine) void join(() => enter());
}

/** The name of the last visit; browsers may refuse to say. */
function remembered(name?: string): string {
  try {
    if (name !== undefined) localStorage.setItem('name', name);
    return localStorage.getItem('name') ?? '';
  } catch {
    return name ?? '';
  }
}

/** The match of the invite link that the page was opened with, once, or any. */
async function enter(): Promise<Place> {
  const o = { name: name.value.trim() };
  const match = query.get('match');
  let fallback: Fallback | undefined;
  const invited = match && (await server.join({ ...o, match }).catch((err: unknown) => {
    fallback = fallbackFrom(match, err);
    if (!fallback) throw err;
  }));
  query.delete('match');
  history.replaceState(null, '', `${location.pathname}?${query}`.replace(/\?$/, ''));
  if (invited) return invited;
  const waiting = new AbortController();
  cancel.onclick = () => waiting.abort();
  const asked = { ...o, game: 'arena', signal: waiting.signal, onStatus: showLine };
  return { ...(await server.quickplay(asked).finally(showLine)), ...(fallback && { fallback }) };
}

/** Shows the place in line while the servers are full, or else the button to play. */
function showLine(status?: QueueStatus): void {
  if (status) notice.textContent = describeWait(status).replace(/^./, (first) => first.toUpperCase());
  play.hidden = !!status;
  cancel.hidden = !status;
  history.replaceState(status ? IN_LINE : null, '');
}

/** Asks for a place until the server gives one, then plays. */
async function join(find: () => Promise<Place>): Promise<void> {
  const mine = ++search;
  clearTimeout(another);
  play.disabled = true;
  const before = data['state'];
  data['state'] = 'connecting';
  notice.textContent = 'Looking for a match…';
  remembered(name.value.trim());
  const backoff = new Backoff();
  while (mine === search) {
    try {
      const found = await find();
      if (mine === search) start(found);
      return;
    } catch (err) {
      if (mine !== search) return;
      // The player has cancelled, or has chosen a room or a queue instead.
      if (err instanceof ServerError ? err.type === 'full' && !query.has('match') : err instanceof DOMException) {
        notice.textContent = 'You have left the line.';
        data['state'] = before;
        play.disabled = false;
        return;
      }
      notice.textContent = `No match yet: ${err instanceof Error ? err.message : String(err)}`;
      await new Promise((done) => setTimeout(done, 300 + backoff.next()));
    }
  }
}

function start(p: Place): void {
  place = p;
  chosen = false;
  social.moved(p);
  const c = connect<Arena>({ ...p, socket: (url, protocol) => new Line(url, protocol), fetch: (url, init) => fetch(url, init) });
  show(c);
  c.on('status', (s) => {
    if (s.phase === 'connecting' && s.text) notice.textContent = `${s.text}…`;
  });
  const stopTelling = c.on('frame', () => {
    stopTelling();
    if (p.fallback) hud.told(`This is another match: ${p.fallback.text}.`);
  });
  c.on('end', (e) => client === c && ended(e));
  c.controls(() => input.read());
}

function clearEffects(): void {
  effects = new Effects(renderer.visible);
  effects.onKill = (k) => hud.kill(k);
}

/** Draws a live match or a replay from now on. */
function show(c: Client<Arena>): void {
  search++;
  client = c;
  map = undefined;
  clearEffects();
  data['state'] = c.replay ? 'replay' : c.phase;
  if (!c.replay) c.on('phase', (phase) => client === c && (data['state'] = phase));
  c.on('seek', clearEffects);
  c.on('tick', () => (data['tick'] = String(c.tick)));
  showAnnouncements(c);
  let mapHash: string | undefined;
  c.on('welcome', (w) => {
    data['player'] = String(w.player);
    data['match'] = w.match;
    if (w.mapHash !== mapHash) void loadMap(c, (mapHash = w.mapHash));
  });
}

async function loadMap(c: Client<Arena>, hash: string): Promise<void> {
  const backoff = new Backoff();
  while (client === c && c.phase !== 'ended') {
    try {
      const m = parseMap(await fetchMap(location.href, hash));
      if (client !== c || c.welcome?.mapHash !== hash) return;
      map = m;
      await c.predict('body', {
        mine: (b) => b.id === c.state.one('self')?.['body'],
        step: (is, before, controls) => move(m, c.welcome!.hz, is, before, controls),
      });
      return;
    } catch (err) {
      if (err instanceof ServerError && err.status === 404) c.replay?.reject('the server does not have its map');
      console.warn('map:', err);
      await new Promise((done) => setTimeout(done, 300 + backoff.next()));
    }
  }
}

function ended(e: End): void {
  const next = client?.status.next;
  const { isRanked } = social;
  social.moved(undefined);
  play.disabled = false;
  play.textContent = isRanked ? 'Play unranked' : 'Play again';
  notice.textContent = e.code === 1000 ? 'You have left the match.' : `The match has ended for you: ${e.text}.`;
  if (next === 'join' && !chosen && !isRanked) another = setTimeout(() => void join(() => enter()), ANOTHER_MS);
}

/** Hands the link to this match to a friend, by the means of the device. */
async function invite(): Promise<void> {
  if (!place) return;
  const url = new URL(place.link);
  for (const personal of ['name', 'autoplay']) url.searchParams.delete(personal);
  const link = url.href;
  try {
    if (document.body.classList.contains('touch') && navigator.share) await navigator.share({ title: document.title, url: link });
    else {
      await navigator.clipboard.writeText(link);
      hud.told('Link copied: send it to a friend.');
    }
  } catch (err) {
    if (!(err instanceof DOMException && err.name === 'AbortError')) prompt('Send this link to a friend:', link);
  }
}

let before = performance.now();
let scene: Scene | undefined;
let held = false;

function draw(now: number): void {
  requestAnimationFrame(draw);
  const dt = Math.min(0.1, (now - before) / 1000);
  before = now;
  if (!client || held) return;
  if (!map || client.tick === 0) {
    hud.wait(client);
    return;
  }
  scene = readScene(client, client.moment());
  if (scene.me) input.origin = renderer.drawnAt(scene.me);
  input.turn();
  effects.watch(scene, map);
  const { replay, viewpoint } = client;
  if (replay?.paused) effects.shake = 0;
  effects.pass(replay?.paused ? 0 : dt * (replay?.speed ?? 1));
  renderer.paint(scene, map, effects, replay || viewpoint.player ? (scene.me?.aim ?? 0) : input.aim, dt);
  minimap.paint(scene, map, now);
  hud.update(scene, client, effects, now);
}
requestAnimationFrame(draw);

// For tests and pictures: looks at the client, cuts its connection, holds the picture still.
Object.assign(window, {
  overtime: {
    get client() {
      return client;
    },
    cut: () => client?.cut(),
    stats: () => client?.stats(),
    foresight: () => client?.foresight,
    rows: (kind: string) => client?.state.each(kind) ?? [],
    scene: () => scene,
    effects: () => effects,
    where: (x: number, y: number) => renderer.toScreen(x, y),
    hold: (still: boolean) => (held = still),
  },
});
