import {
  command, int32, list, nothing, type Of, playerSave, refuse, rules, string, struct, uint32,
} from 'overtime/game';

const Character = struct('Character', { name: string.show('all'), level: int32.show('all') });
const Account = struct('Account', { // the save
  characters: list(Character).show('own'),
  selected: string.show('all'), // the name of a character, or '' in the menu
});
const Camper = struct('Camper', { number: uint32.show('player'), account: Account.show('all') });
const Camp = struct('Camp', { campers: list(Camper).show('all') });

const accountOf = (m: Of<typeof Camp>, player: number) => m.campers.find((c) => c.number === player)!.account;
const named = (account: Of<typeof Account>, name: string) => account.characters.find((c) => c.name === name);

export default rules(Camp, {
  def: { name: 'camp', version: 1, saves: true },
  handlers: [playerSave(Account)],
  join(m, _, p) {
    m.campers.push(Camper({ number: p.number }));
  },
  leave(m, _, player) {
    m.campers = m.campers.filter((c) => c.number !== player);
  },
  commands: {
    create: command(string, (m, _, player, name) => {
      const account = accountOf(m, player);
      if (!/^[A-Za-z]{2,16}$/.test(name)) return refuse('a name has 2 to 16 letters');
      if (named(account, name)) return refuse('you already have a character with this name');
      if (account.characters.length >= 5) return refuse('you have no free slot');
      account.characters.push({ name, level: 1 });
    }),
    select: command(string, (m, _, player, name) => {
      const account = accountOf(m, player);
      if (!named(account, name)) return refuse('you have no such character');
      account.selected = name;
    }),
    train: command(nothing, (m, _, player) => {
      const account = accountOf(m, player);
      const character = named(account, account.selected);
      if (!character) return refuse('select a character first');
      character.level++;
    }),
  },
});
