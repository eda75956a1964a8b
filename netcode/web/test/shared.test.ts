// Code that takes any match with certain commands. The compiler does most of the checking.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GameTypes, TypedMatch, WithCommands } from '../src/index.js';
import { FakeClient } from './fakeclient.js';

interface Bag {
  drop: { argument: { slot: number }; reply: number };
  drink: { argument: Record<string, never>; reply: void };
}

type MatchOf<C extends object> = TypedMatch<Omit<GameTypes, 'commands'> & { commands: C }>;

function tidy(match: WithCommands<Bag>): Promise<number> {
  match.send('drink');
  return match.call('drop', { slot: 2 });
}

test('a function takes the matches of all games that have its commands', async () => {
  const client = new FakeClient({ state: ['$input'] });
  const town: MatchOf<Bag & { say: { argument: string; reply: void } }> = client.bind();
  const dropped = tidy(town);
  client.say({ id: client.sent[1]!.split(/[# ]/)[1], value: 5 });
  assert.deepEqual([client.sent[0], await dropped], ['drink', 5]);
});

export function misuse(
  bag: WithCommands<Bag>,
  lacking: MatchOf<Pick<Bag, 'drop'>>,
  otherArgument: MatchOf<Omit<Bag, 'drop'> & { drop: { argument: string; reply: number } }>,
  otherReply: MatchOf<Omit<Bag, 'drop'> & { drop: { argument: { slot: number }; reply: string } }>,
): void {
  // @ts-expect-error: a command is missing
  void tidy(lacking);
  // @ts-expect-error: it takes something else
  void tidy(otherArgument);
  // @ts-expect-error: it returns something else
  void tidy(otherReply);
  // @ts-expect-error: not every such match has it
  bag.send('say', 'hello');
  // @ts-expect-error: the argument is missing
  bag.send('drop');
}
