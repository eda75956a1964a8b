// The twin of the market in cluster/example_grants_test.go. The manual quotes it.

import {
  command, grant, int32, map, type Of, playerSave, receive, refuse, rules, string, struct, uint32,
} from 'overtime/game';

const Basket = struct('Basket', { apples: int32.show('all') });
const Market = struct('Market', { baskets: map(uint32, Basket).show('own,player') });
type Market = Of<typeof Market>;

const Gift = struct('Gift', { from: string, to: string });

export const Apple = grant('apple', Gift);

// The apple leaves the basket in the tick in which it is sent.
const give = command(string, (m: Market, t, player, to) => {
  const basket = m.baskets.get(player)!;
  if (basket.apples === 0) return refuse('you have no apple');
  basket.apples--;
  const from = t.player(player)!.id;
  Apple.sendFrom(t, from, to, { from, to });
});

// Runs in whichever match the player is, or enters next.
const received = receive(Apple, (m: Market, _, player) => {
  const basket = m.baskets.get(player)!;
  if (basket.apples >= 100) return refuse('the basket is full'); // the apple waits
  basket.apples++;
});

export const market = rules(Market, {
  def: { name: 'market', version: 1, worlds: true, saves: true },
  named() {},
  join(m, _, p) {
    m.baskets.set(p.number, Basket({ apples: 3 }));
  },
  leave(m, _, player) {
    m.baskets.delete(player);
  },
  commands: { give },
  handlers: [playerSave(Basket), received],
});
