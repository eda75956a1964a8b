// The ways back to the town.
import { command, nothing, outcome, own, refuse, struct, type Tick, timer } from 'overtime/game';
import { Notice, Return } from '../hero/travel.ts';
import { moveTo } from '../level/level.ts';
import type { Crypt, Hero } from './state.ts';

/**
 * Returns the heroes to send home. Those who are offline stay: they may be playing elsewhere by now, and a seat in the
 * town would take over their save.
 */
export const everybody = (m: Crypt): Hero[] => m.heroes.filter((h) => h.online && !h.leaving);

/** Transfers heroes to their town. */
export function sendHome(m: Crypt, t: Tick, heroes: Hero[], victory = false): void {
  if (heroes.length === 0) return;
  for (const h of heroes) {
    h.leaving = true;
    t.finalScore(h.number, h.score);
  }
  const report = { party: m.party, floor: m.floor, victory };
  Return.send(t, { game: 'town', name: m.town }, report, ...heroes.map((h) => h.number));
}

/** After a failure the players are still here, and can flee. */
export const returned = outcome(Return, (m: Crypt, t, report, result) => {
  if (result.ok) {
    const isOver = report.victory || m.heroes.every((h) => result.players.includes(h.number));
    if (isOver) t.finish(); // so that the party's next trip leads to a new crypt
    return;
  }
  t.log(`a party cannot go home: ${result.error}`);
  for (const h of m.heroes.filter(({ number }) => result.players.includes(number))) {
    h.leaving = false;
    moveTo(h, m.entrance);
    t.send(own(h.number), Notice, { text: `The way home is blocked: ${result.error}. Try again.` });
  }
});

export const flee = command(nothing, (m: Crypt, t, player) => {
  const h = m.hero(player)!;
  if (h.leaving) return refuse('you are on your way');
  sendHome(m, t, [h]);
});

/** The event of the timer that starts when the last active hero falls, leaves or loses the connection. */
const Defeat = struct('Defeat', {});

export function checkDefeat(m: Crypt, t: Tick, seconds: number): void {
  if (m.activeHeroes.length > 0) return;
  t.cancel(m.defeat);
  m.defeat = t.after(seconds, Defeat, {});
}

export const carryHome = timer(Defeat, (m: Crypt, t) => {
  if (m.activeHeroes.length > 0) return;
  const fallen = everybody(m);
  for (const h of fallen) t.send(own(h.number), Notice, { text: 'Defeated! The villagers carry you home.' });
  sendHome(m, t, fallen);
});
