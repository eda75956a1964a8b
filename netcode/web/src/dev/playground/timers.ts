// The running timers of a match, in the server's card.

import { call, Refusal } from './api.js';
import { count, duration, el, type Row, Rows, text } from './shared.js';

/** As cluster/internal/tools/devtools/develop/timers.go writes it. */
interface Timer {
  readonly name: string;
  readonly event: string;
  readonly seconds: number;
  /** In ms since 1970; absent if the timer counts ticks. */
  readonly date?: number;
}

interface TimerList {
  readonly timers: readonly Timer[];
  readonly total: number;
}

const NONE: TimerList = { timers: [], total: 0 };

function line(): Row<[number, Timer]> {
  const [name, event, left] = [el('b'), el('bdi'), el('i')];
  const show = ([, t]: [number, Timer]) => {
    text(name, t.name);
    text(event, t.event === '{}' ? '' : ` ${t.event}`);
    text(left, ` in ${duration(Math.ceil(t.seconds))}`);
    left.title = t.date === undefined ? '' : new Date(t.date).toUTCString();
  };
  return { el: el('li', 'row', name, event, left), show };
}

export class Timers {
  private list = NONE;
  private readonly title = el('h3');
  private readonly rows = new Rows<[number, Timer]>(el('ol', 'tree'), ([index]) => String(index), line);
  readonly el = el('section', 'timers', this.title, this.rows.el);

  constructor(private readonly match: string) {
    this.el.ariaLabel = 'Timers';
    this.el.hidden = true;
  }

  get running(): boolean {
    return this.list.total > 0;
  }

  /** The timers of a round that has ended never fire. */
  async poll(roundEnded: boolean): Promise<void> {
    this.list = roundEnded ? NONE : await this.read();
  }

  private read(): Promise<TimerList> {
    return call<TimerList>('GET', `_dev/matches/${this.match}/timers`).catch((err: unknown) => {
      // The match has ended or is moving to a new build, or the game's Overtime has no such route.
      if (err instanceof Refusal && (err.status === 404 || err.status === 409)) return NONE;
      throw err;
    });
  }

  async skip(): Promise<void> {
    await call('POST', `_dev/matches/${this.match}/skip`);
  }

  draw(): void {
    const { timers, total } = this.list;
    this.el.hidden = total === 0;
    text(this.title, count(total, 'timer') + (total > timers.length ? `, of which ${timers.length} are shown` : ''));
    this.rows.show([...timers.entries()]);
  }
}
