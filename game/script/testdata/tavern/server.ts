// The server of game.ts. Its backend is a shop and a forum.
import { setTimeout as sleep } from 'node:timers/promises';
import { node, refuse, serve, server } from 'overtime/server';
import { sales, shop } from './game.ts';

const backend = process.env.BACKEND_URL;

const sell = serve(shop, async (order, { key, signal }) => {
  const request = { method: 'POST', headers: { 'Idempotency-Key': key }, body: JSON.stringify(order), signal };
  for (;;) {
    const response = await fetch(`${backend}/charges`, request).catch(() => undefined);
    if (response?.status === 402) return refuse('not enough gems');
    if (response?.ok) return (await response.json()) as { gemsLeft: number };
    await sleep(1000, undefined, { signal }); // the charge may have succeeded, so ask until the shop answers
  }
});

export default server({
  services: [sell],
  async handler(request) {
    const url = new URL(request.url);
    if (request.method === 'POST' && url.pathname === '/rooms') {
      const match = url.searchParams.get('room') ?? (await node.create({ game: 'tavern' }));
      return Response.json(await node.place(request, match));
    }
    if (url.pathname === '/sales') {
      const sold = await node.invoke(url.searchParams.get('room') ?? '', sales, 'sword');
      return Response.json({ sold });
    }
  },
  durable: true,
  queues: { queues: { solo: { size: 1 } } },
  players: { queues: { solo: {} } },
  boards: { 'points-*': { public: true } },
  signIn: {
    async forum(token, signal) {
      const response = await fetch(`${backend}/me`, { headers: { Authorization: `Bearer ${token}` }, signal });
      if (response.status === 401) return refuse('unknown token');
      if (!response.ok) throw new Error(`the forum has status ${response.status}`);
      const { id, name } = (await response.json()) as { id: string; name: string };
      return { subject: id, name };
    },
  },
  onAuth(visit) {
    if (visit.action === 'room' && !visit.account) return refuse('sign in to create a room');
    if (visit.account) visit.player.claims = JSON.stringify({ member: true });
  },
  onResult(result, writes) {
    writes.default();
    for (const p of result.players) {
      if (!p.bot && !result.room) writes.add(`points-${result.ended.toISOString().slice(0, 7)}`, p.id, p.points);
    }
  },
  async onDelete(ids, signal) {
    const response = await fetch(`${backend}/forget`, { method: 'POST', body: JSON.stringify(ids), signal });
    if (!response.ok) throw new Error(`the shop has status ${response.status}`);
  },
});
