// What the modules of overtime/game share with each other and with the runtime. Games cannot import it.

import type { Grant } from './grants.ts';
import type { Handler, HandlerDetails } from './handlers.ts';
import type { Destination, Transfer } from './transfers.ts';
import { shapeOf } from './types.ts';

/** Makes a handler. @internal */
export function handler<S, Role extends string>(
  role: Role,
  run: Handler<S, Role>['run'],
  details: HandlerDetails,
): Handler<S, Role> {
  if ('argument' in details) shapeOf(details.argument, `the type for ${role}`);
  if (typeof (run ?? details.alone) !== 'function' && role !== 'playerSave' && role !== 'options') {
    throw new TypeError(`${role} needs a function as its handler`);
  }
  return { role, run, details, site: new Error() };
}

/** What a tick has for the methods of transfers and grants. @internal */
export interface Sender {
  /** Is `Transfer.send`. */
  transfer(kind: Transfer<unknown>, to: Destination, data: unknown, players: number[]): void;
  /** Is `Grant.sendFrom`, or with `from` as `null`, `Grant.send`. */
  grant(kind: Grant<unknown>, from: string | null, to: string, value: unknown): void;
}

/** Checks the name and the type of a transfer, a grant or a topic. @internal */
export function checkKind(what: string, name: string, type: unknown): void {
  if (typeof name !== 'string' || !/^[a-z0-9-]{1,32}$/.test(name)) {
    throw new TypeError(`a ${what} has a name first, of 1 to 32 lower-case letters, digits and hyphens`);
  }
  shapeOf(type, `the type of ${what} ${name}`);
}
