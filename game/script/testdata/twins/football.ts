// A game in which players touch. The manual quotes it.
import { all, bool, float, input, list, type Of, rules, struct, uint32 } from 'overtime/game';

const Input = struct('Input', { x: float, y: float, kick: bool.input('press') });
const position = { x: float.show('linear'), y: float.show('linear') };
const Body = struct('Body', position);

const Player = struct('Player', {
  number: uint32.show('player'),
  ...position,
  input: Input.show('input'), // of this tick; other players' browsers assume that it stays the same
});

const Match = struct('Match', {
  ball: Body.show('predict=all,fade=30,snap=3'),
  players: list(Player).show('predict=all,fade=40,snap=3'),
});

const Kick = struct('Kick', { player: uint32 });

const control = input(Input, (m: Of<typeof Match>, _, number, keys) => {
  const p = m.players.find((other) => other.number === number);
  if (p) p.input = keys;
});

export default rules(Match, {
  def: { name: 'football', version: 1 },
  join(m, _, { number }) {
    m.players.push(Player({ number }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  input: control,
  step(m, t) {
    for (const p of m.players) {
      p.x += 6 * p.input.x * t.dt;
      p.y += 6 * p.input.y * t.dt;
      if (!p.input.kick || Math.abs(p.x - m.ball.x) + Math.abs(p.y - m.ball.y) > 1) continue;
      m.ball.x += 2 * p.input.x;
      m.ball.y += 2 * p.input.y;
      t.sendPredicted(all, p.number, Kick, { player: p.number }); // the page gets it without waiting for the server
    }
  },
  messages: [Kick],
});
