// The promises of predicted messages. The module pairs the messages; these outlive it, as long as the seat stays.

import type { PredictedMessages } from './foresight.js';

export class Unconfirmed implements PredictedMessages {
  /** By the module's handle; it bounds them. One that the page has not taken has no settle. */
  readonly open = new Map<number, { readonly data: Uint8Array; settle?: (value: unknown) => void }>();
  /** Returns the handle of a message from the server, or 0. */
  pair: (data: Uint8Array) => number = () => 0;

  take(deliver: (data: Uint8Array, confirmed: Promise<unknown>) => void): void {
    for (const m of this.open.values()) if (!m.settle) deliver(m.data, new Promise((settle) => (m.settle = settle)));
  }

  confirm(data: Uint8Array, value: unknown): boolean {
    return this.open.size > 0 && this.settle(this.pair(data), value);
  }

  withdraw(): void {
    for (const handle of this.open.keys()) this.settle(handle, undefined);
  }

  /** Returns whether the page has the message. */
  settle(handle: number, value: unknown): boolean {
    const settle = this.open.get(handle)?.settle;
    this.open.delete(handle);
    settle?.(value);
    return settle !== undefined;
  }
}
