// What becomes of a number that does not fit its type.

export const enum Numbers {
  /** It is an error. */
  Exact,
  /** An integer drops its fraction. */
  Truncated,
  /** Besides, a number beyond its type becomes the nearest limit, and NaN becomes 0. */
  Clamped,
}

/** The rule of the running handler. */
export interface Conversion {
  numbers: Numbers;
  /** Is told of each number that is clamped. */
  report?(problem: string): void;
}

const safe = [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER] as const;

/** The lowest and the highest value of each kind of integer. */
export const ranges: Record<string, readonly [low: number, high: number] | undefined> = {
  int8: [-128, 127],
  int16: [-32_768, 32_767],
  int32: [-(2 ** 31), 2 ** 31 - 1],
  uint8: [0, 255],
  uint16: [0, 65_535],
  uint32: [0, 2 ** 32 - 1],
  int64: safe,
  time: safe,
};

/** Returns what stands for a value that does not fit a kind of number, or nothing. `name` is what a report calls it. */
export function convert(rule: Conversion, value: unknown, kind: string, name: string): number | undefined {
  if (typeof value !== 'number' || rule.numbers === Numbers.Exact) return undefined;
  const [low, high] = ranges[kind] ?? [0, 0]; // only NaN does not fit a float
  const whole = Math.trunc(value);
  if (whole >= low && whole <= high) return whole;
  if (rule.numbers !== Numbers.Clamped) return undefined;
  const nearest = Number.isNaN(value) ? 0 : Math.min(Math.max(whole, low), high);
  rule.report?.(`${name} is ${value} in step, which does not fit its type ${kind}, and becomes ${nearest}`);
  return nearest;
}

/** Runs what writes a save, a grant or a transfer. A purse that is clamped at 0 would create gold. */
export function unclamped(rule: Conversion, write: () => void): void {
  const { numbers } = rule;
  if (numbers === Numbers.Clamped) rule.numbers = Numbers.Truncated;
  try {
    write();
  } finally {
    rule.numbers = numbers;
  }
}
