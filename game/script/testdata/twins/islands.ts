// The twin of game/gametest/example_travel_test.go. The manual quotes it.

import {
  arrival, command, int32, map, nothing, outcome, own, playerSave, refuse, rules, string, struct, transfer, uint32,
} from 'overtime/game';

// A player's save, so it travels with them.
const Purse = struct('Purse', { gold: int32.show('all') });

const Island = struct('Island', {
  name: string.show('all'),
  visits: int32.show('all'),
  purses: map(uint32, Purse).show('own,player'),
});

const Stranded = struct('Stranded', { reason: string });

const Voyage = transfer('voyage', nothing);

export const islands = rules(Island, {
  def: { name: 'island', version: 1, worlds: true, saves: true },
  // Says which worlds can exist. It may also return their settings.
  named(name) {
    if (name !== 'north' && name !== 'south') return refuse('there is no such island');
  },
  start(m, { name }) {
    m.name = name;
  },
  join(m, _, p) {
    m.purses.set(p.number, Purse({ gold: 10 }));
  },
  leave(m, _, player) {
    m.purses.delete(player);
  },
  commands: {
    // Runs on the island that the player wants to leave.
    sail: command(string, (_, t, player, to) => {
      if (to === '') return refuse('name an island'); // which would mean a new match without a name
      Voyage.send(t, { name: to }, {}, player);
    }),
  },
  handlers: [
    playerSave(Purse),
    // Runs there too, when the other island has accepted or refused.
    outcome(Voyage, (_, t, _data, result) => {
      if (!result.ok) t.send(own(result.players[0]!), Stranded, { reason: result.error });
    }),
    // Runs on the other island, after join.
    arrival(Voyage, (m) => {
      m.visits++;
    }),
  ],
  messages: [Stranded],
});
