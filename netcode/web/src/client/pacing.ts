// Paces commands to stay below the server's rate limits. Occasional ones leave at once, frequent ones in batches.
// The same as netcode/client/commands.go.

import { MAX_COMMAND, type Outgoing } from './messages.js';
import type { Commands } from './outbox.js';

/** Time that one message costs, ms, and messages that may leave at once. */
export const MESSAGE_MS = 25;
const MESSAGE_BURST = 16;
/** Bytes a millisecond and at once, and the bytes that the server adds for each command. */
const BYTE_RATE = 15.36;
const BYTE_BURST = 96 << 10;
const OVERHEAD = 16;
/** Commands of one message: a burst of full messages must fit into the server's burst of 500 commands. */
const MAX_BATCH = 24;
/** Bytes of the commands after the first, with two bytes of length for each. */
const MAX_MORE_BYTES = 2048;
/** Unanswered commands on their way to a server that takes no batches. */
const UNBATCHED_WINDOW = 64;

export class CommandPacer {
  /** When the two token buckets are full again, ms. */
  private messagesFull = 0;
  private bytesFull = 0;

  /** Takes the commands for one message; undefined if none may leave now. rate is that of the welcome. */
  nextMessage(commands: Commands, rate: number, now: number): Outgoing | undefined {
    const burst = BYTE_BURST - (commands.upcoming?.length ?? 0);
    const blocked = rate === 0
      ? commands.inFlight >= UNBATCHED_WINDOW
      : this.messagesFull - now > (MESSAGE_BURST - 1) * MESSAGE_MS || this.bytesFull - now > burst / BYTE_RATE;
    const command = blocked ? undefined : commands.take();
    if (!command || rate === 0) return command && { command };
    const moreCommands: Uint8Array[] = [];
    const limit = Math.min(MAX_BATCH, Math.floor((rate * MESSAGE_MS) / 1000));
    let size = 0;
    for (let c = commands.upcoming; c && moreCommands.length + 1 < limit; c = commands.upcoming) {
      if (size + 2 + c.length > MAX_MORE_BYTES || c.length > MAX_COMMAND) break;
      size += 2 + c.length;
      moreCommands.push(commands.take()!.data);
    }
    const counted = command.data.length + OVERHEAD + size + (OVERHEAD - 2) * moreCommands.length;
    this.messagesFull = Math.max(this.messagesFull, now) + MESSAGE_MS;
    this.bytesFull = Math.max(this.bytesFull, now) + counted / BYTE_RATE;
    return { command, moreCommands };
  }
}
