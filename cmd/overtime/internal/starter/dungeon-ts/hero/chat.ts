// What players say to each other, wherever they are.
import {
  bool, command, cutText, type Of, own, refuse, string, struct, type Tick, topic, type TopicKey,
} from 'overtime/game';

const lineBytes = 200;
const chatBurst = 5; // lines that a player can say at once; after that, one per second

/** A line on its way to other matches. `from` is the id of the player who has said it. */
const Speech = struct('Speech', { from: string, name: string, text: string });

/** The town and all crypts hear its key ''. */
export const Chat = topic('chat', Speech);

/** Its keys are the ids of players. */
export const Whispers = topic('whispers', Speech);

/** `to` is the id of a player. The whisper is lost if they are offline. */
const Whisper = struct('Whisper', { to: string, text: string });

/** A message with a line that no state keeps. */
export const Said = struct('Said', { name: string, text: string, private: bool });

interface Speaker {
  number: number;
  playerID: string;
  name: string;
  talksUntil: number;
}

function speak(t: Tick, speaker: Speaker, to: TopicKey, typed: string) {
  const text = cutText(typed.trim(), lineBytes);
  if (!text) return refuse('say something');
  const until = Math.max(speaker.talksUntil, t.n) + t.hz;
  if (until > t.n + chatBurst * t.hz) return refuse('you are talking too fast');
  speaker.talksUntil = until;
  return t.publish(to, { from: speaker.playerID, name: speaker.name, text });
}

/** Returns the commands say and whisper for a game. */
export function chatCommands<S>(speaker: (m: S, player: number) => Speaker) {
  return {
    say: command(string, (m: S, t, player, text) => speak(t, speaker(m, player), Chat.of(''), text)),
    whisper: command(Whisper, (m: S, t, player, { to, text }) => speak(t, speaker(m, player), Whispers.of(to), text)),
  };
}

/** Says what a match hears: the lines for everybody, and the whispers to its own players. */
export const chatKeys = (players: Speaker[]) => [Chat.of(''), ...players.map((p) => Whispers.of(p.playerID))];

/** Passes a whisper on to its recipient, unless they have just left. */
export function tell(t: Tick, players: Speaker[], to: string, { name, text }: Of<typeof Speech>): void {
  const recipient = players.find((p) => p.playerID === to);
  if (recipient) t.send(own(recipient.number), Said, { name, text, private: true });
}
