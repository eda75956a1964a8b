// Each phase of a game has a time limit.
import { struct, type Tick } from 'overtime/game';
import type { Match } from './state.ts';

/** The game's handler for this timer starts the next phase. */
export const TimeUp = struct('TimeUp', {});

/** Looks for players whose connection is lost, of which no handler tells. */
export const RollCall = struct('RollCall', {});
export const rollCallSeconds = 4;

export function startPhase(m: Match, t: Tick, phase: Match['phase'], seconds: number): void {
  for (const timer of m.timers) t.cancel(timer); // the last phase may have ended early
  m.phase = phase;
  m.deadline = t.n + seconds * t.hz;
  m.timers = [t.after(seconds, TimeUp, {}), t.after(rollCallSeconds, RollCall, {})];
}
