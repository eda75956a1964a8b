// The example of docs/players/rooms.md.
import { oneOf, refuse, room, rules, settings, struct, uint8 } from 'overtime/game';

const Settings = struct('Settings', { map: oneOf('dust', 'mill').show('all'), goal: uint8.show('all') });
const Match = struct('Match', { settings: Settings.show('all') });

export default rules(Match, {
  def: { name: 'duel', version: 1 },
  settings: settings(Settings, { map: 'dust', goal: 10 }, (m, chosen) => void (m.settings = chosen)),
  // The request must fit its type. A field that the host leaves out is undefined, and keeps its default.
  room: room(Settings, (wish) => (wish.goal === 0 ? refuse('the goal must be positive') : wish)),
});
