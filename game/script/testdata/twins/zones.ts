// The twin of game/gametest/example_topics_test.go. The manual quotes it.

import { command, list, own, published, rules, string, struct, topic, uint32 } from 'overtime/game';

const Hero = struct('Hero', { number: uint32.show('player'), guild: string });

const Zone = struct('Zone', { heroes: list(Hero).show('all') });

// A line of the chat. `to` is the guild whose members get it, or ''.
export const Line = struct('Line', { from: string, to: string, text: string });

export const Chat = topic('chat', Line);

const guilds: Record<string, string> = { ada: 'owls', bob: 'foxes' }; // a real game has these in its saves

export const zones = rules(Zone, {
  def: { name: 'zone', version: 1 },
  // What a zone hears: the lines for everybody, and those for its own players' guilds.
  topics: (m) => [Chat.of(''), ...m.heroes.map((h) => Chat.of(h.guild))],
  commands: {
    // If the player sends too much, they get the refusal.
    say: command(Line, (_, t, player, line) => {
      line.from = t.player(player)?.name ?? '';
      return t.publish(Chat.of(line.to), line);
    }),
  },
  handlers: [
    // Runs in each zone that hears the key, also in the one that has published the line.
    published(Chat, (m, t, key, line) => {
      for (const h of m.heroes) {
        if (key === '' || key === h.guild) t.send(own(h.number), Line, line);
      }
    }),
  ],
  messages: [Line],
  named() {},
  join(m, _, p) {
    m.heroes.push(Hero({ number: p.number, guild: guilds[p.id] ?? '' }));
  },
  leave(m, _, player) {
    m.heroes = m.heroes.filter((h) => h.number !== player);
  },
});
