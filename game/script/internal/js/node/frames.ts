// The other half of engine/frame.go.

import { readSync } from 'node:fs';
import { Reader, Writer } from '../runtime/buffer.ts';
import { uninterrupted, writeAll } from './channel.ts';

export const headerSize = 16;

export const enum Kind {
  Request = 1,
  Answer,
  Drop,
  Inspect,
  Ready,
  Unfit,
  Response,
  Question,
  Running,
  Stuck,
  Looping,
  Bloated,
  Memory,
}

export const enum Flag {
  Last = 1 << 30,
  Announce = 1 << 29,
  TimeInput = 1 << 28,
  Limit = (1 << 28) - 1,
}

/** A frame from the node. Its body is in `from`, between `start` and `end`. */
export interface Frame {
  readonly session: number;
  readonly kind: Kind;
  readonly value: number;
  readonly from: Reader;
  readonly start: number;
  readonly end: number;
}

const own = process; // game logic has no such global

/** Ends the process from any thread, also while a handler loops. */
export function exit(): never {
  for (;;) own.kill(own.pid, 'SIGKILL');
}

const inputSize = 1 << 18;

/** Reads frames. The memory of one stays as it is until a call with `reuse`. */
export class Input {
  private from = new Reader(new Uint8Array(inputSize));
  private start = 0; // of the next frame
  private end = 0; // of what has been read

  constructor(private readonly pipe: number) {}

  /** Reports whether `next` would not have to wait. */
  hasFrame(): boolean {
    return this.end - this.start >= this.needed();
  }

  private needed(): number {
    return headerSize + (this.end - this.start >= 4 ? this.from.view.getUint32(this.start, true) : 0);
  }

  /** Waits for a frame, and ends the process at the end of the input. `reuse` says that no earlier one is in use. */
  next(reuse: boolean): Frame {
    while (!this.hasFrame()) {
      this.makeRoom(reuse);
      this.end += this.read() || exit();
    }
    const { from, start } = this;
    this.start += this.needed();
    return {
      session: from.view.getUint32(start + 4, true),
      kind: from.view.getUint32(start + 8, true),
      value: from.view.getUint32(start + 12, true),
      from,
      start: start + headerSize,
      end: this.start,
    };
  }

  /** Returns the number of new bytes, or 0 if the node has gone. */
  private read(): number {
    const { bytes } = this.from;
    try {
      return uninterrupted(() => readSync(this.pipe, bytes, this.end, bytes.length - this.end, null));
    } catch {
      return 0;
    }
  }

  private makeRoom(reuse: boolean): void {
    const { bytes } = this.from;
    const needed = this.needed();
    if (!reuse && this.start + needed <= bytes.length) return;
    if (reuse && needed <= bytes.length) {
      bytes.copyWithin(0, this.start, this.end);
    } else {
      this.from = new Reader(new Uint8Array(Math.max(inputSize, 2 * needed)));
      this.from.bytes.set(bytes.subarray(this.start, this.end));
    }
    this.end -= this.start;
    this.start = 0;
  }
}

/** The pipe to the node, which the threads of an engine share. */
export interface Outlet {
  readonly pipe: number;
  /** Has one element in shared memory, which is 1 while a thread writes. */
  readonly lock: Int32Array;
}

/** Collects frames, so that several share a system call. */
export class Output extends Writer {
  private start = 0; // of the frame that is being written

  constructor(private readonly outlet: Outlet) {
    super();
  }

  begin(): void {
    this.start = this.reserve(headerSize);
  }

  end(session: number, kind: Kind, value: number): void {
    const { view, start } = this;
    view.setUint32(start, this.at - start - headerSize, true);
    view.setUint32(start + 4, session, true);
    view.setUint32(start + 8, kind, true);
    view.setUint32(start + 12, value, true);
  }

  /** Writes the frames whole. If `valid` returns false once no other thread can write, it drops them instead. */
  flush(valid?: () => boolean): boolean {
    const { pipe, lock } = this.outlet;
    while (Atomics.exchange(lock, 0, 1) === 1) Atomics.wait(lock, 0, 1, 1); // rare, so nobody notifies
    const written = valid?.() ?? true;
    try {
      if (written) writeAll(pipe, this.bytes, this.at);
    } catch {
      exit();
    }
    Atomics.store(lock, 0, 0);
    this.at = 0;
    return written;
  }

  /** Sends a frame at once, after those that wait, unless it is no longer `valid`; see `flush`. */
  send(session: number, kind: Kind, value: number, body = '', valid?: () => boolean): boolean {
    this.begin();
    const bytes = Buffer.from(body);
    const at = this.reserve(bytes.length);
    this.bytes.set(bytes, at);
    this.end(session, kind, value);
    return this.flush(valid);
  }
}
