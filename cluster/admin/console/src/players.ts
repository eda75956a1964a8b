// Looks players up, and shows one in the panel: where they are, their saves, and the grants that wait for them.

import { call, type Grant, type GrantKind, type Place, type Player } from './api.js';
import { auditTrail } from './audit.js';
import { ago, button, byId, count, el, link, type Row, Rows, text } from './dom.js';
import { offers, reportPage } from './feed.js';
import { fields, type Opened } from './fields.js';
import { LAG_PATH, lagHash } from './lag.js';
import { REPORTS_PATH, reportsHash } from './reports.js';
import { may, needs } from './rights.js';
import {
  annulPlayer, banPlayer, cancelGrant, correctSave, decodeSave, describeBan, getGrantKinds, getPlayer, nameOf,
  sendGrant, unbanPlayer,
} from './support.js';

byId('player-find').addEventListener('submit', (e) => {
  e.preventDefault();
  const query = byId<HTMLInputElement>('player-search').value.trim();
  location.hash = offers('/v1/players') ? `players/${encodeURIComponent(query)}` : lagHash('player', query);
});

/** The address of a player's panel. */
export const playerHash = (id: string): string => `#player/${encodeURIComponent(id)}`;

const seen = (p: Player): string => (p.seen ? `seen ${ago(p.seen)}` : 'nothing is stored');

function makeFound(first: Player): Row<Player> {
  const about = el('small');
  return {
    el: el('li', 'entry', el('div', 'who', link(nameOf(first), playerHash(first.player_id)), about)),
    show(p) {
      const notes = [p.player_id, seen(p), p.matches.length > 0 && 'has a seat', p.ban && 'banned'];
      text(about, notes.filter(Boolean).join(' · '));
    },
  };
}

/** How many players a search returns at most. */
const MOST = 20;

/** Shows the players with a name or id in the panel. If there is only one, it opens that one. */
export function search(query: string, into: HTMLElement): () => Promise<void> {
  const note = el('p', 'dim');
  const rows = new Rows<Player>(el('ul'), (p) => p.player_id, makeFound);
  const lag = el('p', '', link('Look for recent matches of this id', lagHash('player', query)));
  lag.hidden = true;
  into.replaceChildren(el('h2', '', 'Players'), note, lag, rows.el);
  return async () => {
    const { players } = await call<{ players: Player[] }>('GET', `v1/players?q=${encodeURIComponent(query)}`);
    if (players.length === 1 && note.isConnected) return location.replace(playerHash(players[0]!.player_id));
    rows.show(players);
    lag.hidden = players.length > 0 || !offers(LAG_PATH); // who has left and has no progress is known only there
    text(note, players.length === 0 ? `No player is called ${query}. Search for a part of a name, or an id.`
      : `${players.length < MOST ? players.length : `The first ${MOST}`} found for ${query}.`);
  };
}

function makePlace(first: Place): Row<Place> {
  const to = link(first.name || first.match_id, `#${first.world ? 'worlds' : 'matches'}/${first.match_id}`);
  const about = el('small');
  return {
    el: el('li', 'entry', el('div', 'who', to, about)),
    show(x) {
      text(about, [x.world ? 'world' : 'match', x.game, x.sleeping && 'asleep'].filter(Boolean).join(' · '));
    },
  };
}

function makeGrant(g: Grant, now: () => Player): Row<Grant> {
  const about = el('small');
  const cancel = needs('cancelGrant', button('Cancel', '', () => cancelGrant(now(), g)));
  cancel.setAttribute('aria-label', `Cancel grant ${g.grant_id}`);
  cancel.hidden = g.delivered !== undefined;
  const declined = el('small', 'warn');
  return {
    el: el('li', 'grant', el('div', 'entry', el('div', 'who', el('b', '', g.kind), about, declined), cancel),
      g.data === undefined ? '' : fields(g.data)),
    show(x) {
      text(about, `grant ${x.grant_id} · for the save ${x.save} · sent ${ago(x.sent)}`
        + (x.delivered ? ` · delivered ${ago(x.delivered)}` : ''));
      text(declined, x.declined ? `Not accepted: ${x.declined}` : '');
    },
  };
}

function makeSave(name: string, now: () => Player): Row<string> {
  const correct = needs('correctSave', button('Correct', '', () => correctSave(now(), name)));
  correct.setAttribute('aria-label', `Correct the save ${name}`);
  const body = el('div');
  const opened: Opened = new Map();
  let shown: string | undefined;
  let isJson = false;
  return {
    el: el('li', 'save', el('div', 'entry', el('div', 'who', el('b', '', name)), correct), body),
    show() {
      const save = now().saves[name]!;
      if (save !== shown) {
        shown = save;
        const value = decodeSave(save);
        isJson = value !== undefined;
        body.replaceChildren(value !== undefined ? fields(value, opened)
          : el('p', 'dim', `${count(atob(save).length, 'byte')} in a format of the game's own.`));
      }
      correct.hidden = !isJson;
    },
  };
}

function makeScore([name]: [string, number]): Row<[string, number]> {
  const points = el('code');
  return { el: el('li', 'field', el('span', 'dim', name), points), show: ([, n]) => text(points, n) };
}

/** A list with a heading. Without entries it says none, or is hidden if that is empty. */
function part<T>(title: string, none: string, key: (x: T) => string, make: (x: T) => Row<T>): Row<readonly T[]> {
  const rows = new Rows(el('ul'), key, make);
  const note = el('p', 'dim', none);
  const section = el('section', '', el('h3', '', title), note, rows.el);
  section.setAttribute('aria-label', title);
  return {
    el: section,
    show(list) {
      rows.show(list);
      note.hidden = list.length > 0;
      section.hidden = list.length === 0 && none === '';
    },
  };
}

/** Shows a player in the panel; the function that it returns is called again and again to keep that up to date. */
export function panel(id: string, into: HTMLElement): () => Promise<void> {
  let p: Player;
  let kinds: GrantKind[] | undefined;
  const name = el('h2', '', id);
  const about = el('p', 'dim');
  const banned = el('p', 'bad');
  const give = needs('sendGrant', button('Send a grant', '', () => sendGrant(p, kinds!)));
  const ban = button('Ban', '', () => (p.ban ? unbanPlayer : banPlayer)(p.player_id, nameOf(p)));
  const annul = needs('annulPlayer', button('Annul their matches', 'danger', () => annulPlayer(p)));
  const reported = link('', reportsHash({ player: id }));
  const places = part<Place>('Where', 'In no match or world.', (x) => x.match_id, makePlace);
  const grants = part<Grant>('Waiting grants', '', (g) => g.grant_id, (g) => makeGrant(g, () => p));
  const delivered = part<Grant>('Delivered grants', '', (g) => g.grant_id, (g) => makeGrant(g, () => p));
  const saves = part<string>('Saves', 'None.', (x) => x, (x) => makeSave(x, () => p));
  const scores = part('Scores and ratings', '', ([board]) => board, makeScore);
  const lag = link('Recent matches and lag', lagHash('player', id));
  const trail = auditTrail(() => ({ player: id }));
  const audit = needs('listAudit', el('section', '', el('h3', '', 'Audit trail'), trail.el));
  audit.setAttribute('aria-label', 'Audit trail');
  const all = el('div', 'player', about, banned, el('p', 'actions', give, ban, annul, lag), el('p', '', reported),
    places.el, grants.el, saves.el, scores.el, delivered.el, audit);
  all.hidden = give.hidden = true;
  into.replaceChildren(name, all);
  return async () => {
    p = await getPlayer(id);
    all.hidden = false;
    lag.hidden = !offers(LAG_PATH);
    text(name, nameOf(p));
    const stable = p.stable_id && p.stable_id !== p.player_id ? ` · stable id ${p.stable_id}` : '';
    text(about, `${p.player_id}${stable} · ${seen(p)}`);
    text(banned, p.ban ? describeBan(p.ban) : '');
    text(needs(p.ban ? 'unbanPlayer' : 'banPlayer', ban), p.ban ? 'Lift the ban' : 'Ban');
    annul.hidden = !p.ban || !offers('/v1/players/{id}/annul');
    places.show(p.places);
    grants.show(p.grants ?? []);
    delivered.show(p.delivered_grants ?? []);
    saves.show(Object.keys(p.saves));
    const ratings = Object.entries(p.ratings ?? {}).map(([q, n]): [string, number] => [`${q} rating`, Math.round(n)]);
    scores.show([...Object.entries(p.scores ?? {}), ...ratings]);
    if (may('listAudit')) void trail.refresh(0);
    if (offers('/v1/grant-kinds')) kinds ??= await getGrantKinds();
    give.hidden = !kinds?.length;
    if (!offers(REPORTS_PATH)) return;
    const { reports, next, missing } = await reportPage({ player: id });
    text(reported, `${next || missing ? 'At least ' : ''}${count(reports.length, 'report')}`);
  };
}
