// Links that show a match in the game's own page or client.

import { call, matchPath, type Participant, Refusal } from './api.js';
import { el, labelled, link, text } from './dom.js';

/** A link to the game's page, and fields from which to copy what another client needs. */
export function watchLinks(title: string, page: string, fields: Record<string, string>): HTMLElement[] {
  const a = Object.assign(link(title, page), { target: '_blank', rel: 'noreferrer' });
  a.hidden = !/^https?:/.test(page);
  return [a, ...Object.entries(fields).map(([name, value]) => {
    const input = Object.assign(el('input'), { value, readOnly: true, onfocus: () => input.select() });
    return labelled(name, input);
  })];
}

async function spectatorToken(match: string, viewpoint?: object): Promise<{ url: string; token: string }> {
  const id = `operator-${Math.random().toString(36).slice(2)}`;
  const { url, tokens } = await call<{ url: string; tokens: Record<string, string> }>('POST',
    `${matchPath(match)}/tokens`, { players: [{ id, name: 'Operator', spectator: true, viewpoint }] });
  return { url, token: tokens[id]! };
}

/** Shows links for watching a running match: as a player sees it, or else from the overview if the game has one. */
export function watcher(match: string): { el: HTMLElement; ask(p?: Participant): void } {
  const outcome = el('div', 'review');
  outcome.setAttribute('role', 'status');
  const show = async (p?: Participant) => {
    const { url, token } = await spectatorToken(match, p ? { player: p.id } : { overview: true }).catch((err) => {
      if (p || !(err instanceof Refusal) || err.kind === '') throw err;
      return spectatorToken(match);
    });
    const page = `${url.replace(/^ws/, 'http').replace(/v1\/play(\?.*)?$/, '')}#watch=${encodeURIComponent(token)}`;
    outcome.replaceChildren(
      ...watchLinks(p ? `Watch as ${p.name || p.id}` : 'Watch the match', page, { URL: url, Token: token }),
      el('small', '', 'You join as a spectator named Operator, whom the players can see in the roster.'));
    outcome.scrollIntoView({ block: 'nearest' });
  };
  return { el: outcome, ask: (p) => void show(p).catch((err: Error) => text(outcome, err.message)) };
}
