// Row ids as the page sees them. A row that client-side prediction created keeps its predicted id after the server has
// confirmed it, so that a sprite, a trail or a sound that the page keeps by id continues.

import { ascending, byId, copyOf, type Entity, idOf, replaced, withId } from './entity.js';

export class Ids {
  /** By the server's id. */
  private readonly confirmed = new Map<number, { kind: string; predicted: number }>();
  /** The server's ids by the predicted ones. */
  private readonly servers = new Map<number, number>();
  /** The copies with the page's id of rows that have the server's. */
  private readonly renamedRows = new WeakMap<Entity, Entity>();
  /** Results of rename since the last change. */
  private renamedLists = new WeakMap<readonly Entity[], readonly Entity[]>();

  /** Whether every row has the server's id. */
  get empty(): boolean {
    return this.confirmed.size === 0;
  }

  /** Notes that the server's row is the one that the page knows by a predicted id. */
  confirm(kind: string, server: number, predicted: number): void {
    this.forget(server);
    this.confirmed.set(server, { kind, predicted });
    this.servers.set(predicted, server);
  }

  /** The page's id for a row of the server. */
  toPage(kind: string, server: number): number {
    const c = this.confirmed.get(server);
    return c?.kind === kind ? c.predicted : server;
  }

  /** The server's id for a row of the page; the same id if the server has not confirmed the row. */
  toServer(id: number): number {
    return this.servers.get(id) ?? id;
  }

  /** A list of a kind's rows with the page's ids instead of the server's. Both lists ascend by id. */
  rename(kind: string, rows: readonly Entity[]): readonly Entity[] {
    let renamed = this.empty ? rows : this.renamedLists.get(rows);
    if (renamed) return renamed;
    const ids: number[] = [];
    const added: Entity[] = [];
    for (const [server, c] of this.confirmed) {
      if (c.kind !== kind) continue;
      ids.push(server);
      for (const row of withId(rows, server)) {
        let copy = this.renamedRows.get(row);
        if (!copy || idOf(copy) !== c.predicted) this.renamedRows.set(row, (copy = copyOf(row, c.predicted)));
        added.push(copy);
      }
    }
    this.renamedLists.set(rows, (renamed = replaced(rows, ids.sort(ascending), added.sort(byId))));
    return renamed;
  }

  /** Forgets the rows that no longer exist. */
  prune(exists: (kind: string, server: number) => boolean): void {
    for (const [server, c] of this.confirmed) if (!exists(c.kind, server)) this.forget(server);
  }

  private forget(server: number): void {
    this.servers.delete(this.confirmed.get(server)?.predicted ?? -1);
    this.confirmed.delete(server);
    this.renamedLists = new WeakMap();
  }
}
