import type { Handler } from './handlers.ts';
import { checkKind, handler } from './internal.ts';
import type { Tick } from './tick.ts';
import type { Type } from './types.ts';

/**
 * Carries values of the type `T` from one match to all that hear them, on any node. A publication arrives at most once,
 * and only in matches that are awake. What must arrive is a grant.
 */
export interface Topic<T> {
  /** 1 to 32 lower-case letters, digits and hyphens. */
  readonly name: string;
  /** The type of its values, which have up to 4 KiB as JSON. */
  readonly type: Type<T>;
  /** Returns one of its keys, such as `'global'` or a player's id, of up to 256 bytes. */
  of(key: string): TopicKey<T>;
}

/** What a match can hear, and publish to; see `Topic.of`. */
export interface TopicKey<T = unknown> {
  /** The topic. */
  readonly topic: Topic<T>;
  /** One of its keys. */
  readonly key: string;
}

/** Declares a topic. A game that publishes to it has a handler for it, or lists it in `publishes`. */
export function topic<T>(name: string, type: Type<T>): Topic<T> {
  checkKind('topic', name, type);
  const declared: Topic<T> = {
    name,
    type,
    of(key) {
      if (typeof key !== 'string') throw new TypeError(`a key of topic ${name} must be a string, not ${typeof key}`);
      return { topic: declared, key };
    },
  };
  return declared;
}

/**
 * Declares the handler for the publications of a topic whose keys `topics` lists, for `handlers`. It also runs between
 * rounds, and cannot publish. It decides which players are told, with `t.send`. If it throws, or the value does not fit
 * its type, only that delivery is lost.
 */
export function published<S, T>(
  of: Topic<T>,
  run: (state: S, t: Tick, key: string, value: T) => void,
): Handler<S, 'published'> {
  if (typeof of?.of !== 'function') throw new TypeError('published takes the result of topic(...), without a key');
  return handler('published', run, { argument: of.type, topic: of });
}
