// What a page and the worker of its local matches tell each other. Each match has a MessageChannel of its own.

import type { LocalPlayer, LocalTrouble } from '../client/local.js';

/** The worker's message on its own port: a share of its files is there, or all are, or it has failed. */
export interface Loaded {
  readonly share?: number;
  readonly error?: string;
}

/** The page's message on that port. It comes with the channel of the match. */
export interface Open {
  /** JSON of the Go type local.Options. */
  readonly options: string;
  readonly services: readonly string[];
  readonly held: boolean;
}

/** What an opened match says of itself. */
export interface Opened {
  readonly matchId: string;
  readonly continued: boolean;
  readonly players: readonly Required<LocalPlayer>[];
  readonly map: Uint8Array | undefined;
}

/** Each request and socket has a number. Request 0 is the Open. */
export type ToWorker =
  | { readonly type: 'enter'; readonly n: number; readonly player: string }
  | { readonly type: 'close'; readonly n: number }
  | { readonly type: 'hold'; readonly on: boolean }
  | { readonly type: 'dial' | 'hang up'; readonly n: number }
  | { readonly type: 'send'; readonly n: number; readonly data: Uint8Array }
  | { readonly type: 'answer'; readonly n: number; readonly text: string; readonly failed: boolean };

export type ToPage =
  | { readonly type: 'reply'; readonly n: number; readonly value?: unknown; readonly error?: string | undefined }
  | { readonly type: 'received'; readonly n: number; readonly data: ArrayBuffer }
  | { readonly type: 'closed'; readonly n: number; readonly code: number; readonly reason: string }
  | { readonly type: 'call'; readonly n: number; readonly service: string; readonly request: string }
  | { readonly type: 'trouble'; readonly trouble: LocalTrouble };
