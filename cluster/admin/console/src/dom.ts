// Elements and texts. Whatever comes from the server is set as text, never as markup.

type Child = Node | string;

/** Makes an element. */
export function el<K extends keyof HTMLElementTagNameMap>(tag: K, kind = '', ...children: Child[]): HTMLElementTagNameMap[K] {
  const e = document.createElement(tag);
  if (kind) e.className = kind;
  e.append(...children);
  return e;
}

export function button(text: string, kind: string, click: () => void): HTMLButtonElement {
  const b = el('button', kind, text);
  b.type = 'button';
  b.addEventListener('click', click);
  return b;
}

export function link(text: string, href: string): HTMLAnchorElement {
  const a = el('a', 'link', text);
  a.href = href;
  return a;
}

export const labelled = (name: string, input: HTMLElement): HTMLElement => el('label', '', el('span', '', name), input);

/** Finds an element of index.html. */
export function byId<T extends HTMLElement>(id: string): T {
  const e = document.getElementById(id);
  if (!e) throw new Error(`no element ${id}`);
  return e as T;
}

/** The filled fields of a form, as parameters of the admin API. */
export const formQuery = (form: HTMLFormElement): Record<string, string> =>
  Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value).trim()]).filter(([, v]) => v));

/** Sets a text if it has changed, so that a selection in the page stays. */
export function text(e: HTMLElement, s: string | number): void {
  const want = String(s);
  if (e.textContent !== want) e.textContent = want;
}

export function kind(e: HTMLElement, name: string, on: boolean): void {
  e.classList.toggle(name, on);
}

/** One line of a list: an element, and how it shows what it stands for. */
export interface Row<T> {
  readonly el: HTMLElement;
  show(x: T): void;
}

/** A list whose lines stay the same elements while what they stand for stays in it: focus and hover are not lost with every look. */
export class Rows<T> {
  private rows = new Map<string, Row<T>>();

  constructor(
    readonly el: HTMLElement,
    private readonly key: (x: T) => string,
    private readonly make: (x: T) => Row<T>,
  ) {}

  show(list: readonly T[]): void {
    const keys = list.map(this.key);
    const stay = new Set(keys);
    for (const [key, row] of this.rows) {
      if (stay.has(key)) continue;
      row.el.remove();
      this.rows.delete(key);
    }
    let at = this.el.firstElementChild;
    list.forEach((x, i) => {
      let row = this.rows.get(keys[i]!);
      if (!row) this.rows.set(keys[i]!, (row = this.make(x)));
      row.show(x);
      if (row.el === at) at = at.nextElementSibling;
      else this.el.insertBefore(row.el, at);
    });
  }
}

/** Names and values. */
export class Facts {
  readonly el = el('dl');
  private values = new Map<string, HTMLElement>();

  set(name: string, value: string, color = ''): void {
    let dd = this.values.get(name);
    if (!dd) {
      dd = el('dd');
      this.values.set(name, dd);
      this.el.append(el('div', '', el('dt', '', name), dd));
    }
    text(dd, value);
    dd.className = color;
  }
}

const UNITS: [string, number][] = [['d', 86_400], ['h', 3600], ['min', 60]];

/** A duration in seconds for people: two digits are enough. */
export function duration(s: number): string {
  for (const [name, size] of UNITS) if (s >= 2 * size) return `${Math.floor(s / size)} ${name}`;
  return `${Math.max(0, Math.floor(s))} s`;
}

/** Seconds since a time that the server named; its clock may differ from this machine's. */
export const since = (time: string): number => Math.max(0, (Date.now() - Date.parse(time)) / 1000);

export const ago = (time: string): string => `${duration(since(time))} ago`;

export const bytes = (n: number): string => (n < 2000 ? count(n, 'byte') : count(Math.round(n / 1000), 'kB', 'kB'));

/** How many of something there are. */
export function count(n: number, one: string, many = `${one}s`): string {
  return `${n.toLocaleString('en')} ${n === 1 ? one : many}`;
}

/** The beginning of a node's id, enough to tell nodes apart. */
export const short = (id: string): string => id.slice(0, 7);

/** Milliseconds with as many digits as say something. */
export const ms = (x: number): string => `${x < 10 ? x.toFixed(1) : Math.round(x)} ms`;
