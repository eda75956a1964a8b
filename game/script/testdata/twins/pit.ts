// A fighter who dies drops their gold, and returns with their level. The manual quotes it.

import { command, int32, list, playerSave, rules, struct, timer, uint32 } from 'overtime/game';

const Gear = struct('Gear', { gold: int32.show('own'), level: int32.show('own') }); // the save
const Fighter = struct('Fighter', { number: uint32.show('player'), health: int32.show('all'), gear: Gear.show('own') });
const Pit = struct('Pit', { fighters: list(Fighter).show('all'), dropped: int32.show('all') });
const Respawn = struct('Respawn', { player: uint32 });

export default rules(Pit, {
  def: { name: 'pit', version: 1, saves: true },
  join(m, _, p) {
    m.fighters.push(Fighter({ number: p.number, health: 1, gear: { gold: 10, level: 1 } }));
  },
  leave(m, _, player) {
    m.fighters = m.fighters.filter((f) => f.number !== player);
  },
  commands: {
    hit: command(uint32, (m, _t, _player, target) => {
      for (const f of m.fighters) if (f.number === target) f.health--;
    }),
  },
  step(m, t) {
    for (const dead of m.fighters.filter((f) => f.health <= 0)) {
      m.dropped += dead.gear.gold;
      dead.gear.gold = 0; // 1. Change the save.
      m.fighters = m.fighters.filter((f) => f !== dead); // 2. Remove the character.
      t.after(3, Respawn, { player: dead.number });
    }
  },
  handlers: [
    playerSave(Gear),
    timer(Respawn, (m, t, { player }) => {
      if (!t.player(player)) return; // they have left
      m.fighters.push(Fighter({ number: player, health: 1 })); // 3. The server fills in the save after this handler.
    }),
  ],
});
