import {
  bool, command, cutText, grant, int32, list, map, type Of, own, playerSave, published, receive, refuse, rules, string,
  struct, type Tick, time, topic, uint32,
} from 'overtime/game';

const Chatter = struct('Chatter', { // the save
  ignored: list(string).show('all'), // players' ids
  mutedUntil: time.show('all'),
  nextLine: time,
});
const Plaza = struct('Plaza', { chatters: map(uint32, Chatter).show('own,player') });
type Plaza = Of<typeof Plaza>;

export const Line = struct('Line', { from: string, name: string, text: string, global: bool });
const GlobalChat = topic('global-chat', Line);

function deliver(m: Plaza, t: Tick, line: Of<typeof Line>): void {
  for (const [player, chatter] of m.chatters) {
    if (!chatter.ignored.includes(line.from)) t.send(own(player), Line, line);
  }
}

const say = command(struct('Say', { text: string, global: bool }), (m: Plaza, t, player, { text, global }) => {
  const chatter = m.chatters.get(player)!;
  if (t.now < chatter.mutedUntil) return refuse('you are muted');
  if (t.now < chatter.nextLine) return refuse('you are writing too fast');
  chatter.nextLine = t.now + 1000;
  const { id, name } = t.player(player)!;
  const line = { from: id, name, text: cutText(text, 200), global };
  if (global) return t.publish(GlobalChat.of(''), line);
  deliver(m, t, line);
});

const ignore = command(struct('Ignore', { id: string, on: bool }), (m: Plaza, _, player, { id, on }) => {
  const chatter = m.chatters.get(player)!;
  chatter.ignored = chatter.ignored.filter((other) => other !== id);
  if (!on) return;
  if (!/^[\w-]{1,64}$/.test(id)) return refuse('that is no id'); // a full save would have no room for a mute
  if (chatter.ignored.length >= 100) return refuse('you cannot ignore more players');
  chatter.ignored.push(id);
});

export const Mute = grant('mute', int32); // minutes; 0 ends a mute

const mute = receive(Mute, (m: Plaza, t, player, minutes) => {
  m.chatters.get(player)!.mutedUntil = t.now + minutes * 60_000;
});

export default rules(Plaza, {
  def: { name: 'plaza', version: 1, saves: true, clock: true },
  topics: () => [GlobalChat.of('')],
  commands: { say, ignore },
  handlers: [playerSave(Chatter), mute, published(GlobalChat, (m, t, _, line) => deliver(m, t, line))],
  messages: [Line],
  named() {},
  join(m, _, p) {
    m.chatters.set(p.number, Chatter());
  },
  leave(m, _, player) {
    m.chatters.delete(player);
  },
});
