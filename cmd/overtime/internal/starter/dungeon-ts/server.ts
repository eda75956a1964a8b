import { node, refuse, server } from 'overtime/server';
import { Forget } from './town/chat.ts';
import { townName } from './town/town.ts';

export default server({
  // The town is the only way in. The action join leads back to a seat.
  onAuth: ({ action }) => (['signin', 'enter', 'join'].includes(action) ? undefined : refuse('enter the town first')),

  // Removes a deleted player from the town's chat. After an exception, it runs again.
  async onDelete(ids) {
    const match = await node.lookup('town', townName);
    if (match) await node.invoke(match, Forget, ids);
  },
});
