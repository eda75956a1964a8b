// All bans, as a view.

import type { ListedBan } from './api.js';
import { button, byId, el, link, type Row } from './dom.js';
import { Pager } from './pager.js';
import { playerHash } from './players.js';
import { needs } from './rights.js';
import { describeBan, unbanPlayer } from './support.js';

function makeBan(b: ListedBan): Row<ListedBan> {
  const who = b.name || b.player_id;
  const lift = needs('unbanPlayer', button('Lift the ban', '', () => unbanPlayer(b.player_id, who)));
  lift.setAttribute('aria-label', `Lift the ban of ${who}`);
  return {
    el: el('li', '',
      el('p', '', el('bdi', '', link(who, playerHash(b.player_id))), el('span', 'dim', b.name && ` · ${b.player_id}`)),
      el('p', '', describeBan(b)), el('div', 'actions', lift)),
    show: () => {},
  };
}

export const all = new Pager<ListedBan>({
  path: 'v1/bans', query: () => ({}), member: 'bans', key: (b) => JSON.stringify(b), make: makeBan,
  none: 'No bans.', back: 'Previous', forward: 'Next',
});
byId('bans').append(all.el);
