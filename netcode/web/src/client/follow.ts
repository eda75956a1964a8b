// Following a page of the room list by polling.

import { guarded } from './emitter.js';
import { pause, ServerError } from './http.js';
import { retryPause } from './queue.js';
import { hint } from './reach.js';
import type { FollowOptions } from './rooms.js';

/**
 * The pause between an answer and the next request, ms. The list is up to 2 s old, so a change shows within 4 s. The
 * default rate limit of an address allows 450 followers.
 */
const FOLLOW_MS = 1500;

/** Loads a value again and again, and reports it when it differs. Returns a function that stops that. */
export function poll<T>(
  load: (signal: AbortSignal) => Promise<T>,
  onChange: (value: T) => void,
  { signal: outer, onError }: Pick<FollowOptions, 'signal' | 'onError'>,
): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  const stop = () => stopped.abort();
  const run = async () => {
    let shown: string | undefined;
    for (let failures = 0; ; ) {
      await visible(signal);
      if (signal.aborted) return;
      let ms = FOLLOW_MS;
      try {
        const value = await load(signal);
        const json = JSON.stringify(value);
        if (json !== shown && !signal.aborted) guarded(() => onChange(value));
        shown = json;
        failures = 0;
      } catch (err) {
        if (signal.aborted) return;
        const failure = err instanceof ServerError ? err : new ServerError(String(err), 0, '', 0);
        ms = Math.max(ms, retryPause(failure, ++failures, true));
        if (onError) {
          shown = undefined;
          guarded(() => onError(failure));
        } else if (!failure.retryMs) {
          hint(`cannot list the rooms: ${failure.message}`);
        }
      }
      await pause(ms, signal).catch(() => undefined);
    }
  };
  outer?.addEventListener('abort', stop);
  if (outer?.aborted) stop();
  void run().finally(() => outer?.removeEventListener('abort', stop));
  return stop;
}

/** Resolves once the tab is not hidden, or the signal is aborted. */
function visible(signal: AbortSignal): Promise<void> {
  const page = typeof document === 'object' ? document : undefined;
  return new Promise((resolve) => {
    const check = () => {
      if (page?.hidden && !signal.aborted) return;
      page?.removeEventListener('visibilitychange', check);
      signal.removeEventListener('abort', check);
      resolve();
    };
    page?.addEventListener('visibilitychange', check);
    signal.addEventListener('abort', check);
    check();
  });
}
