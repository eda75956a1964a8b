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
  const rest = u + (u * z * polynomial(z, atanSeries) + atanTails[k]!);
  const base = 2 * quarters * atanHeads[8]!;
  const step = sign * atanHeads[k]!;
  const head = base + step;
  const tail = base - head + step + 2 * quarters * atanTails[8]!;
  const angle = Math.abs(head + (tail + sign * rest));
  return isNegative(y) ? -angle : angle;
}

const isNegative = (x: number): boolean => x < 0 || Object.is(x, -0);

function polynomial(z: number, coefficients: readonly number[]): number {
  let sum = 0;
  for (let i = coefficients.length - 1; i >= 0; i--) sum = sum * z + coefficients[i]!;
  return sum;
}

/** Returns sin(x + quarters * π/2) for an x that is not negative. */
function turnedSine(x: number, turned: number): number {
  if (!Number.isFinite(x)) return NaN;
  const [whole, head, tail] = x > Math.PI / 4 ? reduce(x) : [0, x, 0];
  const quarters = turned + whole;
  const z = head * head;
  const half = z * 0.5;
  let v: number;
  if ((quarters & 1) === 0) {
    v = head + (head * z * polynomial(z, sinSeries) + tail * (1 - half));
  } else {
    const first = 1 - half;
    v = first + (1 - first - half + (z * z * polynomial(z, cosSeries) - head * tail));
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

const sinSeries = [
  -1 / 6, 1 / 120, -1 / 5040, 1 / 362880, -1 / 39916800, 1 / 6227020800, -1 / 1307674368000, 1 / 355687428096000,
];
const cosSeries = [1 / 24, -1 / 720, 1 / 40320, -1 / 3628800, 1 / 479001600, -1 / 87178291200, 1 / 20922789888000];
const atanSeries = [-1 / 3, 1 / 5, -1 / 7, 1 / 9, -1 / 11, 1 / 13, -1 / 15, 1 / 17];

/** atan(k/8), each in two parts. */
const atanHeads = [
  0, 0.12435499454676144, 0.24497866312686414, 0.35877067027057225, 0.4636476090008061, 0.5585993153435624,
  0.6435011087932844, 0.7188299996216245, 0.7853981633974483,
];
const atanTails = [
  0, -3.1253241424539383e-18, 1.0698755618734451e-17, -2.4623815582638635e-17, 2.2698777452961687e-17,
  -5.4556305485916264e-18, 1.5834785051444286e-17, -2.1478388444456983e-17, 3.061616997868383e-17,
];
