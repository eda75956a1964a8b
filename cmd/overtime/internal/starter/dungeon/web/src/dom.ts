// Small helpers for the page. What players have typed only ever becomes a text node.

export const byId = <T extends HTMLElement = HTMLElement>(id: string): T => document.getElementById(id) as T;

export function element<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Partial<HTMLElementTagNameMap[K]>,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[K] {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** Shows a text or an error for a moment: in the open dialog, or else over the scene. */
export function notify(what: unknown): void {
  const text = what instanceof Error ? what.message : String(what);
  const notice = element('p', { className: 'panel' }, text);
  const reply = document.querySelector('dialog[open] .reply');
  if (reply) reply.replaceChildren(Object.assign(notice, { className: '' }));
  else byId('notices').append(notice);
  setTimeout(() => notice.remove(), 3500);
}

/** Returns a function that calls update unless its arguments are the same as in the last call. */
export function onChange<A extends unknown[]>(update: (...values: A) => void): (...values: A) => void {
  let last: A | undefined;
  return (...values) => {
    if (!last || values.some((value, i) => value !== last?.[i])) update(...values);
    last = values;
  };
}

for (const button of document.querySelectorAll<HTMLElement>('[data-opens]')) {
  button.addEventListener('click', () => byId<HTMLDialogElement>(button.dataset.opens ?? '').showModal());
}
// A button that kept the focus would be pressed again by the space bar.
addEventListener('pointerup', () => document.querySelector<HTMLElement>('button:focus')?.blur());
