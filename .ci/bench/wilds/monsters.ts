import type { Tick } from 'overtime/game';
import { freePlace, isSolid, middleOf, size, tileAt } from './level.ts';
import { type Match, Monster } from './state.ts';

const neighbors = [1, -1, size, -size];

// Scratch space of the search, which leaves it as it was.
const cameFrom = new Int32Array(size * size).fill(-1);
const queue = new Int32Array(512);

/** Searches about 300 tiles, and returns the first four of the shortest way, in reverse. */
function findPath(m: Match, start: number, goal: number): number[] {
  let tail = 0;
  cameFrom[(queue[tail++] = start)] = start;
  for (let head = 0; head < tail && tail < 300 && cameFrom[goal] === -1; head++) {
    const at = queue[head]!;
    for (const step of neighbors) {
      if (cameFrom[at + step] === -1 && !isSolid(m, at + step)) cameFrom[(queue[tail++] = at + step)] = at;
    }
  }
  const path: number[] = [];
  if (cameFrom[goal] !== -1) for (let at = goal; at !== start; at = cameFrom[at]!) path.push(at);
  for (let i = 0; i < tail; i++) cameFrom[queue[i]!] = -1;
  return path.slice(-4);
}

/** Hunts a player who is near, and otherwise strolls. */
function think(m: Match, t: Tick, e: Match['monsters'][number]): void {
  const prey = m.players.find((p) => Math.abs(p.x - e.x) + Math.abs(p.y - e.y) < 10);
  const here = tileAt(e.x, e.y);
  if (!prey) {
    if (e.path.length > 0) return;
    const next = here + neighbors[t.rand.intN(4)]!;
    if (!isSolid(m, next)) e.path = [next];
    return;
  }
  e.path = findPath(m, here, tileAt(prey.x, prey.y));
  const [dx, dy] = [prey.x - e.x, prey.y - e.y];
  const distance = Math.sqrt(dx * dx + dy * dy);
  if (distance < 1.2) {
    prey.hp -= 5;
  } else if (t.rand.chance(1, 3)) {
    m.bullets.push({ id: t.newID(), owner: 0, x: e.x, y: e.y, vx: dx / distance / 4, vy: dy / distance / 4, ttl: 40 });
  }
}

export function stepMonsters(m: Match, t: Tick): void {
  m.monsters = m.monsters.filter((e) => e.hp > 0);
  while (m.monsters.length < 150) m.monsters.push(Monster({ id: t.newID(), ...freePlace(m, t, 78), hp: 30 }));
  for (const e of m.monsters) {
    if ((t.n + e.id) % 15 === 0) think(m, t, e);
    const next = e.path.at(-1);
    if (next === undefined) continue;
    const { x, y } = middleOf(next);
    const distance = Math.sqrt((x - e.x) * (x - e.x) + (y - e.y) * (y - e.y));
    if (distance <= 0.1) {
      e.path.pop();
    } else {
      e.x += ((x - e.x) / distance) * 0.1;
      e.y += ((y - e.y) / distance) * 0.1;
    }
  }
}
