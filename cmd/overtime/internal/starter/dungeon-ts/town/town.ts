// The town is where players meet, chat, shop and form parties. It is a world: it outlasts its players and servers.
import { input, type Player, playerSave, refuse, rules, type Tick, worldFull } from 'overtime/game';
import { Chat, Said } from '../hero/chat.ts';
import { common } from '../hero/def.ts';
import { Input, speed } from '../hero/input.ts';
import { bagSize, hueOf, Sheet } from '../hero/sheet.ts';
import { Notice, Return } from '../hero/travel.ts';
import { move, moveTo } from '../level/level.ts';
import { townMap } from '../level/maps.ts';
import { expire, forget, heard, heardWhisper, say, whisper } from './chat.ts';
import { descend, descended, joinParty, leaveParty, returned } from './party.ts';
import { baseResale, buy, claim, dailyReward, give, sell, stock, unpack } from './shop.ts';
import { Town, Villager } from './state.ts';

/** The name of the only town. Any other name that `named` accepted would be a separate town. */
export const townName = 'harbor';

// Newcomers get up to openSeats. The others are kept for heroes who come back from the crypt.
const openSeats = 100;
const keptSeats = 60;

/** Sets the map and the stock. A town that an earlier version has saved gets the current ones too. */
function build(m: Town): void {
  if (m.width !== townMap.width || m.tiles.join() !== townMap.tiles.join()) {
    for (const v of m.villagers) moveTo(v, townMap.start); // they may be inside a new wall
  }
  m.width = townMap.width;
  m.tiles = [...townMap.tiles];
  for (const o of townMap.objects) moveTo(m[o.kind], o);
  m.stock = stock();
}

/** Makes a new hero. If the player has a save, it then replaces the sheet. */
function join(m: Town, t: Tick, p: Player): void {
  const sheet = new Sheet({ gold: 30, potions: 2 });
  const who = { number: p.number, playerID: p.id, name: p.name, hue: hueOf(p) };
  const v = new Villager({ ...who, sheet, ...m.freeSpot(t, townMap.start) });
  v.foundParty(t);
  m.villagers.push(v);
}

const walk = input(Input, (m: Town, t, player, { direction }) => {
  const v = m.villager(player);
  if (!v) return;
  move(m, v, direction.x * speed * t.dt, direction.y * speed * t.dt);
  v.online = t.player(player)?.online ?? false;
});

export const town = rules(Town, {
  def: {
    ...common,
    name: 'town',
    seats: openSeats + keptSeats,
    seatHold: 30,
    worlds: true,
    worldLine: true,
    clock: true,
  },
  named: (name) => (name === townName ? undefined : refuse('there is no such town')),
  start: build,
  loaded: build,
  door(_, visitor) {
    if (visitor.spectator || visitor.transfer === Return.name) return;
    if (visitor.free <= keptSeats) return worldFull; // so they wait in line
  },
  join,
  renamed(m, _, p) {
    const v = m.villager(p.number);
    if (v) v.name = p.name;
  },
  leave(m, _, player) {
    m.villagers = m.villagers.filter((v) => v.number !== player);
  },
  input: walk,
  topics: () => [Chat.of('')],
  commands: { say, whisper, claim, buy, sell, give, joinParty, leaveParty, descend },
  handlers: [playerSave(Sheet), unpack, descended, returned, heard, heardWhisper, expire, forget],
  messages: [Notice, Said],
  constants: { bagSize, dailyReward, baseResale },
});
