// The payment webhook of game.ts.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { node, server } from 'overtime/server';
import { Gems } from './game.ts';

export default server({
  async handler(request) {
    if (request.method !== 'POST' || new URL(request.url).pathname !== '/payments') return;
    const body = Buffer.from(await request.arrayBuffer());
    const secret = process.env.PAYMENT_SECRET;
    if (!secret) throw new Error('PAYMENT_SECRET is not set'); // anybody can sign with an empty one
    const expected = createHmac('sha256', secret).update(body).digest();
    const given = Buffer.from(request.headers.get('X-Signature') ?? '', 'hex');
    if (given.length !== expected.length || !timingSafeEqual(given, expected)) {
      return new Response('wrong signature', { status: 400 });
    }
    const payment = JSON.parse(body.toString()) as { id: string; player: string; gems: number };
    if (!payment.id) return new Response('the payment has no id', { status: 400 }); // all would share one key
    await node.give(Gems, payment.player, payment.gems, `payment-${payment.id}`);
    return new Response(null, { status: 204 });
  },
});
