// Consecutive states as changes for the prediction module. Chunks that a state shares with the last one are not visited.

import type { Row } from './channel.js';
import { ModuleRequest, OP } from './exchange.js';
import { type RowTable, tableOf } from './table.js';
import type { TextTable } from './texts.js';
import type { View } from './view.js';

/** Feeds one module on one connection. The module must get every request. */
export class SightFeed {
  /** What the module has, by channel. */
  private sent = new Map<number, RowTable>();
  private texts: TextTable | undefined;

  next(v: View, texts: TextTable): ModuleRequest {
    const { sent } = this;
    const tables = new Map(Array.from(v.parts, (c) => [c.number, tableOf(c.rows)]));
    const whole = texts !== this.texts || tables.size !== sent.size || [...tables.keys()].some((c) => !sent.has(c));
    this.sent = tables;
    this.texts = texts;
    const ids = new Set<number>();
    if (!whole) for (const [c, table] of tables) sent.get(c)!.compare(table, (was, is) => ids.add((is ?? was)!.id));
    const changed = Uint32Array.from(ids).sort();
    const request = new ModuleRequest(OP.rows, +whole, changed.length).all(changed);
    const put = (channel: number, row: Row | undefined) =>
      row && request.put(channel, row.id, row.kind.number, 0).all(row.values).all(row.moved);
    const channels = [...tables].sort((a, b) => a[0] - b[0]); // so that the module need not sort
    for (const id of changed) for (const [channel, table] of channels) put(channel, table.get(id));
    if (whole) for (const [channel, table] of channels) for (const row of table.values()) put(channel, row);
    return request;
  }
}
