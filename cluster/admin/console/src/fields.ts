// A value as nested fields, to read or to edit. The playground of overtime dev makes its forms with these too.

import { button, count, el, text } from './dom.js';
import { at, Digits, type Json, members, parse, stringify } from './json.js';

/** Makes the line of a value without members. put replaces that value. */
type Leaf = (label: string, path: string[], value: Json, put: (x: Json) => void) => HTMLElement;

/** What an editor knows of its value's types. A path has the names and indices that lead to a part of the value. */
export interface Guide {
  /** The values that a field can have, each with its label. */
  choices(path: string[]): [label: string, value: Json][] | undefined;
  /** A new item for a list. */
  item(path: string[]): Json | undefined;
}

/** Which groups the operator has opened or closed, by path. */
export type Opened = Map<string, boolean>;

/** Groups start open up to this depth and size. The others get their elements when they are opened. */
const OPEN_DEPTH = 3;
const OPEN_SIZE = 12;

/** Makes the buttons that follow the members of a value. */
type Tools = (path: string[], value: Json) => HTMLElement[];

function tree(value: Json, leaf: Leaf, opened: Opened, tools?: Tools, above: string[] = []): HTMLElement {
  const list = el('ul', 'fields');
  for (const [name, x] of members(value)) {
    const path = [...above, name];
    const label = value instanceof Map ? name : `[${name}]`;
    const size = members(x).length;
    if (size === 0) {
      const put = (y: Json): unknown => (value instanceof Map ? value.set(name, y) : ((value as Json[])[+name] = y));
      list.append(el('li', '', leaf(label, path, x, put), ...(tools?.(path, x) ?? [])));
      continue;
    }
    const summary = el('summary', '', label, ' ', el('small', '', count(size, x instanceof Map ? 'field' : 'item')));
    const group = el('details', '', summary);
    const fill = (): void => {
      if (group.open && group.childElementCount === 1) group.append(tree(x, leaf, opened, tools, path));
    };
    group.open = opened.get(path.join('.')) ?? (path.length <= OPEN_DEPTH && size <= OPEN_SIZE);
    group.ontoggle = () => {
      opened.set(path.join('.'), group.open);
      fill();
    };
    fill();
    list.append(el('li', '', group));
  }
  list.append(...(tools?.(above, value) ?? []).map((tool) => el('li', '', tool)));
  return list;
}

/** Gives a name to a value that has no fields. */
const named = (value: Json): Json => (members(value).length > 0 ? value : new Map([['Value', value]]));

/** Shows a value. */
export function fields(value: Json, opened: Opened = new Map()): HTMLElement {
  const leaf: Leaf = (label, _, x) => el('div', 'field', el('span', 'dim', label),
    typeof x === 'string' && x !== '' ? el('bdi', '', x) : el('code', '', stringify(x)));
  return tree(named(value), leaf, opened);
}

/** Makes the menu for a value that is one of some choices, and the function that reads it. */
function menu(name: string, value: Json, choices: [string, Json][]): [HTMLElement, () => Json] {
  const isCurrent = ([, x]: [string, Json]): boolean => stringify(x) === stringify(value);
  const all: typeof choices = choices.some(isCurrent) ? choices : [[stringify(value), value], ...choices];
  const select = el('select', '', ...all.map(([label]) => el('option', '', label)));
  select.setAttribute('aria-label', name);
  select.selectedIndex = all.findIndex(isCurrent);
  return [select, () => all[select.selectedIndex]![1]];
}

/** Makes the input for a value, and the function that reads it. Errors of that are SyntaxErrors. */
function control(name: string, value: Json): [HTMLElement, () => Json] {
  const input = el(typeof value === 'string' && /[\r\n]/.test(value) ? 'textarea' : 'input');
  input.setAttribute('aria-label', name);
  input.spellcheck = false;
  input.autocapitalize = 'off';
  if (typeof value === 'boolean') {
    const box = Object.assign(input as HTMLInputElement, { type: 'checkbox', checked: value });
    return [box, () => box.checked];
  }
  input.value = typeof value === 'string' ? value : stringify(value);
  if (typeof value === 'string') return [input, () => input.value];
  return [input, () => {
    try {
      const x = parse(input.value);
      if (x instanceof Digits || !(value instanceof Digits)) return x;
    } catch {
      // said below, with the field's name
    }
    throw new SyntaxError(`${name} must be ${value instanceof Digits ? 'a number' : 'JSON, such as ["a", "b"]'}`);
  }];
}

/** Edits a value field by field, or as JSON, where fields and items can be added. What is not touched stays exact. */
export class Editor {
  private readonly body = el('div', 'body');
  private readonly trouble = el('p', 'bad');
  private readonly mode = button('', '', () => this.redraw(() => (this.asJson = !this.asJson)));
  private readonly opened: Opened = new Map();
  private asJson = false;
  readonly el = el('div', 'editor', this.body, el('div', 'line', this.trouble, this.mode));

  /** Returns the value as it is now. Errors are SyntaxErrors. */
  read: () => Json = () => null;

  constructor(value: Json, private readonly guide?: Guide) {
    this.trouble.setAttribute('role', 'alert');
    this.show(value);
  }

  /** Replaces what is being edited. */
  show(value: Json): void {
    text(this.trouble, '');
    text(this.mode, this.asJson ? 'Edit as fields' : 'Edit as JSON');
    this.body.replaceChildren(this.asJson ? this.json(value) : this.inputs(parse(stringify(value))));
  }

  private json(value: Json): HTMLElement {
    const area = el('textarea');
    area.setAttribute('aria-label', 'JSON');
    area.spellcheck = false;
    area.value = stringify(value, '\n');
    area.rows = Math.min(14, area.value.split('\n').length + 1);
    this.read = () => parse(area.value);
    return area;
  }

  private inputs(copy: Json): HTMLElement {
    const root = named(copy);
    const edits = new Set<() => void>();
    this.read = () => {
      for (const apply of edits) apply();
      return root === copy ? root : members(root)[0]![1];
    };
    const within = (path: string[]): string[] => (root === copy ? path : path.slice(1));
    const tools: Tools = (path, x) => {
      const item = Array.isArray(x) ? this.guide?.item(within(path)) : undefined;
      if (item === undefined) return [];
      const resize = (label: string, change: (list: Json[]) => unknown): HTMLElement =>
        button(label, '', () => this.redraw((value) => {
          const list = at(value, ...within(path));
          if (Array.isArray(list)) change(list);
        }));
      const add = resize('Add item', (list) => list.push(item));
      return members(x).length > 0 ? [add, resize('Remove item', (list) => list.pop())] : [add];
    };
    return tree(root, (label, path, x, put) => {
      const choices = this.guide?.choices(within(path));
      const [input, read] = choices ? menu(path.join('.'), x, choices) : control(path.join('.'), x);
      const apply = (): void => put(read());
      input.addEventListener('input', () => edits.add(apply));
      return el('label', 'field', el('span', '', label), input);
    }, this.opened, tools);
  }

  /** Shows the value anew after a change, unless it has an error. */
  private redraw(change: (value: Json) => unknown): void {
    try {
      const value = this.read();
      change(value);
      this.show(value);
    } catch (e) {
      text(this.trouble, (e as Error).message);
    }
  }
}
