// Rooms, the ranked queue and the leaderboard, on a server that opens that queue to players.

import type { BoardEntry, Place, QueueStatus, RatingChange, ReplayLink, Room, Server, WaitOptions } from '../index.js';
import { describeWait } from '../index.js';
import { askReady } from './ready.js';

const QUEUE = 'ranked';
/** The queue for parties, if the server has it: friends cannot play a rated duel against each other. */
const PARTY_QUEUE = 'doubles';
/** Key of the tab's last ranked match in sessionStorage, so that its rating is also shown after a reload. */
const LAST_RANKED = 'ranked match';
/** How often the lists are read while they are visible, ms. */
const REFRESH_MS = 5000;
const LINES = 5;

/** What the rest of the page does for this part. */
export interface Game {
  name(): string;
  /** Leaves the current match, if any, and plays this one. */
  play(place: Place): void;
  watch(link: ReplayLink): void;
}

const byId = <T extends HTMLElement>(id: string) => document.getElementById(id) as T;

/** Strings become text nodes, so names are never read as HTML. */
function element(tag: string, ...children: (Node | string)[]): HTMLElement {
  const e = document.createElement(tag);
  e.append(...children);
  return e;
}

function describeRating({ state, before = 0, after = 0, text }: RatingChange): string {
  if (state !== 'rated') return `Not rated: ${text}`;
  const [from, to] = [Math.round(before), Math.round(after)];
  return `Rating ${from} → ${to} (${to < from ? '−' : '+'}${Math.abs(to - from)})`;
}

/** Returns the tab's last ranked match, after setting it if one is given. Browsers may refuse to store it. */
function lastRanked(match?: string): string | undefined {
  try {
    if (match) sessionStorage.setItem(LAST_RANKED, match);
    return sessionStorage.getItem(LAST_RANKED) ?? undefined;
  } catch {
    return match;
  }
}

export class Social {
  private partyQueue = QUEUE;
  private ranked = lastRanked();
  private match: string | undefined;
  private rating: AbortController | undefined;
  private offered = false;
  private party: string | undefined;
  private waiting: AbortController | undefined;
  private readonly shown = new Map<string, string>();

  constructor(
    private readonly server: Server,
    private readonly game: Game,
  ) {
    byId('create').addEventListener('click', () => {
      const listed = byId<HTMLInputElement>('listed').checked;
      void this.toggle('create', (o) => server.createRoom({ ...o, game: 'arena', name: game.name(), public: listed }));
    });
    byId('by-code').addEventListener('submit', (e) => {
      e.preventDefault();
      this.join(byId<HTMLInputElement>('code').value);
    });
    byId('ranked').addEventListener('click', () => void this.toggleQueue(undefined));
    byId('party').addEventListener('click', () => void this.toggleQueue(this.party));
    byId('watch').addEventListener('click', () => void this.watch());
    void this.offer().catch(() => undefined); // a replay has no such calls
  }

  /** Whether the player is in a match from a queue. */
  get isRanked(): boolean {
    return !!this.match && this.match === this.ranked;
  }

  /** The player has entered a match, or with undefined has left it. */
  moved(place: Place | undefined): void {
    this.waiting?.abort();
    this.rating?.abort();
    byId('rating').textContent = '';
    if (!place && this.isRanked) void this.showRating(this.match!);
    byId('watch').hidden = !!place || !this.isRanked;
    this.match = place?.matchId;
    this.party = place?.code;
    byId('room').hidden = !this.offered || !this.party;
    byId('room-code').textContent = this.party ?? '';
  }

  private async offer(): Promise<void> {
    const { queues, rooms, progress } = await this.server.features();
    if (!queues.includes(QUEUE)) return;
    this.offered = true;
    if (queues.includes(PARTY_QUEUE)) this.partyQueue = PARTY_QUEUE;
    byId('social').hidden = false;
    byId('room').hidden = !this.party;
    byId('room-actions').hidden = byId('rooms-part').hidden = !rooms;
    byId('board-part').hidden = !progress;
    for (;;) {
      if (document.body.dataset['state'] !== 'playing' && !document.hidden) {
        await Promise.allSettled([rooms && this.showRooms(), progress && this.showBoard()]);
      }
      await new Promise((done) => setTimeout(done, REFRESH_MS));
    }
  }

  private async showRating(match: string): Promise<void> {
    this.rating = new AbortController();
    const { signal } = this.rating;
    byId('rating').textContent = 'Waiting for your rating…';
    const text = await this.server.rating(match, { signal }).then(describeRating, (err: Error) => err.message);
    if (signal.aborted) return;
    byId('rating').textContent = text;
    await this.showBoard().catch(() => undefined); // it is read again every few seconds
  }

  private async watch(): Promise<void> {
    const button = byId<HTMLButtonElement>('watch');
    button.disabled = true;
    try {
      const link = await this.server.replayLink(this.ranked!);
      if (button.hidden || document.body.dataset['state'] !== 'ended') return; // the player has moved on
      this.waiting?.abort();
      this.game.watch(link);
    } catch (err) {
      this.say((err as Error).message);
    } finally {
      button.disabled = false;
    }
  }

  private async showRooms(): Promise<void> {
    const { rooms } = await this.server.rooms({ game: 'arena', limit: LINES });
    this.list('rooms', rooms, 'No public rooms', (room: Room) => {
      const join = element('button', 'Join');
      join.addEventListener('click', () => this.join(room.code));
      return element('li', element('span', room.host), element('small', `${room.players}/${room.seats}`), join);
    });
  }

  private async showBoard(): Promise<void> {
    const { entries, me } = await this.server.board(`rating:${QUEUE}`, { limit: LINES });
    const lines = me && !entries.some((e) => e.playerId === me.playerId) ? [...entries, me] : entries;
    this.list('board', lines, 'No ranked games yet', (e: BoardEntry) => {
      const rank = element('small', String(e.rank || '–'));
      const line = element('li', rank, element('span', e.name || 'Anonymous'), element('b', String(e.points)));
      line.classList.toggle('me', e.playerId === me?.playerId);
      return line;
    });
  }

  /** Replaces a list only if it has changed, so that its buttons keep the focus. */
  private list<T>(id: string, items: readonly T[], empty: string, line: (item: T) => HTMLElement): void {
    if (this.shown.get(id) === JSON.stringify(items)) return;
    this.shown.set(id, JSON.stringify(items));
    byId(id).replaceChildren(...(items.length > 0 ? items.map(line) : [element('li', element('small', empty))]));
  }

  private join(code: string): void {
    void this.enter(this.server.join({ code, name: this.game.name() }));
  }

  private toggleQueue(party: string | undefined): Promise<void> {
    return this.toggle(party ? 'party' : 'ranked', async (o) => {
      const options = { ...o, name: this.game.name(), party, accept: askReady };
      const place = await this.server.queue(party ? this.partyQueue : QUEUE, options);
      this.ranked = lastRanked(place.matchId);
      return place;
    });
  }

  /** Waits for a place, during which the button cancels. */
  private async toggle(buttonId: string, find: (o: WaitOptions) => Promise<Place>): Promise<void> {
    if (this.waiting) return this.waiting.abort();
    const button = byId(buttonId);
    const label = button.textContent;
    button.textContent = 'Cancel';
    button.blur(); // the space bar fires
    this.waiting = new AbortController();
    const { signal } = this.waiting;
    const onStatus = (s: QueueStatus) => this.say(describeWait(s) + (s.hopeless ? '' : '…'));
    await this.enter(find({ signal, onStatus }));
    this.waiting = undefined;
    button.textContent = label;
  }

  private async enter(request: Promise<Place>): Promise<void> {
    try {
      this.game.play(await request);
      this.say('');
    } catch (err) {
      this.say(err instanceof Error && err.name !== 'AbortError' ? err.message : '');
    }
  }

  private say(text: string): void {
    byId('social-status').textContent = byId('room-status').textContent = text.charAt(0).toUpperCase() + text.slice(1);
  }
}
