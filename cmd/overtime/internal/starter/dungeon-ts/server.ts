import { node, refuse, server } from 'overtime/server';
import { Forget } from './town/chat.ts';
import { townName } from './town/town.ts';

export default server({
  // The town is the only way in. The action join leads back to a seat.
  onAuth({ action, game }) {
    if (action === 'signin' || action === 'join' || (action === 'enter' && game === 'town')) return;
    return refuse('enter the town first');
  },

  // Tells a player who else is online. It leaves out the ids of matches, which are not for other players.
  async handler(request) {
    const url = new URL(request.url);
    if (request.method !== 'GET' || url.pathname !== '/online') return;
    const who = await node.who(request);
    const { players, next } = await node.online({ after: url.searchParams.get('after') ?? undefined });
    const others = players.filter(({ id }) => id !== who.id);
    const shown = others.map(({ id, name, matches }) => ({ id, name, game: matches[0]!.game }));
    return Response.json({ players: shown, next });
  },

  // Removes a deleted player from the town's chat. After an exception, it runs again.
  async onDelete(ids) {
    const match = await node.lookup('town', townName);
    if (match) await node.invoke(match, Forget, ids);
  },
});
