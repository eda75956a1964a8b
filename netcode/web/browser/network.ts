// A network between browsers and servers that breaks as real ones do.

import net from 'node:net';

export class Network {
  /** For how long bytes are held up, each way, ms. */
  delayMs = 0;
  /** Whether a close waits for the bytes that are held up. Otherwise it drops them, as a reset does. */
  drains = false;
  /** The bytes that servers have sent. */
  bytesDown = 0;
  private down = false;
  private readonly pairs = new Set<{ ends: net.Socket[]; dead: boolean }>();
  private readonly listeners: net.Server[] = [];

  /** Listens at a port and passes on to another, or to the one that a function picks for each connection. */
  async link(port: number, to: number | (() => number)): Promise<void> {
    const server = net.createServer((a) => {
      if (this.down) return void a.destroy();
      const b = net.connect(typeof to === 'number' ? to : to(), '127.0.0.1');
      const pair = { ends: [a, b], dead: false };
      this.pairs.add(pair);
      for (const [x, y] of [[a, b], [b, a]] as const) {
        x.setNoDelay(true);
        x.on('data', (d) => {
          if (pair.dead) return;
          if (x === b) this.bytesDown += d.length;
          if (this.delayMs > 0) setTimeout(() => y.write(d), this.delayMs);
          else y.write(d);
        });
        x.on('error', () => {}); // close follows
        x.on('close', () => {
          if (!pair.dead && this.drains) setTimeout(() => y.destroy(), this.delayMs);
          else if (!pair.dead) y.destroy();
          this.pairs.delete(pair);
        });
      }
    });
    await new Promise<void>((done) => server.listen(port, '127.0.0.1', done));
    this.listeners.push(server);
  }

  /** Everything is cut, and nothing connects. */
  away(): void {
    this.down = true;
    for (const p of this.pairs) p.ends.forEach((s) => s.destroy());
  }

  back(): void {
    this.down = false;
    for (const p of this.pairs) if (p.dead) p.ends.forEach((s) => s.destroy());
  }

  /** The connections of now are dead without a word; new ones work: another network has taken over. */
  change(): void {
    for (const p of this.pairs) p.dead = true;
  }

  close(): void {
    this.away();
    for (const s of this.listeners) s.close();
    for (const p of this.pairs) p.ends.forEach((s) => s.destroy());
  }
}
