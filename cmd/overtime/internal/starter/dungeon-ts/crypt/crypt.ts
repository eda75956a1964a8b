// The crypt is the dungeon. Each party gets a match, named after its code, in which each floor is a round.
import { arrival, playerSave, refuse, rules, sees, type Setup, type Tick } from 'overtime/game';
import { Chat, Said } from '../hero/chat.ts';
import { common } from '../hero/def.ts';
import { Sheet } from '../hero/sheet.ts';
import { Descend, Notice, partySize } from '../hero/travel.ts';
import { moveTo, Tile, tileAt, within } from '../level/level.ts';
import { floors } from '../level/maps.ts';
import { heard, heardWhisper, say, whisper } from './chat.ts';
import { act, drink, helpUp, Hit, join, leave } from './hero.ts';
import { carryHome, everybody, flee, returned, sendHome } from './home.ts';
import { drop, Found, pickUp, unpack } from './loot.ts';
import { bury, moveBolts, spawn, think } from './monster.ts';
import { Bolt, Crypt, dodgeTicks, Loot, Monster, rollTicks, sight, swingTicks } from './state.ts';

function start(m: Crypt, { round }: Setup): void {
  m.floor = Math.min(round, floors.length);
  const level = floors[m.floor - 1]!;
  m.width = level.width;
  m.tiles = [...level.tiles];
  m.unplaced = [...level.objects];
  moveTo(m.entrance, level.start);
}

function step(m: Crypt, t: Tick): void {
  if (t.predicting) return; // a browser predicts only its own hero
  if (m.heroes.length === 0) return; // the match starts before its party arrives
  for (const o of m.unplaced.splice(0)) {
    if (o.kind === 'chest') drop(m, t, o, { kind: 'chest' });
    else spawn(m, t, o, o.kind);
  }
  for (const monster of m.monsters) think(m, t, monster);
  moveBolts(m, t);
  bury(m, t);
  for (const h of m.heroes) {
    pickUp(m, t, h);
    h.wearArmor();
    helpUp(m, h);
  }
  m.sealed = m.monsters.some((monster) => monster.breed.boss);
  if (!m.sealed && gatheredAtStairs(m)) takeStairs(m, t);
}

/** Reports whether one hero is on the stairs, and all others who can walk are near. */
function gatheredAtStairs(m: Crypt): boolean {
  const first = m.activeHeroes.find((h) => tileAt(m, h.x, h.y) === Tile.stairs);
  return first !== undefined && m.activeHeroes.every((h) => within(h, first, 3));
}

function takeStairs(m: Crypt, t: Tick): void {
  for (const h of m.heroes) {
    if (h.cleared >= m.floor) continue; // the last stairs are taken again if the way home was blocked
    h.cleared = m.floor;
    h.score += 100 * m.floor;
  }
  if (m.floor < floors.length) t.end();
  else sendHome(m, t, everybody(m), true);
}

export const crypt = rules(Crypt, {
  def: { ...common, name: 'crypt', seats: partySize, pause: 1, overview: true }, // an operator sees the monsters
  named() {}, // onAuth in server.ts lets only the town use names
  start,
  // Without a door, whoever has the id of a named match can join.
  door(m, { id, spectator, transfer }) {
    const wasHere = m.leavers.some((leaver) => leaver.playerID === id);
    if (m.party === '' || spectator || transfer === Descend.name || wasHere) return;
    return refuse('this crypt belongs to another party');
  },
  join,
  renamed(m, _, p) {
    const h = m.hero(p.number);
    if (h) h.name = p.name;
  },
  leave,
  input: act,
  step,
  topics: () => [Chat.of('')],
  commands: { drink, flee, say, whisper },
  handlers: [
    playerSave(Sheet),
    unpack,
    arrival(Descend, (m, _, trip, { from }) => {
      m.town = from.name;
      m.party = trip.party;
    }),
    returned,
    heard,
    heardWhisper,
    carryHome,
    // What is out of sight is not sent, so a changed client cannot show it.
    sees(Monster, (m, player, monster) => m.isVisible(player, monster)),
    sees(Bolt, (m, player, bolt) => m.isVisible(player, bolt)),
    sees(Loot, (m, player, loot) => m.isVisible(player, loot)),
  ],
  // The server keeps each player's best on the leaderboard "crypt".
  scores: (m) => m.heroes.map((h) => ({ player: h.number, points: h.score })),
  messages: [Notice, Hit, Found, Said],
  constants: { sight, swingTicks, dodgeTicks, rollTicks },
});
