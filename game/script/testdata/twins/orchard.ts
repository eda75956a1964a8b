// A game with a save, and later versions of another. The manual quotes them.

import { int32, list, playerSave, rules, string, struct, uint32 } from 'overtime/game';

const Basket = struct('Basket', { apples: int32.show('own') });
const Trader = struct('Trader', { number: uint32.show('player'), basket: Basket.show('own') });

const Market = struct('Market', { traders: list(Trader).show('all'), stock: list(string).show('all') });

const stock = () => ['sword', 'shield'];

export const market = rules(Market, {
  def: { name: 'market', version: 1, saves: true },
  handlers: [playerSave(Basket)],

  join(m, _, p) {
    m.traders.push({ number: p.number, basket: { apples: 3 } });
  },
  leave(m, _, player) {
    m.traders = m.traders.filter((x) => x.number !== player);
  },
});

export const third = rules(Market, {
  def: { name: 'mygame', version: 3, loads: [1, 2] },

  loaded(m) {
    m.stock = stock();
  },
});

export const fourth = rules(Market, {
  def: { name: 'mygame', version: 4, loads: [3], minClient: 3 },
});
