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

export const openDialog = () => document.querySelector<HTMLDialogElement>('dialog[open]');

/** Shows a text or an error for a moment. */
export function notify(what: unknown): void {
  const notice = element('p', { className: 'panel' }, what instanceof Error ? what.message : String(what));
  byId('notices').append(notice);
  requestAnimationFrame(() => setTimeout(() => notice.remove(), 3500)); // a hidden tab has no frames, so it waits
}

// A dialog covers and disables the rest of the page, so the notices move into it.
new MutationObserver(() => (openDialog() ?? document.body).append(byId('notices')))
  .observe(document.body, { subtree: true, attributeFilter: ['open'] });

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
