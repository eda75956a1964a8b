// A game like game/structs/internal/tag. The manual quotes it.

import { float, input, int32, list, rules, struct, uint32 } from 'overtime/game';

const speed = 24;
const reach = 128;
const safeTicks = 30;

const Player = struct('Player', { number: uint32.show('player'), x: int32.show('linear'), y: int32.show('linear') });
const Match = struct('Match', { it: uint32.show('all'), safe: uint32, players: list(Player).show('predict,past') });

export const tag = rules(Match, {
  def: { name: 'tag', version: 1 },
  join(m, t, p) {
    m.players.push({ number: p.number, x: t.rand.intN(4096), y: t.rand.intN(4096) });
  },
  leave(m, _, player) {
    m.players = m.players.filter((p) => p.number !== player);
  },
  input: input(struct('Stick', { x: float, y: float }), (m, _, player, stick) => {
    const p = m.players.find(({ number }) => number === player);
    if (!p) return;
    p.x += Math.round(stick.x * speed);
    p.y += Math.round(stick.y * speed);
  }),
  step(m, t) {
    const it = m.players.find((p) => p.number === m.it);
    if (!it) m.it = m.players[0]?.number ?? 0;
    if (!it || t.n <= m.safe) return;
    const seen = t.saw(m.it, Player, m.players);
    const caught = seen.find((p) => p.number !== m.it && Math.hypot(p.x - it.x, p.y - it.y) < reach);
    if (!caught) return;
    m.it = caught.number;
    m.safe = t.n + safeTicks;
  },
});
