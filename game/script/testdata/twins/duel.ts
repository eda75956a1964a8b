// A game with scores, and with a save whose format has changed. The manual quotes it.
import { command, int32, list, nothing, playerSave, rules, struct, uint32 } from 'overtime/game';

const Purse = struct('Purse', {
  copper: int32.show('all'),
  silver: int32, // until version 1
});

const save = playerSave(Purse, (purse) => {
  purse.copper += 100 * purse.silver;
  purse.silver = 0;
});

const Fencer = struct('Fencer', { number: uint32.show('player'), hits: int32.show('all'), purse: Purse.show('own') });

const Duel = struct('Duel', { fencers: list(Fencer).show('all') });

export default rules(Duel, {
  def: { name: 'duel', version: 1, saves: true },
  join(m, _, { number }) {
    m.fencers.push(Fencer({ number }));
  },
  leave(m, _, number) {
    m.fencers = m.fencers.filter((f) => f.number !== number);
  },
  commands: { lunge: command(nothing, (m, _, number) => void m.fencers.find((f) => f.number === number)!.hits++) },
  handlers: [save],
  scores: (m) => m.fencers.map((f) => ({ player: f.number, points: f.hits })),
});
