// The engine of a prediction module: package predictor calls it, on the page's thread.

import type { Game } from '../game/rules.ts';
import { Reader, Writer } from '../runtime/buffer.ts';
import type { Linker } from '../runtime/codec.ts';
import { type Host, Runtime, type Session } from '../runtime/runtime.ts';
import { textOfThrown } from '../runtime/thrown.ts';
import { current } from './load.ts';
import { PrivateError, whilePredicting } from './private.ts';
import { LazyProgram } from './state.ts';

/** What package predictor exports for its engine. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  /** Takes a question of so many bytes, and gives the answer. It returns 0 if the tick has been given up. */
  question(length: number): number;
  /** Returns the address of the copy of a field of the state. */
  field(index: number): number;
}

const dropped = new Error('the tick has been given up');

class Engine implements Host {
  readonly out = new Writer();
  readonly progress = new Int32Array(1);
  readonly timesInput = false;
  readonly program: LazyProgram;
  readonly runtime: Runtime;
  readonly request = new Writer();
  /** Takes what the module gives: a request, or the answer to a question. */
  inbox = this.request;

  private readonly answer = new Writer();
  private view = new Reader(new Uint8Array());

  constructor(
    game: Game<unknown>,
    codecs: Linker,
    private readonly exports: () => Exports,
  ) {
    this.program = new LazyProgram(game, codecs, (index) => this.memory(exports().field(index)));
    this.runtime = new Runtime([this.program], this);
  }

  /** Returns the module's memory at an address. It is valid until the module runs again. */
  memory(at: number): Reader {
    if (this.view.bytes.length === 0) this.view = new Reader(new Uint8Array(this.exports().memory.buffer)); // has grown
    this.view.at = at >>> 0;
    return this.view;
  }

  explain(thrown: unknown): [text: string, at: string] {
    if (thrown instanceof PrivateError) return [`${thrown.message}; ${whilePredicting}`, ''];
    return [textOfThrown(thrown), ''];
  }

  worked(): number {
    return 0; // a page blames nobody
  }

  ask(): Reader {
    this.inbox = this.answer;
    const answered = this.exports().question(this.out.at);
    this.inbox = this.request;
    this.out.at = 0;
    if (!answered) throw dropped;
    return new Reader(this.answer.bytes);
  }
}

/** Returns the imports for one instance of the module, which is what the client expects of a game's script. */
export function connect(game: Game<unknown>, codecs: Linker, exports: () => Exports): Record<string, unknown> {
  const engine = new Engine(game, codecs, exports);
  const { out, program, request, runtime } = engine;
  const sessions = new Map<number, Session>();
  const take = (from: Writer, at: number) => engine.memory(at).bytes.set(from.bytes.subarray(0, from.at), at >>> 0);
  return {
    give(at: number, length: number): void {
      const { inbox } = engine;
      inbox.at = 0;
      inbox.reserve(length);
      inbox.bytes.set(engine.memory(at).bytes.subarray(at >>> 0, (at >>> 0) + length));
    },
    take: (at: number) => take(out, at),
    isEager: (field: number) => program.fields[field]!.eager,
    changes: () => program.changes.at,
    takeChanges(at: number): void {
      take(program.changes, at);
      program.changes.at = 0;
    },
    describe(): number {
      out.at = 0;
      out.string(program.describe(() => undefined));
      return out.at;
    },
    serve(id: number, last: number): number {
      const session = sessions.get(id) ?? {};
      sessions.set(id, session);
      current.runtime = runtime;
      out.at = 0;
      runtime.serve(session, new Reader(request.bytes), request.at, last !== 0);
      return out.at;
    },
    drop: (id: number) => void sessions.delete(id),
  };
}
