// A whole game with a save. The manual quotes it.

import { command, int32, list, nothing, playerSave, rules, struct, uint32 } from 'overtime/game';

const Sack = struct('Sack', { gold: int32.show('own') }); // the save
const Miner = struct('Miner', { number: uint32.show('player'), sack: Sack.show('own') });
const Mine = struct('Mine', { miners: list(Miner).show('all') });

export default rules(Mine, {
  def: { name: 'mine', version: 1, saves: true },
  handlers: [playerSave(Sack)],
  join(m, _, p) {
    m.miners.push(Miner({ number: p.number, sack: { gold: 10 } })); // what a new player starts with
  },
  leave(m, _, player) {
    m.miners = m.miners.filter((x) => x.number !== player);
  },
  commands: {
    dig: command(nothing, (m, _, player) => {
      m.miners.find((x) => x.number === player)!.sack.gold++;
    }),
  },
});
