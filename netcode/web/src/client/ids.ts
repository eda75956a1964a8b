// Row ids as the page sees them. A row that client-side prediction created keeps its predicted id after the server has
// confirmed it, so that a sprite, a trail or a sound that the page keeps by id continues.

export class Ids {
  /** By the server's id. */
  private readonly confirmed = new Map<number, { kind: string; predicted: number }>();

  /** Whether every row has the server's id. */
  get empty(): boolean {
    return this.confirmed.size === 0;
  }

  /** Notes that the server's row is the one that the page knows by a predicted id. */
  confirm(kind: string, server: number, predicted: number): void {
    this.confirmed.set(server, { kind, predicted });
  }

  /** The page's id for a row of the server. */
  toPage(kind: string, server: number): number {
    const c = this.confirmed.get(server);
    return c?.kind === kind ? c.predicted : server;
  }

  /** The server's id for a row of the page; the same id if the server has not confirmed the row. */
  toServer(id: number): number {
    for (const [server, c] of this.confirmed) if (c.predicted === id) return server;
    return id;
  }

  /** Forgets the rows that no longer exist. */
  prune(exists: (kind: string, server: number) => boolean): void {
    for (const [server, c] of this.confirmed) if (!exists(c.kind, server)) this.confirmed.delete(server);
  }
}
