import { arrival, command, nothing, outcome, own, type Refusal, refuse, string } from 'overtime/game';
import { Descend, Notice, partySize, Return } from '../hero/travel.ts';
import { moveTo } from '../level/level.ts';
import { write } from './chat.ts';
import type { Town, Villager } from './state.ts';

function admit(m: Town, v: Villager, party: string): Refusal | void {
  if (v.party === party) return;
  const members = m.members(party);
  if (!members[0]) return refuse('that party is not in town');
  if (members.length >= partySize) return refuse('that party is full');
  v.party = party;
  v.partyID = members[0].partyID;
}

export const joinParty = command(string, (m: Town, _, player, party) => admit(m, m.villager(player)!, party));

export const leaveParty = command(nothing, (m: Town, t, player) => m.villager(player)!.foundParty(t));

/** Sends a party into its crypt, which is new unless members are below. Those who are offline can follow later. */
export const descend = command(nothing, (m: Town, t, player) => {
  const v = m.villager(player)!;
  if (!v.reaches(m.gate)) return refuse('go to the gate first');
  const members = m.members(v.party).filter((member) => t.player(member.number)?.online && !member.leaving);
  if (members.length === 0) return;
  for (const member of members) member.leaving = true;
  Descend.send(t, { game: 'crypt', name: v.party }, { party: v.party }, ...members.map((member) => member.number));
});

/** After a failure the party is still here, and can try again. */
export const descended = outcome(Descend, (m: Town, t, _, result) => {
  if (result.ok) return;
  t.log(`a party cannot descend: ${result.error}`);
  for (const v of m.villagers.filter(({ number }) => result.players.includes(number))) {
    v.leaving = false;
    t.send(own(v.number), Notice, { text: `The gate is stuck: ${result.error}. Try again.` });
  }
});

/** Runs after join for players who come back from the crypt. */
export const returned = arrival(Return, (m: Town, t, report, { players }) => {
  const villagers = players.map((number) => m.villager(number)!);
  for (const v of villagers) {
    if (m.members(report.party).length === 0) v.party = report.party;
    admit(m, v, report.party); // if it has filled up meanwhile, they are on their own
    moveTo(v, m.freeSpot(t, m.gate));
  }
  if (report.victory) m.victories++;
  const names = villagers.map((v) => v.name).join(' and ');
  const text = report.victory ? `${names} defeated the Lich!` : `${names} came back from floor ${report.floor}`;
  write(m, t, { text, about: players.map((number) => t.player(number)!.id) });
});
