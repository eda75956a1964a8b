// Carries the questions of overtime/server's node to package backend, and its answers back.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Answer } from '../server/link.ts';
import { pacer } from './pace.ts';

/** The questions of one function that the node has at a time. Further ones wait, so no function starves another. */
const maxAsked = 256;
/** Those that wait. Further ones are refused. */
const maxWaiting = 65_536;

interface Lane {
  asked: number;
  readonly waiting: Set<() => void>; // in order
  readonly turn: () => Promise<void>;
}

export class Questions {
  private readonly calls = new AsyncLocalStorage<{ id: number; name: string }>();
  private readonly lanes = new Map<string, Lane>();
  private readonly open = new Map<number, (answer: Answer) => void>();
  private lastID = 0;
  private refused = 0;

  constructor(private readonly send: (message: object) => void) {}

  /** Runs the call with an id of a function. Whatever that starts asks in its name. */
  during<T>(id: number, name: string, run: () => T): T {
    return this.calls.run({ id, name }, run);
  }

  async ask(method: string, fields: object): Promise<Answer> {
    const { id: call, name = '' } = this.calls.getStore() ?? {};
    const lane = this.lanes.get(name) ?? { asked: 0, waiting: new Set(), turn: pacer() };
    this.lanes.set(name, lane);
    if (lane.waiting.size >= maxWaiting) {
      const text = `${maxWaiting} calls of the node wait, so ${++this.refused} further ones have failed`;
      return { failure: { kind: 'refused', text } };
    }
    if (lane.asked < maxAsked) lane.asked++;
    else await new Promise<void>((resolve) => lane.waiting.add(resolve));
    try {
      const id = ++this.lastID;
      this.send({ question: { id, call, method, fields, ordered: method === 'publish' } });
      const answer = await new Promise<Answer>((resolve) => this.open.set(id, resolve));
      await lane.turn();
      return answer;
    } finally {
      const [next] = lane.waiting;
      if (next) {
        lane.waiting.delete(next);
        next();
      } else {
        lane.asked--;
      }
    }
  }

  answer(id: number, answer: Answer): void {
    this.open.get(id)?.(answer);
    this.open.delete(id);
  }
}
