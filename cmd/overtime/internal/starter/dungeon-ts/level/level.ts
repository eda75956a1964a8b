// The geometry on a map. The unit of length is one tile.
import { float, int32, list, type Of, struct, uint8, type Values } from 'overtime/game';

/** The kinds of ground. In Tiled, the class of a tile says which. */
export const Tile = { wall: 0, stone: 1, grass: 2, stairs: 3, water: 4, tree: 5, roof: 6 } as const;

export const isWalkable = (tile: number): boolean => tile === Tile.stone || tile === Tile.grass || tile === Tile.stairs;

/** Spread these fields into whatever moves. */
export const position = { x: float.show('linear,jump=3'), y: float.show('linear,jump=3') };

export const Point = struct('Point', position);
export type Point = Of<typeof Point>;

export function moveTo(p: Point, to: Point): void {
  p.x = to.x;
  p.y = to.y;
}

/** Returns the direction from p to q, with length 1, and their distance. */
export function toward(p: Point, q: Point): { x: number; y: number; distance: number } {
  const x = q.x - p.x;
  const y = q.y - p.y;
  const distance = Math.sqrt(x * x + y * y);
  return distance === 0 ? { x: 1, y: 0, distance } : { x: x / distance, y: y / distance, distance };
}

/** Reports whether two points are at most a distance apart. */
export function within(p: Point, q: Point, distance: number): boolean {
  const x = q.x - p.x;
  const y = q.y - p.y;
  return x * x + y * y <= distance * distance;
}

/** The tiles of a map, row by row. Spread these fields into a game's state: pages and prediction get it from there. */
export const grid = { width: int32.show('all'), tiles: list(uint8).show('all') };
export type Grid = Values<typeof grid>;

/** All around the map are walls. */
export function tileAt(map: Grid, x: number, y: number): number {
  return x < 0 || x >= map.width ? Tile.wall : (map.tiles[Math.floor(y) * map.width + Math.floor(x)] ?? Tile.wall);
}

/** From the center of whoever walks to their sides. */
const sides = [-0.3, 0.3];

/** Reports whether somebody can stand at a point. */
export function fits(map: Grid, x: number, y: number): boolean {
  return sides.every((dx) => sides.every((dy) => isWalkable(tileAt(map, x + dx, y + dy))));
}

/** Does what the tag linear does after each tick, which could otherwise push a point into a wall. */
const round = (v: number): number => Math.round(v * 1000) / 1000;

/** Moves a point by less than a tile, and lets it slide along walls. */
export function move(map: Grid, p: Point, dx: number, dy: number): void {
  const x = round(p.x + dx);
  if (fits(map, x, p.y)) p.x = x;
  const y = round(p.y + dy);
  if (fits(map, p.x, y)) p.y = y;
}

/** Reports whether two points are at most a distance apart, with no wall between them. */
export function inSight(map: Grid, from: Point, to: Point, most: number): boolean {
  if (!within(from, to, most)) return false;
  const { x, y, distance } = toward(from, to);
  for (let along = 0.25; along < distance; along += 0.25) {
    if (tileAt(map, from.x + x * along, from.y + y * along) === Tile.wall) return false;
  }
  return true;
}
