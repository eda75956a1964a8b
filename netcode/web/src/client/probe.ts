// Times requests to the regions, without the page's own delays. See netcode/conformance/README.md.

import { clamp } from './lead.js';
import type { Fetch } from './reach.js';
import { LONG_FRAME_MS, StallTimer } from './stalls.js';

/** Requests to each region that span no long frame; the first includes the handshakes. */
const PROBES = 3;
/** The time for all of them, ms. */
const PROBE_MS = 2000;
/** The latency of a region that does not answer, ms. */
export const UNREACHABLE_MS = 60_000;

export interface Probed {
  /** The shortest round trip. */
  readonly latencyMs: number;
  /** Long frames may have made it longer. */
  readonly inflated: boolean;
}

/** The part of a frame that counts towards PROBE_MS, so that a measurement can outlast the loading of a level. */
function charged(ms: number): number {
  const isThrottled = typeof document === 'object' && document.hidden;
  return isThrottled ? ms : Math.min(ms, clamp(ms / 4, 100, 500));
}

export async function probe(fetcher: Fetch, url: string): Promise<Probed> {
  const late = new AbortController();
  const stalls = new StallTimer(() => performance.now());
  const timing = new ResourceTiming(url);
  let spent = 0;
  stalls.start((passed) => {
    spent += charged(passed);
    if (spent >= PROBE_MS) late.abort();
    return !late.signal.aborted;
  });
  let [best, sent, counted, isSure] = [UNREACHABLE_MS, 0, 0, false];
  for (; counted < PROBES && !late.signal.aborted; sent++) {
    const began = performance.now();
    let took = Infinity;
    try {
      const r = await fetcher(url, { cache: 'no-store', signal: late.signal });
      if (r.ok) took = performance.now() - began;
      await r.text(); // so that the connection is kept
    } catch {
      // The other requests may still be answered.
    }
    const exact = took < Infinity ? timing.fastest() : Infinity;
    best = Math.min(best, took, exact);
    const now = performance.now();
    if (exact === Infinity && now - began > LONG_FRAME_MS && stalls.stalledSince(began, now)) continue;
    counted++;
    isSure ||= sent > 0 && took < Infinity;
  }
  stalls.stop();
  timing.stop();
  return { latencyMs: Math.round(best), inflated: counted < sent && !isSure };
}

/**
 * The round trips to an address as the browser's network thread has timed them. Another origin must allow that with
 * Timing-Allow-Origin. It takes an observer, because a game's assets may have filled the buffer of entries.
 */
class ResourceTiming {
  private shortest = Infinity;
  private readonly observer: PerformanceObserver | undefined;

  constructor(private readonly url: string) {
    if (typeof PerformanceNavigationTiming !== 'function') return; // Node times requests on the program's thread
    this.observer = new PerformanceObserver((list) => this.add(list.getEntries()));
    this.observer.observe({ entryTypes: ['resource'] });
  }

  /** In ms; Infinity if none is known. */
  fastest(): number {
    this.add(this.observer?.takeRecords() ?? []);
    return this.shortest;
  }

  stop(): void {
    this.observer?.disconnect();
  }

  private add(entries: PerformanceEntry[]): void {
    for (const e of entries as PerformanceResourceTiming[]) {
      const took = e.responseStart - e.requestStart;
      const isTimed = e.requestStart > 0 && took >= 0 && !e.workerStart;
      if (isTimed && e.name === this.url) this.shortest = Math.min(this.shortest, took);
    }
  }
}
