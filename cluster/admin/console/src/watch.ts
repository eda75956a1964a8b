// Links that show a match in the game's own page or client.

import { call, matchPath, type Participant } from './api.js';
import { el, labelled, link, text } from './dom.js';
import { needs } from './rights.js';

/** A link to the game's page, and fields from which to copy what another client needs. */
export function watchLinks(title: string, page: string, fields: Record<string, string>): HTMLElement[] {
  const a = Object.assign(link(title, page), { target: '_blank', rel: 'noreferrer' });
  a.hidden = !/^https?:/.test(page);
  return [a, ...Object.entries(fields).map(([name, value]) => {
    const input = Object.assign(el('input'), { value, readOnly: true, onfocus: () => input.select() });
    return labelled(name, input);
  })];
}

/** Shows links for watching a running match: as a player sees it, or else from the overview if the game has one. */
export function watcher(match: string): { el: HTMLElement; ask(p?: Participant): void } {
  const outcome = needs('watchMatch', el('div', 'review'));
  outcome.setAttribute('role', 'status');
  const show = async (p?: Participant) => {
    const body = p ? { viewpoint: { player: p.id } } : { prefer_overview: true };
    const { url, token, page_url: page } =
      await call<{ url: string; token: string; page_url: string }>('POST', `${matchPath(match)}/watch`, body);
    outcome.replaceChildren(
      ...watchLinks(p ? `Watch as ${p.name || p.id}` : 'Watch the match', page, { URL: url, Token: token }),
      el('small', '', 'You join as a spectator named Operator, whom the players can see in the roster.'));
    outcome.scrollIntoView({ block: 'nearest' });
  };
  return { el: outcome, ask: (p) => void show(p).catch((err: Error) => text(outcome, err.message)) };
}
