// The engine of a prediction module: package predictor calls it, on the page's thread.

import type { Game } from '../game/rules.ts';
import { Reader, Writer } from '../runtime/buffer.ts';
import type { Linker } from '../runtime/codec.ts';
import { Program } from '../runtime/declare.ts';
import { type Host, Runtime, type Session } from '../runtime/runtime.ts';
import { current } from './load.ts';
import { PrivateError } from './private.ts';

/** What package predictor exports for its engine. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  /** Takes a question of so many bytes, and gives the answer. It returns 0 if the tick has been given up. */
  question(length: number): number;
}

const dropped = new Error('the tick has been given up');

class Engine implements Host {
  readonly out = new Writer();
  readonly progress = new Int32Array(1);
  readonly timesInput = false;
  readonly runtime: Runtime;
  /** What the module has given last. */
  given = new Uint8Array();

  constructor(
    game: Game<unknown>,
    codecs: Linker,
    private readonly exports: () => Exports,
  ) {
    this.runtime = new Runtime([new Program(game, () => codecs)], this);
  }

  explain(thrown: unknown): [text: string, at: string] {
    if (thrown instanceof PrivateError) return [`${thrown.message}; skip that code if t.predicting is true`, ''];
    try {
      return [String(thrown), ''];
    } catch {
      return ['an exception without a text', ''];
    }
  }

  worked(): number {
    return 0; // a page blames nobody
  }

  ask(): Reader {
    const answered = this.exports().question(this.out.at);
    this.out.at = 0;
    if (!answered) throw dropped;
    return new Reader(this.given);
  }
}

/** Returns the imports for one instance of the module, which is what the client expects of a game's script. */
export function connect(game: Game<unknown>, codecs: Linker, exports: () => Exports): Record<string, unknown> {
  const engine = new Engine(game, codecs, exports);
  const { out, runtime } = engine;
  const sessions = new Map<number, Session>();
  const memory = (at: number, length: number) => new Uint8Array(exports().memory.buffer, at >>> 0, length);
  return {
    give: (at: number, length: number) => void (engine.given = memory(at, length).slice()),
    take: (at: number) => memory(at, out.at).set(out.bytes.subarray(0, out.at)),
    describe(): number {
      out.at = 0;
      out.string(runtime.program.describe(() => undefined));
      return out.at;
    },
    serve(id: number): number {
      const session = sessions.get(id) ?? {};
      sessions.set(id, session);
      current.runtime = runtime;
      out.at = 0;
      runtime.serve(session, new Reader(engine.given), engine.given.length, true); // no request's memory is reused
      return out.at;
    },
    drop: (id: number) => void sessions.delete(id),
  };
}
