// The other half of copying/fields.go. A predicted tick gets each field of the state when it first uses it, and returns
// only those. So it does not pay for the rest of what the player sees.

import type { Game } from '../game/rules.ts';
import type { Shape } from '../game/types.ts';
import { type Reader, Writer } from '../runtime/buffer.ts';
import type { Codec, Linker } from '../runtime/codec.ts';
import { readRuns } from '../runtime/collection.ts';
import { Program } from '../runtime/declare.ts';

type State = Record<string, unknown>;

interface Field {
  readonly key: string;
  /** For errors. */
  readonly name: string;
  readonly codec: Codec;
  /** It comes with every request. A collection does, since that is only a handle. */
  readonly eager: boolean;
  /** Whether the present session has used it. */
  used: boolean;
  value: unknown;
}

function hasCollection({ kind, elem, fields = [] }: Shape): boolean {
  return kind === 'collection' || (!!elem && hasCollection(elem)) || fields.some(([, f]) => hasCollection(f.shape));
}

/** A game that has one session at a time. */
export class LazyProgram extends Program {
  readonly fields: readonly Field[];
  /** The fields of the last writeState, until the module takes them. */
  readonly changes = new Writer();

  private readonly properties: [key: string, PropertyDescriptor][] = [];

  /** `fetch` returns the copy of the field with an index. */
  constructor(game: Game<unknown>, codecs: Linker, fetch: (field: number) => Reader) {
    super(game, () => codecs);
    const { name, fields } = game.state.shape;
    this.fields = fields!.map(([key, type], i) => {
      const [codec, eager] = [this.codecOf(type), hasCollection(type.shape)];
      const f: Field = { key, name: `${name}.${key}`, codec, eager, used: false, value: undefined };
      const set = (value: unknown): unknown => ((f.used = true), (f.value = value));
      const get = (): unknown => (f.used ? f.value : set(codec.read(fetch(i))));
      this.properties.push([key, { get, set, enumerable: true, configurable: true }]);
      return f;
    });
  }

  override readState(from: Reader): State {
    for (const f of this.fields) {
      f.used = f.eager;
      f.value = f.eager ? f.codec.read(from) : undefined;
    }
    readRuns(this.hooks, from);
    // A new object, since a game may use it as the key of what it computes once in a tick.
    const state = Object.create(this.game.state.shape.class?.prototype ?? Object.prototype);
    for (const [key, property] of this.properties) Object.defineProperty(state, key, property);
    return state;
  }

  override writeState(to: Writer): void {
    const { changes, fields } = this;
    changes.at = 0;
    try {
      for (let i = 0; i < fields.length; i++) {
        const { eager, used, codec, value, name } = fields[i]!;
        if (eager) codec.write(to, value, name);
        if (eager || !used) continue;
        changes.uint32(i);
        const lengthAt = changes.reserve(4);
        codec.write(changes, value, name);
        changes.view.setUint32(lengthAt, changes.at - lengthAt - 4, true);
      }
    } catch (thrown) {
      changes.at = 0;
      throw thrown;
    }
  }
}
