// A turn-based game whose matches sleep between moves. It is the twin of game/example_sleep_test.go.
import { command, int32, list, refuse, rules, struct, type Of, type Tick, timer, uint32 } from 'overtime/game';

const secondsPerDay = 24 * 60 * 60;

const Nim = struct('Nim', {
  players: list(uint32).show('all'),
  sticks: int32.show('all'),
  turn: uint32.show('all'), // the player who moves next, or 0
  timeout: uint32, // the id of this turn's timer
});
type Nim = Of<typeof Nim>;

const TimeUp = struct('TimeUp', { player: uint32 });
const Result = struct('Result', { winner: uint32 });

const opponent = (m: Nim, player: number) => m.players.find((p) => p !== player)!;

function beginTurn(m: Nim, t: Tick, player: number) {
  t.cancel(m.timeout);
  m.turn = player;
  m.timeout = t.after(3 * secondsPerDay, TimeUp, { player });
  t.emit('turn', { player: t.player(player)!.id }); // for a push notification
}

function win(m: Nim, t: Tick, winner: number) {
  m.turn = 0;
  t.finish({ winner });
}

export default rules(Nim, {
  def: { name: 'nim', version: 1, hz: 10, seats: 2, seatHold: 14 * secondsPerDay },
  result: Result,
  start(m) {
    m.sticks = 21;
  },
  join(m, t, { number }) {
    m.players.push(number);
    if (m.players.length === 2) beginTurn(m, t, number);
  },
  leave(m, t, player) {
    if (m.turn !== 0) win(m, t, opponent(m, player));
    m.players = m.players.filter((p) => p !== player);
  },
  commands: {
    take: command(int32, (m: Nim, t, player, count) => {
      if (player !== m.turn) return refuse('it is not your turn');
      if (count < 1 || count > Math.min(3, m.sticks)) return refuse('take one to three sticks');
      m.sticks -= count;
      if (m.sticks === 0) win(m, t, player);
      else beginTurn(m, t, opponent(m, player));
    }),
  },
  handlers: [timer(TimeUp, (m: Nim, t, { player }) => win(m, t, opponent(m, player)))],
});
