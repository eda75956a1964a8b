// The engine of a local match: package localhost calls it, in a worker.

import type { Game } from '../game/rules.ts';
import { Reader, Writer } from '../runtime/buffer.ts';
import type { Linker } from '../runtime/codec.ts';
import { Program } from '../runtime/declare.ts';
import type { Wrapped } from '../runtime/globals.ts';
import { type Host, Runtime, type Session } from '../runtime/runtime.ts';
import { textOfThrown } from '../runtime/thrown.ts';
import { current, scope } from './load.ts';

/** Returns the answer to a session's question, or nothing if the tick has been given up. */
type Ask = (session: number, question: Uint8Array) => Uint8Array | undefined;

/** Runs the code of a game, and returns it with all of its rules. */
export async function loadWhole(wrapped: Wrapped): Promise<Game<unknown>> {
  let exported: Game<unknown> | undefined;
  await wrapped({ take: (value) => void (exported = value as typeof exported) }, ...Object.values(scope()));
  if (!exported?.rules) throw new TypeError('its default export must be the rules of one game');
  return exported;
}

const dropped = new Error('the tick has been given up');

class Engine implements Host {
  readonly out = new Writer();
  readonly progress = new Int32Array(1);
  readonly timesInput = false;
  readonly runtime: Runtime;
  answer: (question: Uint8Array) => Uint8Array | undefined = () => undefined;

  constructor(game: Game<unknown>, codecs: Linker) {
    this.runtime = new Runtime([new Program(game, () => codecs)], this);
  }

  get output(): Uint8Array {
    return this.out.bytes.subarray(0, this.out.at);
  }

  explain(thrown: unknown): [text: string, at: string] {
    return [textOfThrown(thrown), ''];
  }

  worked(): number {
    return 0; // nobody else is delayed
  }

  ask(): Reader {
    const answer = this.answer(this.output);
    this.out.at = 0;
    if (!answer) throw dropped;
    return new Reader(answer);
  }
}

/** Returns what the module expects of a game's script. */
export function connect(game: Game<unknown>, codecs: Linker): object {
  /** While a handler waits for an answer, the module may run another, such as a bot's, on the next engine. */
  const engines = [new Engine(game, codecs)];
  const sessions = new Map<number, Session>();
  let depth = 0;
  return {
    describe: () => engines[0]!.runtime.program.describe(() => undefined),
    serve(id: number, request: Uint8Array, last: boolean, ask: Ask): Uint8Array {
      const outer = current.runtime;
      const engine = (engines[depth++] ??= new Engine(game, codecs));
      const session = sessions.get(id) ?? {};
      sessions.set(id, session);
      current.runtime = engine.runtime;
      engine.answer = (question) => ask(id, question);
      engine.out.at = 0;
      try {
        engine.runtime.serve(session, new Reader(request), request.length, last);
        return engine.output.slice();
      } finally {
        if (last) sessions.delete(id);
        current.runtime = outer;
        depth--;
      }
    },
    drop: (id: number) => void sessions.delete(id),
  };
}
