// The twins of game/gametest/example_worlds_test.go, and of the door in example_clock_test.go. The manual quotes them.

import {
  arrival, command, handle, int32, method, nothing, type Of, outcome, refuse, rules, string, struct, time, timer,
  transfer,
} from 'overtime/game';

const Town = struct('Town', { torches: int32.show('all') });
const Cave = struct('Cave', { torches: int32.show('all') });

const Supplies = struct('Supplies', { torches: int32 });
const Descend = transfer('descend', Supplies);

const descend = command(nothing, (m: Of<typeof Town>, t, player) => {
  if (m.torches === 0) return refuse('the town has no torches left');
  m.torches--; // in the same tick, so that the torch is in one place only
  Descend.send(t, { game: 'cave' }, { torches: 1 }, player);
});

// Runs in the town, exactly once for each transfer.
const descended = outcome(Descend, (m: Of<typeof Town>, _, supplies, result) => {
  if (!result.ok && result.kind === 'refused') m.torches += supplies.torches;
});

// Runs in the cave, after join for the party.
const arrived = arrival(Descend, (m: Of<typeof Cave>, _, supplies) => {
  m.torches += supplies.torches;
});

export const town = rules(Town, {
  def: { name: 'town', version: 1, worlds: true },
  named: (name) => (name === 'harbor' ? {} : refuse('there is no such town')),
  start(m, { name }) {
    m.torches = { harbor: 2 }[name]!;
  },
  commands: { descend },
  handlers: [descended],
});

export const cave = rules(Cave, { def: { name: 'cave', version: 1 }, handlers: [arrived] });

const Garden = struct('Garden', { owner: string, ripe: int32.show('all') });
const Ripen = struct('Ripen', {});

/** Plants a crop that is ripe at a date, and returns how many are ripe now. */
export const Plant = method('plant', time, int32);

export const garden = rules(Garden, {
  def: { name: 'garden', version: 1, worlds: true, clock: true, seats: 2 },
  named() {},
  start(m, { name }) {
    m.owner = name;
  },
  door(m, visitor) {
    if (visitor.id !== m.owner && visitor.free <= 1) return refuse('this garden is full');
  },
  handlers: [
    handle(Plant, (m, t, date) => {
      if (date < t.now) return refuse('that is in the past');
      t.at(date, Ripen, {});
      return m.ripe;
    }),
    timer(Ripen, (m) => {
      m.ripe++;
    }),
  ],
});
