// The twin of game/example_rounds_test.go. The manual quotes it.

import { command, cutText, int32, list, map, nothing, type Of, rules, string, struct, timer, uint32 } from 'overtime/game';

const Dungeon = struct('Dungeon', {
  floor: uint32.show('all'),
  walls: int32.show('all'),

  gold: map(uint32, int32).show('all').keep(), // by player
  chat: list(string).show('all').keep(),
});
type Dungeon = Of<typeof Dungeon>;

const say = command(string, (m: Dungeon, _t, _player, text) => {
  m.chat = [...m.chat.slice(-19), cutText(text, 200)];
}, { duringPause: true });

const Explosion = struct('Explosion', { player: uint32 });

const bomb = command(nothing, (_: Dungeon, t, player) => {
  t.after(1.5, Explosion, { player });
});

const explode = timer(Explosion, (m: Dungeon, t, { player }) => {
  if (t.player(player)) m.gold.set(player, (m.gold.get(player) ?? 0) + 10); // they may have left
  if (--m.walls === 0) t.end();
});

export default rules(Dungeon, {
  def: { name: 'dungeon', version: 1 },
  start(m, { round }) {
    m.floor = round;
    m.walls = 1;
  },
  leave(m, _, player) {
    m.gold.delete(player);
  },
  commands: { bomb, say },
  handlers: [explode],
});
