// The twin of game/gametest/example_overflow_test.go. The manual quotes it.
import { arrival, command, nothing, outcome, refuse, rules, struct, transfer, uint8 } from 'overtime/game';

const Gate = struct('Gate', { turnedAway: uint8.show('all') });
const Meadow = struct('Meadow', { visits: uint8.show('all') });

const copies = 3;
const Travel = transfer('travel', struct('Trip', { copy: uint8 }));
const copyOf = (copy: number) => ({ game: 'meadow', name: `meadow-${copy}` });

export const meadow = rules(Meadow, {
  def: { name: 'meadow', version: 1, seats: 2 },
  named(name) {
    for (let copy = 1; copy <= copies; copy++) if (name === copyOf(copy).name) return;
    return refuse('there is no such zone');
  },
  door: (_, visitor) => (visitor.transfer ? undefined : refuse('come through the gate')),
  handlers: [arrival(Travel, (m) => void m.visits++)],
});

export const gate = rules(Gate, {
  def: { name: 'gate', version: 1 },
  commands: { travel: command(nothing, (_, t, player) => Travel.send(t, copyOf(1), { copy: 1 }, player)) },
  handlers: [
    outcome(Travel, (m, t, { copy }, result) => {
      if (result.ok) return;
      if (result.full && copy < copies) Travel.send(t, copyOf(copy + 1), { copy: copy + 1 }, ...result.players);
      else m.turnedAway++; // and tell them result.error
    }),
  ],
});
