// The twin of game/gametest/example_options_test.go. The manual quotes it.
import {
  command, list, nothing, oneOf, options, refuse, room, rules, settings, string, struct, uint32,
} from 'overtime/game';

const Color = oneOf('red', 'green', 'blue');
const Choice = struct('Choice', { color: Color, password: string });

const Settings = struct('Settings', {
  mode: oneOf('duel', 'teams').show('all'),
  password: string, // not shown, so it stays on the server
});

const Member = struct('Member', { number: uint32.show('player'), color: Color.show('all') });
const Club = struct('Club', {
  members: list(Member).show('all'),
  settings: Settings.show('all'),
  phase: oneOf('lobby', 'playing').show('all'),
});

export const club = rules(Club, {
  def: { name: 'club', version: 1, seats: 2, quickplaySettings: true },
  settings: settings(Settings, { mode: 'duel' }, (m, chosen) => void (m.settings = chosen)),
  room: room(Settings, (wish) => wish),

  options: options(Choice, { color: 'green' }),
  join(m, _, player, { color }) {
    m.members.push(Member({ number: player.number, color }));
  },
  door(m, _, { password }) {
    if (m.settings.password && password !== m.settings.password) return refuse('wrong password');
  },
  listing: (m) => ({ phase: m.phase, locked: m.settings.password !== '' }),

  leave(m, _, player) {
    m.members = m.members.filter((member) => member.number !== player);
  },
  commands: { begin: command(nothing, (m) => void (m.phase = 'playing')) },
});
