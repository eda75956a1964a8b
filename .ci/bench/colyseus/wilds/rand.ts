import type { Rand } from 'overtime/game';

const intN = (n: number): number => Math.floor(Math.random() * n);

/** The random numbers of the logic. Nothing has to repeat them here. */
export const rand: Rand = {
  intN,
  range: (low, high) => low + intN(high - low + 1),
  chance: (times, of) => intN(of) < times,
  float: Math.random,
};
