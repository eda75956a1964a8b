// A list of the admin API that is shown page by page.

import { call, type Refusal } from './api.js';
import { sentence } from './ask.js';
import { button, el, type Row, Rows, text } from './dom.js';
import { Feed } from './feed.js';

/** The refusals that are no fault, and that are shown in place of the entries. */
const EXPECTED = ['no-store', 'invalid', 'forbidden'];

export interface Listing<T> {
  path: string;
  /** Returns parameters of the admin API. */
  query: () => Record<string, string>;
  /** The member of the response that has the entries. */
  member: string;
  key: (x: T) => string;
  make: (x: T) => Row<T>;
  /** What is said of an empty page. */
  none: string;
  /** On the buttons that turn the page. */
  back: string;
  forward: string;
}

interface Page<T> {
  entries: T[];
  next?: string | undefined;
  note?: string;
}

export class Pager<T> {
  readonly el: HTMLElement;
  private cursors: string[] = []; // of the pages after the first, up to the one that is shown
  private readonly rows: Rows<T>;
  private readonly note = el('p', 'dim');
  private readonly back: HTMLButtonElement;
  private readonly forward: HTMLButtonElement;
  private readonly feed: Feed<Page<T>> = new Feed(() => this.load());

  constructor(private readonly listing: Listing<T>) {
    this.rows = new Rows(el('ul'), listing.key, listing.make);
    this.back = button(listing.back, '', () => this.turn(this.cursors.slice(0, -1)));
    this.forward = button(listing.forward, '', () => this.turn([...this.cursors, this.feed.value!.next!]));
    this.el = el('div', 'trail', this.rows.el, this.note, el('p', 'actions', this.back, this.forward));
    this.show();
  }

  private path(): string {
    const after = this.cursors.at(-1);
    return `${this.listing.path}?${new URLSearchParams({ ...this.listing.query(), ...(after && { after }) })}`;
  }

  private async load(): Promise<Page<T>> {
    const path = this.path();
    const page = await call<{ next?: string } & Record<string, unknown>>('GET', path).then(
      (got): Page<T> => ({ entries: got[this.listing.member] as T[], next: got.next }),
      (e: Refusal): Page<T> => {
        if (!EXPECTED.includes(e.kind)) throw e;
        return { entries: [], note: sentence(e.message) };
      });
    return path === this.path() ? page : this.load();
  }

  /** Goes to another page, or with no cursors to the first. */
  turn(cursors: string[]): void {
    this.cursors = cursors;
    this.back.disabled = this.forward.disabled = true;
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
      : value?.note ?? (value?.entries.length === 0 ? this.listing.none : ''));
    this.back.hidden = this.cursors.length === 0;
    this.forward.hidden = !value?.next || !!trouble;
    this.back.disabled = this.forward.disabled = false;
  }
}
