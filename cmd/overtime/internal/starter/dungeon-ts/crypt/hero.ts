// What heroes do, and what happens to them.
import {
  all, command, float, input, int32, nothing, own, type Player, refuse, struct, type Tick, uint32,
} from 'overtime/game';
import { Input, speed } from '../hero/input.ts';
import { hueOf } from '../hero/sheet.ts';
import { Notice } from '../hero/travel.ts';
import { inSight, move, moveTo, toward, within } from '../level/level.ts';
import { checkDefeat } from './home.ts';
import { baseHealth, type Crypt, dodgeTicks, Hero, Monster, safeTicks, swingTicks } from './state.ts';

const swordReach = 1.5;
const maxLeavers = 32;

/** A message that lets pages show a blow. `player` is who was hit, or 0 for a monster. */
export const Hit = struct('Hit', { x: float, y: float, damage: int32, player: uint32 });

/** Also runs for everybody at the start of each floor. The player's save fills the sheet afterwards. */
export function join(m: Crypt, _: Tick, p: Player): void {
  if (!m.hero(p.number)) {
    const who = { number: p.number, playerID: p.id, name: p.name, hue: hueOf(p) };
    m.heroes.push(new Hero({ ...who, faceX: 1, health: baseHealth, maxHealth: baseHealth }));
  }
  const h = m.hero(p.number)!;
  h.heal(1);
  const i = m.leavers.findIndex((leaver) => leaver.playerID === p.id);
  if (i >= 0) Object.assign(h, m.leavers.splice(i, 1)[0]);
  moveTo(h, m.entrance);
  move(m, h, (p.number % 2) * 0.8, (Math.floor(p.number / 2) % 2) * 0.8);
}

export function leave(m: Crypt, t: Tick, player: number): void {
  const h = m.hero(player);
  if (h) {
    const { playerID, health, maxHealth, score, cleared } = h;
    m.leavers.push({ playerID, health, maxHealth, score, cleared });
  }
  m.leavers = m.leavers.slice(-maxLeavers);
  m.heroes = m.heroes.filter((other) => other !== h);
  checkDefeat(m, t, 3);
}

export const act = input(Input, (m: Crypt, t, player, keys) => {
  const h = m.hero(player);
  if (!h) return;
  const online = t.player(player)?.online ?? false;
  if (online !== h.online) {
    h.online = online;
    checkDefeat(m, t, 15); // time for a reload
  }
  h.swing = Math.max(0, h.swing - 1);
  h.dodge = Math.max(0, h.dodge - 1);
  if (!h.active) return;
  let way = keys.direction;
  if ((way.x !== 0 || way.y !== 0) && !h.rolling) ({ x: h.faceX, y: h.faceY } = toward({ x: 0, y: 0 }, way));
  if (keys.dodge && h.dodge === 0) h.dodge = dodgeTicks;
  if (h.rolling) {
    way = { x: 2.4 * h.faceX, y: 2.4 * h.faceY };
  } else if (keys.attack && h.swing === 0) {
    h.swing = swingTicks;
    if (!t.predicting) strike(m, t, h);
  }
  move(m, h, way.x * speed * t.dt, way.y * speed * t.dt);
});

/** Hits all monsters around a hero, where that player's screen has shown them. */
function strike(m: Crypt, t: Tick, h: Hero): void {
  const seen = t.saw(h.number, Monster, m.monsters);
  for (const [i, monster] of m.monsters.entries()) {
    if (!monster.alive || !inSight(m, h, seen[i]!, swordReach)) continue;
    const damage = 2 + h.sheet.best('sword') + t.rand.intN(2);
    monster.wound(damage);
    monster.struckBy = h;
    const away = toward(h, monster);
    if (!monster.breed.boss) move(m, monster, 0.4 * away.x, 0.4 * away.y);
    t.send(all, Hit, { x: monster.x, y: monster.y, damage, player: 0 });
  }
}

/** Returns false if the hero has evaded the blow. One who falls loses a fifth of their gold. */
export function hurt(m: Crypt, t: Tick, h: Hero, damage: number): boolean {
  if (!h.active || h.rolling || t.n < h.safeUntil) return false;
  h.safeUntil = t.n + safeTicks;
  t.send(all, Hit, { x: h.x, y: h.y, damage, player: h.number });
  h.wound(damage);
  if (!h.alive) {
    h.sheet.gold -= Math.floor(h.sheet.gold / 5);
    t.send(own(h.number), Notice, { text: 'You lose a fifth of your gold. Wait for a friend, or flee.' });
    checkDefeat(m, t, 3);
  }
  return true;
}

/** Revives the fallen whom a hero touches. */
export function helpUp(m: Crypt, helper: Hero): void {
  for (const h of m.heroes) if (helper.active && h.health === 0 && within(h, helper, 0.7)) h.heal(1);
}

export const drink = command(nothing, (m: Crypt, _, player) => {
  const h = m.hero(player)!;
  if (h.sheet.potions === 0) return refuse('you have no potion');
  if (h.health === 0) return refuse('a friend must help you up');
  if (h.health === h.maxHealth) return refuse('you are not hurt');
  h.sheet.potions--;
  h.heal(2);
});
