// The twin of game.go, which has the comments.
import {
  all, arrival, bool, command, type Commands, input, int32, int8, list, nothing, type Of, options, own, playerSave,
  refuse, request, room, type Rules, rules, settings, string, struct, team, type Tick, timer, transfer, uint32,
} from 'overtime/game';

const password = 'zqcommand-none-gameqz';

function isAnswer(word: string): boolean {
  return word === 'zqrequest-none-gameqz';
}

const mark = (place: string, tag: string, owner: string) => `zq${place}-${tag}-${owner}qz`;

const texts = { none: string, own: string.show('own'), team: string.show('team'), all: string.show('all') };
const Secrets = struct('Secrets', texts);

function secrets(place: string, owner: string): Of<typeof Secrets> {
  const of = (tag: string) => mark(place, tag, owner);
  return { none: of('none'), own: of('own'), team: of('team'), all: of('all') };
}

const Numbers = struct('Numbers', {
  none: int32, own: int32.show('own'), team: int32.show('team'), all: int32.show('all'),
});
const Save = struct('Save', { ...texts, chest: list(Secrets).show('all') });
const Player = struct('Player', {
  number: uint32.show('player'),
  x: int32.show('linear'),
  secrets: Secrets.show('all'),
  numbers: Numbers.show('all'),
  save: Save.show('all'),
});
const Match = struct('Match', { players: list(Player).show('predict'), kept: list(Secrets) });
type Match = Of<typeof Match>;

const Note = struct('Note', { number: uint32.show('player'), secrets: Secrets.show('all') });
const Options = struct('Options', { none: string, all: string.show('all') });
const Brought = struct('Brought', { word: string });
const Alarm = struct('Alarm', { secrets: Secrets });
const Journey = transfer('journey', Secrets);

const seats = ['ann', 'amy', 'bob', 'stan'];

const playerOf = (m: Match, number: number) => m.players.find((p) => p.number === number);
const nameOf = (t: Tick, player: number) => t.player(player)!.name;
const note = (t: Tick, place: string, number: number) => ({ number, secrets: secrets(place, nameOf(t, number)) });

const speak = request(nothing, Note, (m: Match, t, player) => {
  const p = t.player(player)!;
  Object.assign(playerOf(m, player)!.save, secrets('save', p.name), { chest: [secrets('chest', p.name)] });
  t.send(all, Note, note(t, 'toall', player));
  t.send(team(p.team), Note, note(t, 'toteam', player));
  t.send(own(player), Note, note(t, 'toown', player));
  t.after(0.1, Alarm, { secrets: secrets('timer', p.name) });
  t.log(mark('log', 'none', p.name));
  return note(t, 'reply', player);
});

const open = command(string, (_m: Match, _t, _player, word) => (word === password ? undefined : refuse('wrong')));

const def = { version: 1, hz: 10, seats: 6, pause: 1, saves: true, saveName: 'hoard', watchable: true, replays: true };

const common: Omit<Rules<Match, Commands<Match>, object, Of<typeof Brought>>, 'def'> = {
  settings: settings(Options, {}, (m: Match, { none }) => void m.kept.push(Secrets({ none }))),
  options: options(Brought),
  door() {},
  listing: () => ({ all: mark('listing', 'all', 'stan') }),
  join(m, t, p, { word }) {
    m.kept.push(Secrets({ none: word.toUpperCase() }));
    t.setTeam(p.number, p.name.charCodeAt(0));
    const n = 73000000 + seats.indexOf(p.name);
    const numbers = { none: n, own: n + 100, team: n + 200, all: n + 300 };
    m.players.push(Player({ number: p.number, secrets: secrets('state', p.name), numbers }));
  },
  leave(m, _, player) {
    m.players = m.players.filter((p) => p.number !== player);
  },
  input: input(struct('Input', { x: int8 }), (m: Match, _, player, { x }) => {
    const p = playerOf(m, player);
    if (p) p.x += 4711 * x;
  }),
  commands: {
    speak,
    regret: command(nothing, (m: Match, t, player) => {
      const undone = note(t, 'undone', player);
      playerOf(m, player)!.secrets = undone.secrets;
      t.send(all, Note, undone);
      return refuse(mark('refusal', 'own', nameOf(t, player)));
    }),
    crash: command(nothing, (_, t, player) => {
      throw new Error(mark('panic', 'none', nameOf(t, player)));
    }),
    open,
    guess: request(string, bool, (_m, _t, _player, word) => isAnswer(word), { allowSpectators: true }),
    audit: request(nothing, string, (m: Match) => {
      const hidden = m.players.flatMap((p) => [p.secrets.none, p.numbers.none]);
      return [...m.kept.flatMap(Object.values), ...hidden].join(' ');
    }, { allowSpectators: true }),
    travel: command(nothing, (_, t, player) => {
      Journey.send(t, { game: 'hall', name: 'hall' }, secrets('transfer', nameOf(t, player)), player);
    }),
    end: command(nothing, (_, t, player) => t.end(note(t, 'round', player))),
    finish: command(nothing, (_, t, player) => t.finish(note(t, 'result', player))),
  },
  handlers: [
    playerSave(Save),
    timer(Alarm, (m: Match, _, alarm) => void m.kept.push(alarm.secrets)),
    arrival(Journey, (m: Match, _, brought) => void m.kept.push(brought)),
  ],
  messages: [Note],
  result: Note,
};

export default [
  rules(Match, {
    ...common,
    def: { ...def, name: 'vault' },
    room: room(struct('Wish', { host: string }), ({ host = '' }) => {
      return { none: mark('settings', 'none', host), all: mark('settings', 'all', host) };
    }),
  }),
  rules(Match, { ...common, def: { ...def, name: 'hall', worlds: true }, named() {} }),
];
