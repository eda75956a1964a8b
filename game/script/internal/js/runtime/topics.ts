// Writes the keys of topics, which logic/topics.go reads.

import type { TopicKey } from '../game/topics.ts';
import type { Writer } from './buffer.ts';

/** Returns a value that must be the result of `Topic.of`. `name` is what an error calls it. */
export function checkKey(value: unknown, name: string): TopicKey {
  const { topic, key } = (value ?? {}) as Partial<TopicKey>;
  if (typeof topic?.name === 'string' && typeof key === 'string') return { topic, key };
  throw new TypeError(`${name} must be a topic with a key, such as Chat.of('global')`);
}

export function writeKey(to: Writer, { topic, key }: TopicKey): void {
  to.string(topic.name);
  to.string(key);
}

/** Writes the result of the handler `topics`. */
export function writeHeard(to: Writer, keys: unknown): void {
  if (!Array.isArray(keys)) throw new TypeError("topics must return a list, such as [Chat.of('global')]");
  to.uint32(keys.length);
  for (const key of keys) writeKey(to, checkKey(key, 'each element of the result of topics'));
}
