// A game whose players buy gems for money, and swords for gems. The manual quotes it.

import { command, grant, int32, map, nothing, playerSave, receive, refuse, rules, struct, uint32 } from 'overtime/game';

export const Gems = grant('gems', int32);

const Wallet = struct('Wallet', { gems: int32.show('all'), swords: int32.show('all') }); // the save
const Smithy = struct('Smithy', { wallets: map(uint32, Wallet).show('own,player') });

export default rules(Smithy, {
  def: { name: 'smithy', version: 1, saves: true },
  join(m, _, p) {
    m.wallets.set(p.number, Wallet());
  },
  leave(m, _, player) {
    m.wallets.delete(player);
  },
  handlers: [
    playerSave(Wallet),
    receive(Gems, (m, _, player, amount) => {
      m.wallets.get(player)!.gems += amount;
    }),
  ],
  commands: {
    buy: command(nothing, (m, _, player) => {
      const wallet = m.wallets.get(player)!;
      if (wallet.gems < 30) return refuse('a sword costs 30 gems');
      wallet.gems -= 30;
      wallet.swords++;
    }),
  },
});
