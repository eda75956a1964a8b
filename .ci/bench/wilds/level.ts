// A map of 160 × 160 tiles with walls, trees and rocks, which is the same in every match.

import type { Tick } from 'overtime/game';
import type { Match, Point, Thing } from './state.ts';

export const size = 160;
export const tileAt = (x: number, y: number): number => Math.floor(y) * size + Math.floor(x);
export const middleOf = (tile: number): Point => ({ x: (tile % size) + 0.5, y: Math.floor(tile / size) + 0.5 });

function generate(): { walls: Uint8Array; thingAt: Uint16Array; things: Thing[] } {
  const [walls, thingAt, things] = [new Uint8Array(size * size), new Uint16Array(size * size), [] as Thing[]];
  let seed = 7;
  const draw = (n: number): number => (seed = (seed * 48271) % 0x7fffffff) % n;
  const isCamp = (x: number, y: number): boolean => Math.abs(x - size / 2) < 9 && Math.abs(y - size / 2) < 9;
  for (let i = 0; i < size; i++) {
    for (const edge of [0, size - 1]) walls[tileAt(i, edge)] = walls[tileAt(edge, i)] = 1;
  }
  for (let wall = 0; wall < 220; wall++) {
    const [left, top, across] = [draw(size - 6), draw(size - 6), draw(2)];
    for (let i = 0; i < 6; i++) {
      const [x, y] = across ? [left + i, top] : [left, top + i];
      if (!isCamp(x, y)) walls[tileAt(x, y)] = 1;
    }
  }
  while (things.length < 3000) {
    const [x, y] = [draw(size), draw(size)];
    if (walls[tileAt(x, y)] || thingAt[tileAt(x, y)] || isCamp(x, y)) continue;
    thingAt[tileAt(x, y)] = things.push({ id: things.length + 1, x, y, kind: draw(10) < 7 ? 'tree' : 'rock', hp: 3 });
  }
  return { walls, thingAt, things };
}

/** `thingAt` has the id of each tile's thing, or 0. */
export const { walls, thingAt, things } = generate();

/** A predicting client has only the things that are near. */
export function isSolid(m: Match, tile: number): boolean {
  const id = thingAt[tile];
  return walls[tile] !== 0 || (id !== 0 && m.things.get(id!)?.hp !== 0);
}

function fits(m: Match, x: number, y: number): boolean {
  const r = 0.35;
  return !isSolid(m, tileAt(x - r, y - r)) && !isSolid(m, tileAt(x + r, y - r)) &&
    !isSolid(m, tileAt(x - r, y + r)) && !isSolid(m, tileAt(x + r, y + r));
}

/** Moves a body along whatever is in its way. It may leave a thing that has regrown around it. */
export function slide(m: Match, body: Point, dx: number, dy: number): void {
  const leaves = !fits(m, body.x, body.y) && walls[tileAt(body.x + 2 * dx, body.y + 2 * dy)] === 0;
  const x = Math.round((body.x + dx) * 100) / 100;
  const y = Math.round((body.y + dy) * 100) / 100;
  if (leaves || fits(m, x, body.y)) body.x = x;
  if (leaves || fits(m, body.x, y)) body.y = y;
}

/** Returns a free place within so many tiles of the middle. */
export function freePlace(m: Match, t: Tick, spread: number): Point {
  for (;;) {
    const tile = tileAt(size / 2 + t.rand.range(-spread, spread), size / 2 + t.rand.range(-spread, spread));
    if (!isSolid(m, tile)) return middleOf(tile);
  }
}
