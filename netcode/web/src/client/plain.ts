// Whether connections are made without the browser's compression. Safari is said to break on compressed messages with plain ones between them, so
// it starts without; any browser that loses connections in a row right after the welcome goes on without, and remembers that. What they are sent is
// inflated here instead (marked.ts).

import { browser, Kept } from './keep.js';
import type { SocketLike } from './socket.js';

const KEY = 'overtime.plain';
/** Connections that break within so many ms of the welcome, so many times in a row, may be broken by compression. */
const SOON_MS = 3000;
const TIMES = 2;
/** For how long that is remembered, ms: a bad network may have done the same. */
const KEEP_MS = 7 * 24 * 3600 * 1000;

/** Safari, and every browser on iOS, which all share its engine. */
export function isSafari(agent: string): boolean {
  return /AppleWebKit\//.test(agent) && !/(Chrome|Chromium)\//.test(agent);
}

export class Plain {
  /** Ends when dial has what inflates here, or cannot have it; undefined: the browser does. */
  readonly loading: Promise<unknown> | undefined;
  private readonly kept = new Kept<{ readonly host: string; readonly until: number }>(browser, KEY);
  private on: boolean;
  private failures = 0;
  private tried = false; // it was turned on since connections broke

  constructor(private readonly host: string) {
    const kept = this.kept.get();
    this.on = isSafari(String(globalThis.navigator?.userAgent)) || (kept?.host === host && kept.until > Date.now());
    if (this.on) this.loading = import('./marked.js').then((m) => (this.dial = m.dial), () => true);
  }

  /** The address to dial. */
  address(url: string): string {
    return this.on ? `${url}${url.includes('?') ? '&' : '?'}deflate=0` : url;
  }

  /** Makes the browser's socket. */
  dial = (url: string, protocol: string): SocketLike => new WebSocket(url, protocol) as unknown as SocketLike;

  /** A compressed connection broke so long after its welcome. */
  failed(afterMs: number): void {
    this.failures = afterMs < SOON_MS ? this.failures + 1 : 0;
    if (!this.on && this.failures >= TIMES) this.on = this.tried = true;
  }

  /** State arrives. */
  works(): void {
    if (this.tried) this.kept.set({ host: this.host, until: Date.now() + KEEP_MS });
    this.tried = false;
  }
}
