// The routes of game.ts, in a Hono app.
import { createHmac, timingSafeEqual } from 'node:crypto';
import { Hono } from 'hono';
import { node, refuse, server } from 'overtime/server';
import { forget, gold, guestbook, Hero, News } from './game.ts';

const app = new Hono();

app.post('/rooms', async (c) => {
  const match = await node.create({ game: 'inn', name: c.req.query('name') ?? 'town' });
  return c.json(await node.place(c.req.raw, match));
});

app.post('/shop/potion', async (c) => {
  const who = await node.who(c.req.raw);
  const after = await node.updateSave(Hero, who.id, 'hero', (hero) => {
    if (hero.gold < 30) return refuse('a potion costs 30 gold');
    hero.gold -= 30;
    hero.potions++;
  });
  return c.json(after);
});

app.get('/hero', async (c) => c.json(await node.readSave(Hero, (await node.who(c.req.raw)).id, 'hero')));

app.get('/guestbook', async (c) => {
  const town = await node.lookup('inn', 'town');
  return c.json(town ? await node.invoke(town, guestbook, {}) : []);
});

app.get('/online', async (c) => c.json(await node.online({ game: 'inn', after: c.req.query('after') })));

app.get('/players/:id', async (c) => {
  const { players: [player] } = await node.presence([c.req.param('id')]);
  return c.text(player ? `in ${player.matches[0]!.name}` : 'offline');
});

app.post('/bell', async (c) => {
  const who = await node.who(c.req.raw);
  await node.publish(News.of('all'), `${who.name} has rung the bell`);
  return c.body(null, 204);
});

app.post('/payments', async (c) => {
  const body = Buffer.from(await c.req.arrayBuffer());
  const secret = process.env.PAYMENT_SECRET;
  if (!secret) throw new Error('PAYMENT_SECRET is not set'); // anybody can sign with an empty one
  const expected = createHmac('sha256', secret).update(body).digest();
  const given = Buffer.from(c.req.header('X-Signature') ?? '', 'hex');
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) return c.text('wrong signature', 400);

  const payment = JSON.parse(body.toString()) as { id: string; player: string; gold: number };
  if (!payment.id) return c.text('the payment has no id', 400); // all would share one key
  await node.give(gold, payment.player, payment.gold, `payment-${payment.id}`);
  return c.body(null, 204);
});

export default server({
  handler: app.fetch,
  async onDelete(ids) {
    for (const id of ids) await node.deleteWorld('inn', id); // each player may have a world of their own
    const town = await node.lookup('inn', 'town');
    if (town) await node.invoke(town, forget, ids);
  },
});
