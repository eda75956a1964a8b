// A table of cards with spectators and bots. The manual quotes it.
import { command, list, map, nothing, refuse, rules, string, struct, uint32, uint8 } from 'overtime/game';

const Hand = struct('Hand', { number: uint32.show('player'), cards: list(uint8).show('own') });

const Poker = struct('Poker', {
  hands: list(Hand).show('all'),
  deck: list(uint8),
  follows: map(uint32, uint32), // whom each spectator has chosen
  bots: uint32.show('all').keep(),
  bonus: string.show('all'),
});

export default rules(Poker, {
  def: { name: 'poker', version: 1, seats: 6, overview: true },
  reveal: [Hand],
  viewpoint(m, p, granted) {
    const player = m.follows.get(p.number);
    return player && granted.overview ? { player } : granted; // only those who may see everything
  },
  named(name) {
    if (!name.startsWith('discord:')) return refuse('there is no such match');
  },
  join(m, t, { number, spectator }) {
    if (spectator) return;
    if (m.deck.length < 2) {
      m.deck = Array.from({ length: 52 }, (_, card) => card);
      t.shuffle(m.deck);
    }
    m.hands.push({ number, cards: m.deck.splice(0, 2) });
  },
  leave(m, _, number) {
    m.hands = m.hands.filter((hand) => hand.number !== number);
    m.follows.delete(number);
  },
  commands: {
    follow: command(uint32, (m, _, caster, player) => void m.follows.set(caster, player), { allowSpectators: true }),
    knock: command(nothing, (_, t, player) => {
      t.emit('turn', { player: t.player(player)!.id });
    }),
    addBot: command(nothing, (m) => void (m.bots = Math.min(m.bots + 1, 5))),
    removeBot: command(nothing, (m) => void (m.bots = Math.max(m.bots - 1, 0))),
  },
  bots: (m) => m.bots,
  bot(view, b) {
    const mine = view.hands.find((hand) => hand.number === b.player);
    if (mine && b.rand.chance(1, b.hz)) b.send('knock');
  },
  step(m, t) {
    for (const e of t.events) {
      if (e.kind === 'admin') m.bonus = (JSON.parse(e.data) as { bonus?: string }).bonus ?? '';
    }
  },
});
