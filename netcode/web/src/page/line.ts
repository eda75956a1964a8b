// A longer way to the server, for whoever wants to feel what it does to the game.

import { dial, type MarkedSocket } from '../client/marked.js';
import type { SocketLike } from '../index.js';

/** What is added to the round trip, ms. */
export const line = { addedMs: 0 };

/** A WebSocket whose messages take longer, half of it each way, and stay in order. */
export class Line implements SocketLike {
  onopen: ((e: never) => void) | null = null;
  onmessage: ((e: never) => void) | null = null;
  onclose: ((e: never) => void) | null = null;
  onerror: ((e: never) => void) | null = null;
  private readonly ws: MarkedSocket;
  private readonly free = { up: 0, down: 0 }; // when the last message has arrived

  constructor(url: string, protocol: string) {
    this.ws = dial(url, protocol);
    this.ws.onopen = (e) => this.onopen?.(e);
    this.ws.onerror = (e) => this.onerror?.(e);
    this.ws.onmessage = (e) => this.later('down', () => this.onmessage?.(e));
    this.ws.onclose = (e) => this.later('down', () => this.onclose?.(e));
  }

  private later(way: 'up' | 'down', f: () => void): void {
    const now = performance.now();
    const at = Math.max(this.free[way], now + line.addedMs / 2);
    this.free[way] = at;
    if (at <= now) f();
    else setTimeout(f, at - now);
  }

  get binaryType(): string {
    return this.ws.binaryType;
  }

  set binaryType(t: string) {
    this.ws.binaryType = t;
  }

  get bufferedAmount(): number {
    return this.ws.bufferedAmount;
  }

  get extensions(): string {
    return this.ws.extensions;
  }

  send(data: Uint8Array<ArrayBuffer>): void {
    this.later('up', () => this.ws.send(data));
  }

  close(code?: number, reason?: string): void {
    this.later('up', () => this.ws.close(code, reason));
  }
}
