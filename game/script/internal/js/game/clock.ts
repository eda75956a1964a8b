// Calculates with dates, which are milliseconds since 1970, such as t.now.

/** In milliseconds. */
export const second = 1000;
/** In milliseconds. */
export const minute = 60 * second;
/** In milliseconds. */
export const hour = 60 * minute;
/** In milliseconds. */
export const day = 24 * hour;
/** In milliseconds. */
export const week = 7 * day;

/** Offsets within a {@link week}, for {@link nextTime}. Each is the start of that day in UTC. */
export const weekday = {
  thursday: 0, // 1 January 1970 was one
  friday: day,
  saturday: 2 * day,
  sunday: 3 * day,
  monday: 4 * day,
  tuesday: 5 * day,
  wednesday: 6 * day,
} as const;

/**
 * Returns the first date after another that is at an offset within a period, which must be positive:
 *
 *     nextTime(t.now, day)                              // midnight UTC
 *     nextTime(t.now, week, weekday.sunday + 18 * hour) // Sunday at 18:00 UTC
 */
export function nextTime(after: number, period: number, offset = 0): number {
  if (!(period > 0)) throw new RangeError(`the period of nextTime must be positive, not ${period}`);
  return after + period - ((((after - offset) % period) + period) % period);
}
