// Redundant connections hide packet loss. A lost TCP packet holds up all that follows it, so while a connection stalls
// now and then, three more bring copies of its messages and take copies of its samples, in turn. The main connection
// still carries everything: they may fail at any time.

import { LossPolicy, Reorder } from './loss.js';
import { encode, MAX_SAMPLES, open, type SampleData } from './messages.js';
import type { SocketLike } from './socket.js';

const CONNECTIONS = 3;

export interface RedundancyEvents {
  /** Makes a socket to the address of the main connection; may throw. */
  makeSocket(): SocketLike;
  /** The next message of the main connection, from whichever connection had it first. */
  received(data: ArrayBuffer): void;
}

interface Extra {
  readonly ws: SocketLike;
  /** Whether it has brought something. */
  carries: boolean;
  /** The last sample that was sent on it. */
  lastSample: number;
}

/** Belongs to one main connection, from its welcome on. */
export class Redundancy {
  readonly policy = new LossPolicy();
  private readonly order = new Reorder();
  private extras: Extra[] = [];
  private turn = 0;
  private over = false;

  constructor(
    private readonly now: () => number,
    private readonly events: RedundancyEvents,
  ) {}

  /** How many redundant connections work. */
  get working(): number {
    return this.extras.filter((x) => x.carries).length;
  }

  /** Takes a message of the main connection. */
  fromMain(data: ArrayBuffer): void {
    this.policy.noteMessage(this.now(), data.byteLength);
    this.order.direct(data);
    this.handOn();
  }

  /** Opens or closes the connections as the policy says. The token is the newest resume token. */
  tend(token: string): void {
    if (this.over || !this.policy.wanted(this.now())) this.closeAll();
    else if (this.extras.length === 0) this.openAll(token);
  }

  /** Sends, on the connection whose turn it is, the unanswered samples that it has not had, and the newest tick. */
  sendCopy(after: (seq: number) => SampleData[], ackTick: number): void {
    const working = this.extras.filter((x) => x.carries);
    const extra = working[this.turn++ % working.length];
    if (!extra) return;
    const samples = after(extra.lastSample).slice(0, MAX_SAMPLES);
    extra.lastSample = samples.at(-1)?.seq ?? extra.lastSample;
    extra.ws.send(encode({ samples, ackTick }));
  }

  /** The main connection is over. */
  stop(): void {
    this.over = true;
    this.closeAll();
  }

  private handOn(): void {
    for (let data; !this.over && (data = this.order.nextInOrder()); ) this.events.received(data);
    this.policy.compared(this.now(), this.order.copiesAhead);
  }

  private openAll(token: string): void {
    try {
      while (this.extras.length < CONNECTIONS) {
        const ws = this.events.makeSocket();
        const extra = { ws, carries: false, lastSample: 0 };
        this.extras.push(extra);
        ws.binaryType = 'arraybuffer';
        ws.onopen = () => ws.send(encode({ hello: { redundant: token } }));
        ws.onmessage = ({ data }: { data: ArrayBuffer }) => this.fromExtra(extra, data);
        ws.onclose = ws.onerror = () => this.extras.includes(extra) && this.giveUp();
      }
    } catch {
      this.giveUp();
    }
  }

  private fromExtra(extra: Extra, data: ArrayBuffer): void {
    try {
      const { firstCopy, copies } = open(data);
      if (!copies) return; // a move or a bye, which the close follows
      extra.carries = true;
      this.order.copied(firstCopy, copies);
    } catch {
      this.giveUp();
    }
    this.handOn();
  }

  private giveUp(): void {
    this.policy.backOff(this.now());
    this.closeAll();
  }

  private closeAll(): void {
    for (const { ws } of this.extras.splice(0)) {
      ws.onopen = ws.onmessage = ws.onclose = null;
      try {
        ws.close(1000);
      } catch {
        // A socket that never opened may refuse; it is gone either way.
      }
    }
  }
}
