// The other half of copying/fields.go. A predicted tick gets each field of the state when it first uses it, and returns
// only those. So it does not pay for the rest of what the player sees.

import type { Referent, Slot } from '../game/referent.ts';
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
  /** If it is a reference. Its value is then a slot. */
  readonly referent: Referent | undefined;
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
  private state: State = {};

  /** `fetch` returns the copy of the field with an index. */
  constructor(game: Game<unknown>, codecs: Linker, fetch: (field: number) => Reader) {
    super(game, () => codecs);
    const { name, fields } = game.state.shape;
    const isState = (value: object): boolean => value === this.state; // and not an object that is derived from it
    this.fields = fields!.map(([key, type], i) => {
      const [codec, eager] = [this.codecOf(type), hasCollection(type.shape)];
      const { referent } = type.shape;
      const f: Field = { key, name: `${name}.${key}`, codec, eager, referent, used: false, value: undefined };
      const use = (value: unknown): unknown => ((f.used = true), (f.value = value));
      const stored = (): unknown => (f.used ? f.value : use(codec.read(fetch(i))));
      const get = referent ? () => referent.read(stored() as Slot) : stored;
      function set(this: object, value: unknown): void {
        if (isState(this)) use(referent ? referent.slotFor(key, value) : value);
        else Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
      }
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
    this.state = Object.create(this.game.state.shape.class?.prototype ?? Object.prototype);
    for (const [key, property] of this.properties) Object.defineProperty(this.state, key, property);
    return this.state;
  }

  override inRange(): boolean {
    return this.fields.every(({ used, referent, codec, value }) => !used || referent || codec.inRange(value));
  }

  override writeState(to: Writer): void {
    this.within(this.state, undefined, () => this.writeFields(to));
  }

  private writeFields(to: Writer): void {
    const { changes, fields, properties, state } = this;
    changes.at = 0;
    try {
      for (let i = 0; i < fields.length; i++) {
        const { key, eager, used, referent, codec, name } = fields[i]!;
        // An unused field has changed only if it was deleted or redefined.
        if (!used && Object.getOwnPropertyDescriptor(state, key)?.get === properties[i]![1].get) continue;
        const value = referent ? referent.key(fields[i]!.value as Slot) : state[key];
        if (eager) {
          codec.write(to, value, name);
          continue;
        }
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
