// A game with a class and a union. Players find items, and use them.

import { command, int32, list, nothing, type Of, refuse, request, rules, struct, uint32, union } from 'overtime/game';

const Item = union('Item', { id: uint32.show('id') }, {
  sword: { damage: int32.show('all') },
  potion: { heals: int32.show('all'), poisoned: int32 }, // not shown: nobody knows before they drink
});
type Item = Of<typeof Item>;

class Player extends struct('Player', {
  number: uint32.show('player'),
  hp: int32.show('all'),
  bag: list(Item).show('own'),
}) {
  get alive(): boolean {
    return this.hp > 0;
  }

  use(item: Item, rivals: Player[]): void {
    if (item.kind === 'potion') this.hp += item.heals - item.poisoned;
    else if (item.kind === 'sword') for (const rival of rivals) rival.hp -= item.damage;
  }
}

class Match extends struct('Match', { players: list(Player).show('all') }) {
  player(number: number): Player {
    return this.players.find((p) => p.number === number)!;
  }
}

export default rules(Match, {
  def: { name: 'armory', version: 1 },
  join(m, _, { number }) {
    m.players.push(new Player({ number, hp: 10 }));
  },
  leave(m, _, number) {
    m.players = m.players.filter((p) => p.number !== number);
  },
  commands: {
    search: request(nothing, Item, (m, t, number) => {
      const id = t.newID();
      const item: Item = id % 2 === 1 ? { id, kind: 'sword', damage: 3 } : Item({ id, kind: 'potion', heals: 5 });
      m.player(number).bag.push(item);
      return item;
    }),
    use: command(uint32, (m, _, number, id) => {
      const me = m.player(number);
      const item = me.bag.find((i) => i.id === id);
      if (!item || !me.alive) return refuse('you cannot use that');
      me.bag = me.bag.filter((i) => i !== item);
      me.use(item, m.players.filter((p) => p !== me));
    }),
  },
});
