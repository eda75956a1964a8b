// A game with a collection. Players chop the trees of a large forest.

import { collection, command, int32, refuse, rules, struct, uint32 } from 'overtime/game';

const Tree = struct('Tree', {
  id: uint32.show('id'),
  x: int32.show('all'),
  y: int32.show('all'),
  wood: int32.show('all'),
});

const Forest = struct('Forest', { trees: collection(uint32, Tree).show('all') });

export default rules(Forest, {
  def: { name: 'forest', version: 1 },
  start(f, { rand }) {
    for (let id = 1; id <= 500; id++) f.trees.set(id, { id, x: rand.intN(9000), y: rand.intN(9000), wood: 3 });
  },
  commands: {
    chop: command(uint32, (f, _, _player, id) => {
      const found = f.trees.update(id, (tree) => {
        tree.wood--;
        if (tree.wood === 0) f.trees.delete(id);
      });
      if (!found) return refuse('there is no such tree');
    }),
  },
});
