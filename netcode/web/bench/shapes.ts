// The states that the benchmark plays, as package structs would lay them out. netcode/client has the same for Go.
import { kindSpec, random, World } from '../test/world.js';

const OWN = 0x80000007;
const NEAR = 0x20000000;
const [ROOT, MONSTER, PROP, TILES, ACK] = [0, 1, 2, 3, 4];
const TILES_PER_ROW = 23;

interface Shape {
  monsters: number;
  props?: number;
  tiles?: number;
  /** Props that are removed in each tick, and that are appended. */
  churn?: number;
  /** Whether monsters and props are in the channel Near, where props enter at any place of the list. */
  near?: boolean;
}

export const SHAPES: Record<string, Shape> = {
  arena: { monsters: 16 },
  objects: { monsters: 100, props: 20_000 },
  tiles: { monsters: 1, tiles: 256 * 256 },
  churn: { monsters: 1, props: 2000, churn: 2 },
  near: { monsters: 100, props: 2000, churn: 4, near: true },
};

const SPECS = [
  kindSpec('state', '$input'),
  kindSpec('state/monsters[]', '$at', 'id:', '~x', '~y', 'hp'),
  kindSpec('state/props[]', '$at', 'id:', 'x', 'y', 'kind', 'hp'),
  kindSpec('state/tiles[]', '$end', ...Array.from({ length: TILES_PER_ROW }, (_, i) => String(i))),
  kindSpec('overtime.ack', 'sample', 'command'),
];

export const KINDS = SPECS.slice(0, ACK).map((k) => k.name);

/** The welcome, and the messages of each tick. The first tick is a keyframe. */
export function record(shape: Shape, ticks: number): [welcome: ArrayBuffer, ticks: ArrayBuffer[][]] {
  const { monsters, props = 0, tiles = 0, churn = 0, near = false } = shape;
  const roll = random(1);
  const world = new World(SPECS, [OWN, NEAR]);
  const rows = world.channels.get(near ? NEAR : 0)!;
  const idOf = (kind: number, key: number) => kind * 2 ** 26 + key;
  const put = (kind: number, key: number, ...values: number[]) => rows.set(idOf(kind, key), { kind, values });
  const putProp = (key: number) => put(PROP, key, 0, key, roll(65536), roll(65536), roll(8), 100);
  const putTiles = (row: number) => {
    const end = Math.min(tiles, (row + 1) * TILES_PER_ROW);
    put(TILES, row + 1, end, ...Array.from({ length: TILES_PER_ROW }, () => roll(7)));
  };
  world.channels.get(0)!.set(1, { kind: ROOT, values: [0] });
  world.channels.get(OWN)!.set(0, { kind: ACK, values: [0, 0] });
  const keys = Array.from({ length: props }, (_, i) => 10 * (i + 1));
  keys.forEach(putProp);
  for (let row = 0; row * TILES_PER_ROW < tiles; row++) putTiles(row);
  const bodies = Array.from({ length: monsters }, () => ({ x: roll(65536), y: roll(65536), dx: 20, dy: 20 }));

  const welcome = world.welcome();
  return [welcome, Array.from({ length: ticks }, (_, tick) => {
    bodies.forEach((b, i) => {
      if (roll(30) === 0) [b.dx, b.dy] = [roll(101) - 50, roll(101) - 50];
      put(MONSTER, i + 1, 0, i + 1, (b.x += b.dx), (b.y += b.dy), 100);
    });
    if (props > 0 && tick % 30 === 0) putProp(keys[roll(props)]!);
    if (tiles > 0 && tick % 10 === 0) putTiles(roll(tiles / TILES_PER_ROW));
    for (let n = 0; n < churn; n++) {
      const at = roll(props);
      rows.delete(idOf(PROP, keys[at]!));
      let key = 10 * (props + 1) + tick * churn + n;
      if (near) while (rows.has(idOf(PROP, (key = 1 + roll(10 * props)))));
      putProp((keys[at] = key));
    }
    world.step();
    return world.messages(tick === 0);
  })];
}
