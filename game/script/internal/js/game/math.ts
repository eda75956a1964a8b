// The functions of game/trig.go, with the same bits. They use only the operations that IEEE 754 defines exactly.

/** Returns the sine of an angle in radians. Unlike `Math.sin`, it has the same bits on every server and browser. */
export function sinFloat(radians: number): number {
  return isNegative(radians) ? turnedSine(-radians, 2) : turnedSine(radians, 0);
}

/** Returns the cosine of an angle in radians. Unlike `Math.cos`, it has the same bits on every server and browser. */
export function cosFloat(radians: number): number {
  return turnedSine(Math.abs(radians), 1);
}

/** Returns the angle of the vector (x, y). Unlike `Math.atan2`, it has the same bits on every server and browser. */
export function atan2Float(y: number, x: number): number {
  if (Number.isNaN(x) || Number.isNaN(y)) return NaN;
  const steep = Math.abs(y) > Math.abs(x);
  const short = Math.abs(steep ? x : y);
  const long = Math.abs(steep ? y : x);
  let quarters = steep ? 1 : 0;
  let sign = steep ? -1 : 1;
  if (isNegative(x)) {
    quarters = 2 - quarters;
    sign = -sign;
  }
  const t = short === 0 ? 0 : short === long ? 1 : short / long;
  const k = Math.trunc(t * 8);
  const u = (t - k * 0.125) / (1 + t * (k * 0.125));
  const z = u * u;
  const rest = u + (u * z * atanSeries(z) + atanTails[k]!);
  const base = 2 * quarters * atanHeads[8]!;
  const step = sign * atanHeads[k]!;
  const head = base + step;
  const tail = base - head + step + 2 * quarters * atanTails[8]!;
  const angle = Math.abs(head + (tail + sign * rest));
  return isNegative(y) ? -angle : angle;
}

const isNegative = (x: number): boolean => x < 0 || (x === 0 && 1 / x < 0);

// The Taylor series in z = x², from the term of x³ for the sine and the arctangent, and from that of x⁴ for the cosine.

function sinSeries(z: number): number {
  const high = 1 / 6227020800 + z * (-1 / 1307674368000 + z * (1 / 355687428096000));
  return -1 / 6 + z * (1 / 120 + z * (-1 / 5040 + z * (1 / 362880 + z * (-1 / 39916800 + z * high))));
}

function cosSeries(z: number): number {
  const high = 1 / 479001600 + z * (-1 / 87178291200 + z * (1 / 20922789888000));
  return 1 / 24 + z * (-1 / 720 + z * (1 / 40320 + z * (-1 / 3628800 + z * high)));
}

function atanSeries(z: number): number {
  const high = 1 / 13 + z * (-1 / 15 + z * (1 / 17));
  return -1 / 3 + z * (1 / 5 + z * (-1 / 7 + z * (1 / 9 + z * (-1 / 11 + z * high))));
}

/** Returns sin(x + quarters * π/2) for an x that is not negative. */
function turnedSine(x: number, turned: number): number {
  if (!Number.isFinite(x)) return NaN;
  if (x <= Math.PI / 4) return sine(turned, x, 0, 0);
  return (x < 2 ** 19 && quickSine(x, turned)) || exactSine(x, turned);
}

/** π/2 in three parts. The first two have 33 bits, so their products with a number of 20 bits are exact. */
const halfPiHigh = 1.5707963267341256;
const halfPiMiddle = 6.077100506303966e-11;
const halfPiLow = 2.0222662487959506e-21;

/**
 * Returns what `exactSine` does, without its BigInts, or 0 if that is in doubt, as for one angle in a hundred.
 *
 * It subtracts quarters of a turn as Cody and Waite do. Its rest and that of `reduce` differ by less than `error`: the
 * one is off by 2^-119 for each quarter, and the other by 2.5 * 2^-63 of itself. So the result is certain if all rests
 * within that distance have the same head and the same sine.
 */
function quickSine(x: number, turned: number): number {
  const between = Math.floor(x * (2 / Math.PI)) + 0.5;
  const past = x - between * halfPiHigh - between * halfPiMiddle - between * halfPiLow;
  const whole = past > 0 ? between + 0.5 : between - 0.5;
  const high = x - whole * halfPiHigh;
  const middle = whole * halfPiMiddle;
  const sum = high - middle;
  const moved = sum - high;
  const low = high - (sum - moved) - (middle + moved) - whole * halfPiLow;
  const head = sum + low;
  const tail = sum - head + low;
  const error = Math.abs(head) * 4.4e-19 + whole * 1.3e-35; // above 2^-61 and 2^-116
  return head + (tail - error) === head + (tail + error) ? sine(turned + whole, head, tail, error) : 0;
}

function exactSine(x: number, turned: number): number {
  const [whole, head, tail] = reduce(x);
  return sine(turned + whole, head, tail, 0);
}

/**
 * Returns sin(head + tail + quarters * π/2), for a head from -π/4 to π/4. It returns 0 if an error in the tail could
 * change the result, which is monotonic in the tail.
 */
function sine(quarters: number, head: number, tail: number, error: number): number {
  const z = head * head;
  const half = z * 0.5;
  let v: number;
  if ((quarters & 1) === 0) {
    const series = head * z * sinSeries(z);
    v = head + (series + (tail - error) * (1 - half));
    if (v !== head + (series + (tail + error) * (1 - half))) return 0;
  } else {
    const series = z * z * cosSeries(z);
    const first = 1 - half;
    v = first + (1 - first - half + (series - head * (tail - error)));
    if (v !== first + (1 - first - half + (series - head * (tail + error)))) return 0;
  }
  return quarters & 2 ? -v : v;
}

/** Splits x into quarters of a turn, and a rest of two parts. */
function reduce(x: number): [quarters: number, head: number, tail: number] {
  float.setFloat64(0, x);
  const bits = float.getBigUint64(0);
  const mantissa = BigInt.asUintN(52, bits) | (1n << 52n);
  const window = BigInt.asUintN(192, twoOverPi >> (1088n - ((bits >> 52n) - 1013n)));
  const product = BigInt.asUintN(192, mantissa * window);
  const quarters = Number(BigInt.asUintN(2, (product + (1n << 189n)) >> 190n));
  let fraction = BigInt.asUintN(128, product >> 62n);
  const negative = fraction >> 127n === 1n;
  if (negative) fraction = BigInt.asUintN(128, ~fraction);
  const upper = Number(fraction >> 96n);
  const zeros = upper === 0 ? 32 + Math.clz32(Number(fraction >> 64n)) : Math.clz32(upper);
  const scaled = ((fraction >> BigInt(64 - zeros)) * 0xc90fdaa22168c235n) >> 64n;
  float.setBigUint64(0, BigInt(1023 - 63 - zeros) << 52n);
  const unit = negative ? -float.getFloat64(0) : float.getFloat64(0);
  const head = Number(scaled >> 11n) * 2048;
  const tail = Number(scaled & 2047n);
  const sum = head + tail;
  return [quarters, sum * unit, (head - sum + tail) * unit];
}

const float = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

/** 2/π, with 1,216 bits after the point. */
const twoOverPi = /* @__PURE__ */ BigInt(
  '0xa2f9836e4e441529fc2757d1f534ddc0db6295993c439041fe5163abdebbc561b7246e3a424dd2e006492eea09d1921c' +
    'fe1deb1cb129a73ee88235f52ebb4484e99c7026b45f7e413991d639835339f49c845f8bbdf9283b1ff897ffde05980f' +
    'ef2f118b5a0a6d1f6d367ecf27cb09b74f463f669e5fea2d7527bac7ebe5f17b3d0739f78a5292ea6bfb5fb11f8d5d08' +
    '56033046fc7b6bab',
);

/** atan(k/8), each in two parts. */
const atanHeads = [
  0, 0.12435499454676144, 0.24497866312686414, 0.35877067027057225, 0.4636476090008061, 0.5585993153435624,
  0.6435011087932844, 0.7188299996216245, 0.7853981633974483,
];
const atanTails = [
  0, -3.1253241424539383e-18, 1.0698755618734451e-17, -2.4623815582638635e-17, 2.2698777452961687e-17,
  -5.4556305485916264e-18, 1.5834785051444286e-17, -2.1478388444456983e-17, 3.061616997868383e-17,
];
