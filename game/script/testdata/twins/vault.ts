// The twin of vault_test.go: a game with secrets, teams, timers, rounds, saves, a service and bots.
import {
  all, answer, array, awaiting, bool, command, cosFloat, float, input, int32, int64, int8, list, map, nothing, type Of,
  oneOf, optional, own, playerSave, refuse, request, rules, sees, service, settings, sinFloat, string, struct, team,
  type Tick, timer, uint32, uint8,
} from 'overtime/game';

const Purse = struct('Purse', { gold: int64.show('own'), visits: int32, badges: list(string) });
const Thief = struct('Thief', {
  number: uint32.show('player'),
  x: float.show('linear,scale=10'),
  y: float.show('linear,scale=10'),
  name: string.show('all'),
  role: oneOf('crew', 'mole').show('own'),
  hand: list(uint8).show('own'),
  purse: Purse.show('all'),
});
const Trap = struct('Trap', { id: uint32.show('id'), x: int32.show('all'), fuse: uint32 });
const Guard = struct('Guard', { x: int32.show('all'), awake: bool.show('all') });
const Match = struct('Match', {
  goal: int32.show('all'),
  wins: map(uint32, int32).show('all').keep(),
  thieves: list(Thief).show('all'),
  traps: list(Trap).show('all'),
  guards: map(string, Guard).show('all'),
  dials: array(int8, 3).show('all'),
  alarm: optional(struct('Alarm', { since: uint32.show('all') })).show('all'),
  deck: list(uint8),
  drops: int32.show('all'),
});
type Match = Of<typeof Match>;

const Spring = struct('Spring', { trap: uint32 });
const Sprung = struct('Sprung', { trap: uint32, text: string });
const Offer = struct('Offer', { player: uint32, card: uint8 });
export const fence = service('fence', Offer, struct('Price', { gold: int32 }));

const thiefOf = (m: Match, number: number) => m.thieves.find((p) => p.number === number);

function draw(m: Match, t: Tick): number {
  if (m.deck.length === 0) m.deck = t.shuffle(Array.from({ length: 12 }, (_, i) => i + 1));
  return m.deck.pop()!;
}

const Input = struct('Input', { turn: float.input('angle'), go: bool, trap: bool });

export default rules(Match, {
  def: { name: 'vault', version: 1, seats: 4, saves: true, lineup: true, pause: 1 },
  settings: settings(struct('Settings', { goal: int32.show('all') }), { goal: 40 }, (m, { goal }) => {
    if (goal < 1) return refuse('the goal must be positive');
    m.goal = goal;
  }),
  result: struct('Result', { winner: uint32 }),
  messages: [Sprung],
  start(m, setup) {
    m.guards.set('süd', Guard({ x: setup.rand.intN(100) }));
    m.guards.set('nord', Guard({ x: 50, awake: true }));
  },
  door: (_, visitor) => (visitor.name === 'Police' ? refuse(`no police, even with ${visitor.free} free`) : undefined),
  join(m, t, p) {
    t.setTeam(p.number, 1 + (p.number % 2));
    const role = t.rand.chance(1, 3) ? 'mole' : 'crew';
    const name = `${p.name} of ${t.player(p.number)?.team}`;
    m.thieves.push(Thief({ number: p.number, x: t.rand.range(0, 99), name, role, purse: Purse({ gold: 5 }) }));
  },
  joined(m, _, p) {
    thiefOf(m, p.number)!.purse.visits++;
  },
  leave(m, t, number) {
    m.thieves = m.thieves.filter((p) => p.number !== number);
    m.dials[2] = t.lineup().length;
  },
  input: input(Input, (m, t, number, { turn, go, trap }) => {
    const p = thiefOf(m, number);
    if (!p) return;
    if (go) p.x += cosFloat(turn * 40);
    if (go) p.y += sinFloat(turn * 40);
    if (trap && m.traps.length < 5) {
      const id = t.newID();
      m.traps.push({ id, x: Math.trunc(p.x), fuse: t.after(0.2, Spring, { trap: id }) });
    }
  }),
  commands: {
    draw: request(nothing, uint8, (m, t, number) => {
      const { hand } = thiefOf(m, number) ?? Thief();
      if (hand.length >= 4) return refuse('your hand is full');
      hand.push(draw(m, t));
      return hand.at(-1)!;
    }),
    defuse: command(nothing, (m, t) => {
      const trap = m.traps.shift();
      if (!trap) return refuse('there is no trap');
      m.dials[0] = t.cancel(trap.fuse) ? 1 : -1;
    }),
    sell: awaiting(nothing, fence, (m, _, number) => {
      const card = thiefOf(m, number)?.hand.shift();
      return card === undefined ? refuse('you have no card') : { player: number, card };
    }),
    taunt: command(string, (_, t, number, text) => t.send(team(1 + (number % 2)), Sprung, { trap: 0, text }), {
      duringPause: true,
    }),
  },
  handlers: [
    playerSave(Purse),
    sees(Trap, (m, number, trap) => Math.abs((thiefOf(m, number)?.x ?? 0) - trap.x) < 30),
    sees(Guard, (m, number, guard) => guard.awake || thiefOf(m, number)?.role === 'mole'),
    timer(Spring, (m, t, { trap }) => {
      m.traps = m.traps.filter((x) => x.id !== trap);
      m.alarm = m.alarm ? null : { since: t.n };
      t.send(all, Sprung, { trap, text: 'päng 💥' });
    }),
    answer(fence, (m, t, { player }, outcome) => {
      const p = thiefOf(m, player);
      if (!p || !outcome.ok) return;
      p.purse.gold += outcome.reply.gold;
      if (p.purse.badges.length === 0) p.purse.badges.push('first sale');
      t.send(own(player), Sprung, { trap: 0, text: 'sold' });
    }),
  ],
  step(m, t) {
    m.drops += t.events.filter((e) => e.kind === 'drop').length;
    for (const guard of m.guards.values()) guard.x = (guard.x + 1) % 100;
    const winner = m.thieves.find((p) => p.purse.gold >= m.goal);
    if (winner) {
      winner.purse.gold = 0;
      m.wins.set(winner.number, (m.wins.get(winner.number) ?? 0) + 1);
      t.emit('heist', { by: winner.name });
      t.end({ winner: winner.number });
    }
  },
  scores: (m) => m.thieves.map((p) => ({ player: p.number, points: p.purse.gold })),
  bots: (m) => 3 - m.thieves.length,
  bot(view, b) {
    const calls = ((b.memory as number | undefined) ?? 0) + 1;
    b.memory = calls;
    b.input({ go: true, turn: b.rand.intN(7) - 3, trap: view.traps.length === 0 });
    if (calls % 9 === 0) b.send('draw');
  },
});
