// The date and time of a match whose game has Def.Clock. The same as netcode/client/time.go.

import type { View } from './view.js';

/** By how much the time runs slower while it is ahead of the frames. */
const SLEW = 0.05;

/** A game.Clock: a tick, and its time in ms since 1970. */
export interface Anchor {
  readonly tick: number;
  readonly time: number;
}

/** Undefined for a game without a clock. */
export function anchorOf(match: ReturnType<View['one']>): Anchor | undefined {
  if (!match?.['clockHigh'] && !match?.['clockLow']) return undefined;
  return { tick: match['clockTick']!, time: match['clockHigh']! * 2 ** 32 + match['clockLow']! };
}

/** Tick.Now of a tick; 0 without a clock. */
export function timeAt(anchor: Anchor | undefined, tick: number, hz: number): number {
  return anchor ? anchor.time + Math.trunc(((tick - anchor.tick) * 1000) / hz) : 0;
}

/**
 * Continues the time of the state frames with a monotonic clock. A frame can be late but not early, so it follows one
 * that is ahead at once, and one that is behind only by running slower. So it trails the server by the way of a
 * frame, and a countdown does not end early.
 */
export class MatchTime {
  /** The match's time minus the local one: as it is shown, and as the last frame has it. */
  private offset = -Infinity;
  private target = -Infinity;
  private movedAt = 0;

  /** Notes what time it is by a frame that has just arrived. */
  arrived(time: number, now: number): void {
    this.at(now);
    this.target = time - now;
  }

  /** 0 before the first frame. */
  at(now: number): number {
    this.offset = Math.max(this.target, this.offset - SLEW * (now - this.movedAt));
    this.movedAt = now;
    return Math.max(0, Math.floor(now + this.offset));
  }
}
