// The audit trail: who changed what, as a view and in a player's panel.

import { type AuditEntry, type AuditList, call, type Refusal } from './api.js';
import { sentence } from './ask.js';
import { button, byId, el, formQuery, link, type Row, Rows, text } from './dom.js';
import { Feed } from './feed.js';

function outcome(status: number): [text: string, kind: string] {
  if (status === 0) return ['outcome unknown', 'warn'];
  return status < 400 ? ['done', 'good'] : [`${status < 500 ? 'refused' : 'failed'} (${status})`, 'bad'];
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
        el('code', '', e.operation), ' ', el('span', color, word),
        target('player', e.player_id, 'player'), target('match', e.match_id, 'matches')),
      reason, request),
    show: () => {},
  };
}

/** The refusals that are no fault, and that are shown in place of the entries. */
const EXPECTED = ['no-store', 'upgrade-unconfirmed', 'invalid', 'forbidden'];

/** Some of the trail, page by page. */
export class Trail {
  private cursors: string[] = []; // of the pages after the first, up to the one that is shown
  private readonly rows = new Rows<AuditEntry>(el('ul'), (e) => `${e.entry_id} ${e.status} ${e.path}`, makeEntry);
  private readonly note = el('p', 'dim');
  private readonly newer = button('Newer', '', () => this.turn(this.cursors.slice(0, -1)));
  private readonly older = button('Older', '', () => this.turn([...this.cursors, this.feed.value!.next!]));
  readonly el = el('div', 'trail', this.rows.el, this.note, el('p', 'actions', this.newer, this.older));
  private readonly feed: Feed<AuditList & { note?: string }> = new Feed(() => this.load());

  /** query returns parameters of the admin API. */
  constructor(private readonly query: () => Record<string, string>) {
    this.show();
  }

  private path(): string {
    const after = this.cursors.at(-1);
    return `v1/audit?${new URLSearchParams({ ...this.query(), ...(after && { after }) })}`;
  }

  private async load(): Promise<AuditList & { note?: string }> {
    const path = this.path();
    const page = await call<AuditList>('GET', path).catch((e: Refusal) => {
      if (!EXPECTED.includes(e.kind)) throw e;
      return { entries: [], note: sentence(e.message) };
    });
    return path === this.path() ? page : this.load();
  }

  /** Goes to another page, or with no cursors to the first. */
  turn(cursors: string[]): void {
    this.cursors = cursors;
    this.newer.disabled = this.older.disabled = true;
    this.feed.hurry();
    void this.refresh(0);
  }

  /** Asks for the page if it is older than some ms, and shows it. */
  async refresh(every: number): Promise<void> {
    if (await this.feed.look(every)) this.show();
  }

  private show(): void {
    const { value, trouble } = this.feed;
    this.rows.show(trouble ? [] : value?.entries ?? []);
    text(this.note, trouble ? sentence(trouble.message)
      : value?.note ?? (value?.entries.length === 0 ? 'No changes are recorded.' : ''));
    this.newer.hidden = this.cursors.length === 0;
    this.older.hidden = !value?.next || !!trouble;
    this.newer.disabled = this.older.disabled = false;
  }
}

const form = byId<HTMLFormElement>('audit-filter');

/** The entries that the view's form selects. */
export const filtered = new Trail(() => formQuery(form));
form.oninput = () => filtered.turn([]);
form.onsubmit = (e) => e.preventDefault();
byId('audit').append(filtered.el);
