// The twin of the viewpoint in the shooter template. The manual quotes it.

import { list, rules, struct, uint32 } from 'overtime/game';

const Soldier = struct('Soldier', { number: uint32.show('player'), team: uint32.show('all') });

export default rules(struct('Match', { soldiers: list(Soldier).show('all') }), {
  def: { name: 'squad', version: 1 },
  join(m, _, { number, team }) {
    if (m.soldiers.length === 0) m.soldiers.push({ number, team }); // the others wait for the next round
  },
  viewpoint(m, p, granted) {
    if (p.spectator || m.soldiers.some((s) => s.number === p.number)) return granted;
    const teammate = m.soldiers.find((s) => s.team === p.team);
    return teammate ? { player: teammate.number } : granted;
  },
});
