import { all, cosFloat, sinFloat, type Tick } from 'overtime/game';
import { isSolid, thingAt, tileAt } from './level.ts';
import { type Input, type Match, Monster, Player, type Point, Rail, Regrow } from './state.ts';

type Target = Point & { hp: number };

export const playerOf = (m: Match, number: number): Player | undefined => m.players.find((p) => p.number === number);

function hurt(t: Tick, target: Target, damage: number, by: Player | undefined): void {
  if (t.predicting || target.hp <= 0) return;
  target.hp -= damage;
  if (target.hp <= 0 && by) by.bag.kills++;
}

/** Hits the first target on a line at once, where the shooter has seen it. */
function shootRail(m: Match, t: Tick, p: Player, dx: number, dy: number): void {
  let range = 0;
  while (range < 15 && !isSolid(m, tileAt(p.x + dx * range, p.y + dy * range))) range += 0.25;
  const isNear = (e: Target): boolean => e !== p && Math.abs(e.x - p.x) < 20 && Math.abs(e.y - p.y) < 20;
  const [monsters, players] = [m.monsters.filter(isNear), m.players.filter(isNear)];
  const seen = [...t.saw(p.number, Monster, monsters), ...t.saw(p.number, Player, players)];
  let hit: Target | undefined;
  for (const [i, target] of [...monsters, ...players].entries()) {
    const [x, y] = [seen[i]!.x - p.x, seen[i]!.y - p.y];
    const along = x * dx + y * dy;
    if (along > 0 && along < range && Math.abs(x * dy - y * dx) < 0.35) [range, hit] = [along, target];
  }
  if (hit) hurt(t, hit, 20, p);
  const end = { x2: p.x + dx * range, y2: p.y + dy * range };
  t.sendPredicted(all, p.number, Rail, { player: p.number, x: p.x, y: p.y, ...end, hit: hit !== undefined });
}

export function shoot(m: Match, t: Tick, p: Player, input: Input): void {
  if (p.cooldown > 0) return void p.cooldown--;
  if (!input.rail && !input.fire) return;
  const [dx, dy] = [cosFloat(input.aim), sinFloat(input.aim)];
  p.cooldown = input.rail ? 6 : 5;
  if (input.rail) shootRail(m, t, p, dx, dy);
  else m.bullets.push({ id: t.newID(), owner: p.number, x: p.x, y: p.y, vx: dx * 0.6, vy: dy * 0.6, ttl: 24 });
}

function harvest(m: Match, t: Tick, id: number, by: Player): void {
  m.things.update(id, (thing) => {
    if (--thing.hp > 0) return;
    by.bag[thing.kind === 'tree' ? 'wood' : 'stone']++;
    t.after(60, Regrow, { id });
  });
}

export function stepBullets(m: Match, t: Tick): void {
  m.bullets = m.bullets.filter((b) => {
    b.x += b.vx;
    b.y += b.vy;
    const tile = tileAt(b.x, b.y);
    const by = playerOf(m, b.owner);
    if (isSolid(m, tile)) {
      if (by && thingAt[tile] && !t.predicting) harvest(m, t, thingAt[tile], by);
      return false;
    }
    const isHit = (e: Target): boolean => Math.abs(e.x - b.x) < 0.45 && Math.abs(e.y - b.y) < 0.45;
    const hit = t.predicting ? undefined : b.owner ? m.monsters.find(isHit) : m.players.find(isHit);
    if (hit) hurt(t, hit, 10, by);
    return !hit && --b.ttl > 0;
  });
}
