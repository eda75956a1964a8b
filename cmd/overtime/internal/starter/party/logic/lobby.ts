// What any party game needs: players who come and go, the host's commands, the podium and the rematch.
import { command, nothing, type Player as Member, refuse, type Tick, timer, uint32 } from 'overtime/game';
import { post } from './chat.ts';
import type { Entry } from './door.ts';
import { RollCall, rollCallSeconds } from './phase.ts';
import { plain } from './spelling.ts';
import { type Match, Options, Player, playerOf, Profile } from './state.ts';

export const minPlayers = 2;
const faces = 10; // that the page offers; a player whose choice is taken gets the first free one
export const online = (m: Match, t: Tick) => m.players.filter((p) => t.player(p.number)?.online);
export const tooFew = (m: Match, t: Tick) => online(m, t).length < minPlayers;

/** True once a player has been away for longer than a reload takes. They keep their seat and their score. */
export const isGone = (t: Tick, p: Player) => p.missedCalls >= 3 && !t.player(p.number)?.online;

/** Tells the game to go on without a player who is gone, or has left. */
type GoOn = (m: Match, t: Tick, number: number) => void;
export const rollCall = (goOn: GoOn) =>
  timer(RollCall, (m: Match, t) => {
    m.timers.push(t.after(rollCallSeconds, RollCall, {}));
    if (online(m, t).length === 0) return; // they may share a network that is down
    for (const p of m.players) p.missedCalls = t.player(p.number)?.online ? 0 : Math.min(p.missedCalls + 1, 3);
    for (const p of m.players) if (isGone(t, p)) goOn(m, t, p.number);
  });

export function open(m: Match): void {
  if (m.options.laps === 0) m.options = Options({ laps: 3, seconds: 80 }); // after a rematch, they are kept
}

/** Runs for a newcomer, in any phase, and for everybody after a rematch. */
export function join(m: Match, t: Tick, member: Member, entry: Entry): void {
  m.players.push(Player({ number: member.number }));
  if (m.profiles.has(member.number)) return;
  const taken = [...m.profiles.values()].map((other) => other.face);
  let face = entry.face < faces && !taken.includes(entry.face) ? entry.face : 0;
  while (taken.includes(face)) face++;
  m.profiles.set(member.number, Profile({ face }));
  rename(m, t, member);
  post(m, t, 'news', member.number, 'has joined');
}

/** A second Sam becomes Sam 2. */
export function rename(m: Match, _: Tick, { number, name }: Member): void {
  const profile = m.profiles.get(number)!;
  const taken = [...m.profiles.values()].filter((other) => other !== profile).map((other) => plain(other.name));
  profile.name = name;
  for (let n = 2; taken.includes(plain(profile.name)); n++) profile.name = `${name} ${n}`;
}

export const leave = (goOn: GoOn) => (m: Match, t: Tick, number: number) => {
  m.players = m.players.filter((p) => p.number !== number);
  m.profiles.delete(number);
  if (m.phase === 'podium') countVotes(m, t);
  else if (m.phase !== 'lobby' && m.players.length < minPlayers) finish(m, t);
  else goOn(m, t, number);
};

export const setOptions = command(Options, (m: Match, t, from, options) => {
  if (from !== t.roomHost()) return refuse('Only the host can change the settings.');
  const onlyLock = options.laps === m.options.laps && options.seconds === m.options.seconds;
  if (m.phase !== 'lobby' && !onlyLock) return refuse('The game has started.');
  if (options.laps < 1 || options.laps > 5) return refuse('Choose 1 to 5 rounds.');
  if (options.seconds < 30 || options.seconds > 180) return refuse('Choose 30 to 180 seconds.');
  m.options = options;
  t.lock(options.locked);
}, { duringPause: true });

export const kick = command(uint32, (m: Match, t, from, number) => {
  if (from !== t.roomHost()) return refuse('Only the host can remove a player.');
  if (number === from || !playerOf(m, number)) return refuse('Choose another player.');
  post(m, t, 'news', number, 'was removed by the host');
  t.kick(number, 'The host has removed you from the room.');
}, { duringPause: true });

/** The command that leaves the lobby, and calls begin. */
export const start = (begin: (m: Match, t: Tick) => void) =>
  command(nothing, (m: Match, t, from) => {
    if (from !== t.roomHost()) return refuse('Only the host can start the game.');
    if (m.phase !== 'lobby') return refuse('The game has started.');
    if (tooFew(m, t)) return refuse(`It takes ${minPlayers} players.`);
    begin(m, t);
  });

/** Ends the game. Only commands with duringPause run on the podium. */
export function finish(m: Match, t: Tick): void {
  for (const id of m.timers) t.cancel(id); // one may be due in this very tick
  m.phase = 'podium';
  const best = Math.max(1, ...m.players.map((p) => p.score));
  const winners = m.players.filter((p) => p.score === best).map((p) => p.number);
  for (const number of winners) m.profiles.get(number)!.wins++;
  m.podium = new Map(m.players.map(({ number, score }) => [number, { ...m.profiles.get(number)!, score }]));
  t.end({ winners });
}

export const rematch = command(nothing, (m: Match, t, from) => {
  const p = playerOf(m, from);
  if (!p || !t.intermission) return refuse('The game is not over.');
  p.wantsRematch = true;
  countVotes(m, t);
}, { duringPause: true });

function countVotes(m: Match, t: Tick): void {
  if (t.intermission && online(m, t).every((p) => p.wantsRematch)) t.end(); // cuts the pause short
}
