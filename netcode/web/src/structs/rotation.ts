// A row holds a rotation as the first two columns of its matrix; see game/structs/rotation.go.

type Vector = [number, number, number];

const length = (v: readonly number[]): number => Math.hypot(...v);
const unit = <V extends number[]>(v: V): V => v.map((n) => n / (length(v) || 1)) as V;
const cross = ([a, b, c]: Vector, [d, e, f]: Vector): Vector => [b * f - c * e, c * d - a * f, a * e - b * d];

/** Returns a function that reads a unit quaternion from the six fields with these names. */
export function rotationDecoder(names: readonly string[]): (row: Readonly<Record<string, number>>) => object {
  return (row) => {
    const fields = names.map((name) => row[name]!);
    const right = unit(fields.slice(0, 3) as Vector);
    const back = unit(cross(right, fields.slice(3) as Vector));
    const [[a, b, c], [d, e, f], [g, h, i]] = [right, cross(back, right), back];
    const q = unit([ // all are multiples of the result, and the longest is the most precise
      [f - h, g - c, b - d, 1 + a + e + i],
      [1 + a - e - i, b + d, g + c, f - h],
      [b + d, 1 - a + e - i, f + h, g - c],
      [g + c, f + h, 1 - a - e + i, b - d],
    ].reduce((best, next) => (length(next) > length(best) ? next : best)));
    const [x, y, z, w] = q.map((n) => (q[3]! < 0 ? -n : n));
    return { x, y, z, w };
  };
}
