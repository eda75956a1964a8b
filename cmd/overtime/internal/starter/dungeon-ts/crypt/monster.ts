// What monsters do.
import { cosFloat, sinFloat, type Tick } from 'overtime/game';
import { inSight, move, moveTo, type Point, Tile, tileAt, toward, within } from '../level/level.ts';
import { hurt } from './hero.ts';
import { scatter } from './loot.ts';
import { type Crypt, type Hero, Monster, sight } from './state.ts';

const restTicks = 18; // after a blow
const boltSpeed = 6.5; // tiles per second

export function spawn(m: Crypt, t: Tick, { x, y }: Point, kind: Monster['kind']): void {
  const monster = new Monster({ id: t.newID(), x, y, kind, goal: { x, y } });
  const { health, reach, bolts } = monster.breed;
  monster.maxHealth = Math.floor((m.onThisFloor(health) * (1 + m.heroes.length)) / 2); // more for a larger party
  monster.health = monster.maxHealth;
  if (bolts === 0) monster.reach = reach;
  m.monsters.push(monster);
}

/** Returns the nearest hero that a monster sees. */
function findPrey(m: Crypt, monster: Monster): Hero | undefined {
  let nearest: Hero | undefined;
  for (const h of m.activeHeroes) {
    if (inSight(m, monster, h, nearest ? toward(monster, nearest).distance : sight)) nearest = h;
  }
  return nearest;
}

export function think(m: Crypt, t: Tick, monster: Monster): void {
  if (!monster.alive) return;
  const { speed, reach, windUp } = monster.breed;
  const prey = findPrey(m, monster);
  if (prey) moveTo(monster.goal, prey);
  const way = toward(monster, monster.goal);
  if (monster.rest > 0) {
    monster.rest--;
  } else if (monster.windUp > 0) {
    monster.windUp--;
    if (monster.windUp === 0) attack(m, t, monster, way);
  } else if (prey && way.distance < 0.8 * reach) {
    monster.windUp = windUp;
  } else if (way.distance > 0.2) {
    move(m, monster, way.x * speed * t.dt, way.y * speed * t.dt);
    keepApart(m, monster);
  }
}

/** Stops monsters from merging into one. */
function keepApart(m: Crypt, monster: Monster): void {
  for (const other of m.monsters) {
    if (other === monster || !within(other, monster, 0.7)) continue;
    const away = toward(other, monster);
    move(m, monster, 0.04 * away.x, 0.04 * away.y);
  }
}

/** Strikes all heroes in reach, or shoots a ring of bolts whose first flies in a direction. */
function attack(m: Crypt, t: Tick, monster: Monster, way: Point): void {
  const { reach, bolts } = monster.breed;
  const damage = m.onThisFloor(monster.breed.damage);
  for (const h of m.heroes) if (bolts === 0 && inSight(m, monster, h, reach)) hurt(m, t, h, damage);
  for (let i = 0; i < bolts; i++) {
    const turn = (2 * Math.PI * i) / bolts;
    const [sin, cos] = [sinFloat(turn), cosFloat(turn)]; // unlike Math.sin, these are the same on every machine
    const [dx, dy] = [way.x * cos - way.y * sin, way.x * sin + way.y * cos];
    m.bolts.push({ id: t.newID(), x: monster.x, y: monster.y, dx, dy, damage });
  }
  monster.rest = restTicks;
}

export function moveBolts(m: Crypt, t: Tick): void {
  m.bolts = m.bolts.filter((bolt) => {
    bolt.x += bolt.dx * boltSpeed * t.dt;
    bolt.y += bolt.dy * boltSpeed * t.dt;
    const target = m.activeHeroes.find((h) => within(h, bolt, 0.4));
    const hit = target && hurt(m, t, target, bolt.damage);
    return !hit && tileAt(m, bolt.x, bolt.y) !== Tile.wall;
  });
}

/** Replaces dead monsters by their loot, and gives their slayers points. */
export function bury(m: Crypt, t: Tick): void {
  for (const monster of m.monsters) {
    if (monster.alive) continue;
    if (monster.struckBy) monster.struckBy.score += monster.maxHealth;
    scatter(m, t, monster, monster.breed.boss);
  }
  m.monsters = m.monsters.filter((monster) => monster.alive);
}
