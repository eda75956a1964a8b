// Copies values between server.ts and its node as those of an engine, so that the game's types are checked in one way.

import type { Service } from '../game/handlers.ts';
import { plain } from '../game/json.ts';
import type { Game } from '../game/rules.ts';
import { type AnyType, nothing, type Shape, shapeOf, type Type } from '../game/types.ts';
import { Reader, Writer } from '../runtime/buffer.ts';
import { Program } from '../runtime/declare.ts';
import type { Copier } from '../server/link.ts';

const copiers = new WeakMap<Shape, Copier>();
const to = new Writer();

/** Routes answer with such values, and JSON.stringify would make `{}` of each Map and Set in them. */
function withToJSON(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Map || value instanceof Set) {
    Object.defineProperty(value, 'toJSON', { value: () => plain(value), writable: true, configurable: true });
  }
  for (const member of value instanceof Map ? value.values() : Object.values(value)) withToJSON(member);
  return value;
}

/** Its `type` is what script.Type reads. */
export function copierOf(type: AnyType): Copier {
  const shape = shapeOf(type, 'the type');
  const known = copiers.get(shape);
  if (known) return known;
  const service = { name: '', request: type, reply: type } as Service<unknown, unknown>;
  const game = { state: nothing as Type<unknown>, rules: { def: {}, services: [service] }, site: new Error() };
  const program = new Program(game as Game<unknown>);
  const codec = program.codecOf(type);
  const copier: Copier = {
    type: JSON.parse(program.describe(() => undefined)),
    read: (text) => withToJSON(codec.read(new Reader(Buffer.from(text, 'base64')))),
    write(value, name) {
      to.at = 0;
      codec.write(to, value, name);
      return Buffer.from(to.bytes.subarray(0, to.at)).toString('base64');
    },
  };
  copiers.set(shape, copier);
  return copier;
}
