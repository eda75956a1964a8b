// The game of ../movers as a Durable Object, in its cheapest form: one typed array, and no deltas, validation or
// reconnection. It stores its state every $EVERY ticks. The runtime holds a frame back until the write is synced.
import { DurableObject } from 'cloudflare:workers';

const hz = 30;
const seats = 16;
const speeds = 3 * seats; // where they begin in the state

export class Match extends DurableObject {
  /** @type {WebSocket[]} */
  sockets = [];
  /** @type {Int16Array} For each seat x, y and the angle, which players get, and then for each its speed. */
  state = this.ctx.storage.kv.get('state') ?? new Int16Array(5 * seats);
  every = Number(this.env.EVERY);
  tick = Math.floor(Math.random() * hz); // so that the matches do not all write in one tick

  fetch() {
    const [client, server] = Object.values(new WebSocketPair());
    const seat = this.sockets.push(server) - 1;
    server.binaryType = 'arraybuffer';
    server.accept();
    server.addEventListener('message', ({ data }) => {
      const [x, y] = new Int8Array(data);
      this.state[speeds + 2 * seat] = x;
      this.state[speeds + 2 * seat + 1] = y;
      this.state[3 * seat + 2] = x & 0xff;
    });
    if (seat === 0) this.schedule(Date.now());
    return new Response(null, { status: 101, webSocket: client });
  }

  /** @param {number} last When the last tick was due. */
  schedule(last) {
    const next = Math.max(last + 1000 / hz, Date.now() - 100);
    setTimeout(() => {
      this.step();
      this.schedule(next);
    }, next - Date.now());
  }

  step() {
    const { sockets, state } = this;
    for (let seat = 0; seat < sockets.length; seat++) {
      state[3 * seat] += state[speeds + 2 * seat];
      state[3 * seat + 1] += state[speeds + 2 * seat + 1];
    }
    if (++this.tick % this.every === 0) this.ctx.storage.kv.put('state', state);
    const frame = state.slice(0, 3 * sockets.length);
    for (const socket of sockets) socket.send(frame);
  }
}

export default { fetch: (request, env) => env.MATCH.getByName(new URL(request.url).pathname).fetch(request) };
