// Looks players up, and bans them.

import { call } from './api.js';
import { ask } from './ask.js';
import { button, byId, el } from './dom.js';

interface Player {
  player_id: string;
  name: string;
  scores: Record<string, number>;
  saves: Record<string, string>;
  matches: string[];
  ban?: { reason: string; expires?: string };
}

byId('player-find').addEventListener('submit', (e) => {
  e.preventDefault();
  location.hash = `players/${encodeURIComponent(byId<HTMLInputElement>('player-search').value.trim())}`;
});

/** Shows the search field if the node has a store. */
export async function offerSearch(): Promise<void> {
  const api = await call<{ paths: object }>('GET', 'v1/openapi.json').catch(() => undefined);
  byId('player-find').hidden = !api || !('/v1/players' in api.paths);
}

function changeBan(p: Player): void {
  const path = `v1/players/${encodeURIComponent(p.player_id)}/ban`;
  const who = p.name || p.player_id;
  if (p.ban) {
    const run = () => call('DELETE', path).then(() => `${who} may play again.`);
    return ask({ title: `Lift the ban of ${who}?`, text: 'They can play again at once.', verb: 'Lift the ban', run });
  }
  ask({
    title: `Ban ${who}?`,
    text: 'Their sessions end on all nodes, and they stay out until you lift the ban.',
    verb: 'Ban',
    field: { label: 'Reason', hint: 'shown to the player' },
    run: (reason) => call('POST', path, { reason }).then(() => `${who} is banned.`),
  });
}

function show(p: Player): HTMLElement {
  const lines = Object.entries(p.scores).map(([board, points]) => el('p', '', `${board}: ${points}`));
  for (const [game, save] of Object.entries(p.saves))
    lines.push(el('p', '', `Save of ${game}: ${atob(save).length} bytes`));
  for (const id of p.matches) {
    const link = el('a', '', id);
    link.href = `#matches/${encodeURIComponent(id)}`;
    lines.push(el('p', '', 'In match ', link));
  }
  if (p.ban) {
    const until = p.ban.expires ? ` until ${new Date(p.ban.expires).toLocaleString()}` : '';
    lines.push(el('p', 'bad', `Banned${until}${p.ban.reason && `: ${p.ban.reason}`}`));
  }
  const actions = el('p', 'actions', button(p.ban ? 'Lift the ban' : 'Ban', '', () => changeBan(p)));
  return el('div', 'player', el('h2', '', p.name || p.player_id), el('p', 'dim', p.player_id), ...lines, actions);
}

/** Shows the players with a name or id in the panel. */
export function panel(query: string, into: HTMLElement): () => Promise<void> {
  const list = el('div');
  into.replaceChildren(list);
  let shown = '';
  return async () => {
    const { players } = await call<{ players: Player[] }>('GET', `v1/players?q=${encodeURIComponent(query)}`);
    if (shown === JSON.stringify(players)) return;
    shown = JSON.stringify(players);
    list.replaceChildren(...(players.length > 0 ? players.map(show)
      : [el('p', 'dim', `No player is called ${query}.`)]));
  };
}
