// The code of docs/clients/publishing.md.
import { bind, connect, local } from '../src/index.js';

export async function playAlone() {
  const solo = await local({ bots: 3 });
  const match = bind(connect(await solo.enter({ name: 'Ada' })));
  return match;
}

export async function passAndPlay(show: (text: string) => void) {
  const table = await local({ settings: { goal: 10 }, onTrouble: ({ text }) => show(text) });
  const players = table.continued ? table.players : [{ name: 'Ada' }, { name: 'Bob' }];
  const seats = await Promise.all(players.map(async (player) => bind(connect(await table.enter(player)))));
  return seats;
}
