// The crypt: its scene and its effects.

import type { TypedMatch } from 'overtime-client';
import { itemColor, itemName, showBag, showStock } from './bag';
import { dodgeTicks, rollTicks, swingTicks } from './crypt.gen';
import type { Game, Hero, Loot, Monster, State } from './crypt.gen';
import { Darkness } from './darkness';
import { byId, notify, onChange } from './dom';
import { distance, paintGround, type Point, Tile } from './ground';
import { bar, beginFrame, disc, endFrame, figure, label, pen, walking } from './scene';
import { heroColor, sprite } from './sprites';

const FLOOR_HUES = [250, 190, 110, 20, 310];

/** A text that rises from a point and vanishes. */
interface Floater extends Point {
  readonly text: string;
  readonly color: string;
  readonly born: number;
}

/** Sets the crypt's part of the page up, and returns a function that draws a frame while the player is there. */
export function showCrypt(crypt: TypedMatch<Game>): (now: number) => void {
  let floaters: Floater[] = [];
  let shaken = 0;
  const followed = (): number => crypt.viewpoint.player || crypt.player;
  const float = ({ x, y }: Point, text: string, color: string): void => {
    floaters.push({ x, y, text, color, born: performance.now() });
  };
  crypt.on('notice', ({ text }) => notify(text));
  crypt.on('hit', (hit) => {
    float(hit, `${hit.damage}`, hit.player ? '#ff5d73' : 'white');
    if (hit.player === followed()) shaken = performance.now();
  });
  crypt.on('found', ({ loot }) => float(loot, loot.amount ? `+${loot.amount}` : itemName(loot.item), '#ffd257'));
  byId('drink').onclick = () => crypt.call('drink').catch(notify);
  byId('flee').onclick = () => crypt.call('flee').catch(notify);

  let ground: HTMLCanvasElement;
  let darkness: Darkness;
  const enterFloor = onChange((_match: string | undefined, floor: number) => {
    const map = crypt.frame()!;
    [ground, darkness] = [paintGround(map, FLOOR_HUES[floor - 1] ?? 0, false), new Darkness(map)];
    showStock([]);
    notify(`Floor ${floor}. Slay the ${floor < FLOOR_HUES.length ? 'Ogre' : 'Lich'} to open the stairs.`);
  });
  const showSheet = onChange(showBag);

  return (now) => {
    const state = crypt.frame();
    if (!state) return;
    // An operator has no hero. They follow a player, or see the whole floor.
    const me = state.heroes.find((h) => h.number === followed());
    document.body.className = 'crypt';
    enterFloor(crypt.client.welcome?.match, state.floor);
    byId('place').textContent = `Floor ${state.floor}`;
    for (const id of ['gold', 'score', 'health']) byId(id).hidden = !me;
    if (me) {
      showSheet(me.sheet);
      byId('leaving').hidden = !me.leaving;
      byId('score').textContent = `${me.score} points`;
      byId<HTMLMeterElement>('health').value = me.health / me.maxHealth;
    }

    const shake = Math.max(0, 1 - (now - shaken) / 200) * 0.15 * Math.sin(now / 12);
    floaters = floaters.filter((f) => now - f.born < 900);
    beginFrame(ground, me && { x: me.x + shake, y: me.y }, false);
    drawStairs(state, me, now);
    for (const loot of state.loot) drawLoot(loot, now);
    for (const monster of state.monsters.toSorted((a, b) => a.y - b.y)) {
      const struck = floaters.some((f) => f.color === 'white' && now - f.born < 110 && distance(f, monster) < 1);
      drawMonster(monster, me, struck, now);
    }
    for (const bolt of state.bolts) {
      disc(bolt, 0.22, '#ff5d7366');
      disc(bolt, 0.11, '#ffe3c4');
    }
    if (me) darkness.draw(me, now);
    for (const hero of state.heroes) if (hero !== me) drawHero(hero, false, now); // friends show through the dark
    if (me) drawHero(me, true, now);
    for (const f of floaters) label(f.text, f, 0.7 + (now - f.born) / 1100, f.color, 0.42);
    endFrame();
  };
}

function drawStairs(state: State, me: Hero | undefined, now: number): void {
  for (const [i, tile] of state.tiles.entries()) {
    if (tile !== Tile.stairs) continue;
    const at = { x: (i % state.width) + 0.5, y: Math.floor(i / state.width) + 0.5 };
    disc(at, 0.75 + 0.08 * Math.sin(now / 250), state.sealed ? '#e04b4b55' : '#7df2ff55');
    if (me && distance(me, at) < 3) label(state.sealed ? 'Sealed' : 'Gather here', at, 0.9);
  }
}

function drawLoot(loot: Loot, now: number): void {
  const name = loot.kind === 'gear' ? loot.item.slot : loot.kind;
  const lift = name === 'chest' ? 0 : 0.1 + 0.06 * Math.sin(now / 200 + loot.id);
  if (name) figure(sprite(name, itemColor(loot.item)), loot, { lift, size: name === 'chest' ? 1.15 : 0.9 });
}

function drawMonster(monster: Monster, me: Hero | undefined, struck: boolean, now: number): void {
  const { kind, windUp, health, maxHealth } = monster;
  const boss = kind === 'ogre' || kind === 'lich';
  if (windUp > 0) disc(monster, monster.reach || 0.6, `rgb(255 60 60 / ${Math.max(0.12, 0.45 - windUp / 50)})`);
  const bob = Math.abs(Math.sin(now / (kind === 'bat' ? 90 : 220) + monster.id));
  const pose = { mirror: !!me && me.x < monster.x, lift: kind === 'bat' ? 0.3 + 0.15 * bob : 0.06 * bob };
  if (kind) figure(sprite(kind, '', struck), monster, { ...pose, size: boss ? 1.7 : 1.15 });
  if (health < maxHealth) bar(health / maxHealth, monster, boss ? 1.5 : 0.8, '#e04b4b');
}

function drawHero(hero: Hero, mine: boolean, now: number): void {
  // From 0 to 1 while they last.
  const [swing, roll] = [(swingTicks - hero.swing) / 6, (dodgeTicks - hero.dodge) / rollTicks];
  if (swing < 1) {
    const start = Math.atan2(hero.faceY, hero.faceX) + 2 * Math.PI * swing;
    Object.assign(pen, { strokeStyle: `rgb(255 250 230 / ${0.9 - 0.6 * swing})`, lineWidth: 0.35, lineCap: 'round' });
    pen.beginPath();
    pen.arc(hero.x, hero.y - 0.1, 1.1, start - 1.6, start + 0.6);
    pen.stroke();
  }
  const turn = hero.health === 0 ? Math.PI / 2 : roll < 1 ? 2 * Math.PI * roll * Math.sign(hero.faceX || 1) : 0;
  const faint = !hero.online || hero.leaving;
  figure(sprite('hero', heroColor(hero.hue)), hero, { ...walking(hero.number, hero, now), turn, faint });
  if (!mine) bar(hero.health / hero.maxHealth, hero, 0.72, '#5fc98a');
  if (!mine || hero.health === 0) label(hero.health === 0 ? 'Help me up!' : hero.name, hero, 0.85);
}
