// What a client sends: samples, commands, and acknowledgements of what it has received.

import type { Connection } from './connection.js';
import { encode, type Outgoing, type ServerMessage, type Welcome } from './messages.js';
import { Commands, Inbox, Samples } from './outbox.js';
import { CommandPacer, MESSAGE_MS } from './pacing.js';
import type { Picture } from './picture.js';

/** Time between requests for a keyframe, ms. */
const KEYFRAME_MS = 1000;
/** Ticks after which an acknowledgement goes out by itself when no sample carries one. */
const ACK_TICKS = 2;
/** The same in bytes of reliable messages: the server takes no commands while many are unacknowledged. */
const ACK_BYTES = 16 << 10;
/** At the end, the commands that would leave within this time leave at once, ms: the server's burst has room. */
const LAST_COMMANDS_MS = 100;

export class Sender {
  samples = new Samples();
  commands = new Commands();
  inbox = new Inbox();
  private readonly pacer = new CommandPacer();
  private commandRate = 0;
  private flushTimer: ReturnType<typeof setTimeout> | undefined;
  private keyframeAsked = -Infinity;
  private ackedTick = 0;
  private unackedBytes = 0;
  private afterCommands: (() => void) | undefined;

  constructor(
    private readonly connection: Connection,
    private readonly picture: Picture,
  ) {}

  /** A connection begins. was is the welcome of the one before. */
  welcomed(w: Welcome, was: Welcome | undefined): void {
    const seat = was?.match === w.match && was.player === w.player;
    if (was && !seat) { // what was numbered for another seat means nothing here
      this.samples = new Samples();
      this.commands = new Commands();
    }
    if (!seat) this.inbox.restart(w.message);
    this.samples.restart(w.sample);
    this.commands.restart(w.command, !seat);
    this.commandRate = w.commandRate ?? 0;
    this.keyframeAsked = -Infinity;
  }

  /** Drops all that was for the match before a transfer. */
  moved(): void {
    this.samples = new Samples();
    this.commands = new Commands();
    this.inbox = new Inbox();
    this.ackedTick = this.commandRate = 0;
  }

  stop(): void {
    clearTimeout(this.flushTimer);
    this.flushTimer = undefined;
  }

  /** Puts reliable messages into the inbox, and calls deliver after each. */
  takeMessages(m: ServerMessage, isQuiet: boolean, deliver: () => void): void {
    for (const x of m.messages) {
      this.unackedBytes += x.data.length;
      this.inbox.accept(x);
      deliver();
    }
    // The next frame of a quiet match is seconds away, and a page that reloads before it would get them again.
    if (this.unackedBytes >= ACK_BYTES || (isQuiet && m.messages.length > 0)) this.acknowledge();
  }

  /** Drops the samples and commands that the newest state answers. */
  dropAnswered(): void {
    const ack = this.picture.view.one('overtime.ack');
    if (!ack) return;
    this.samples.answered(ack['sample'] ?? 0);
    this.commands.answered(ack['command'] ?? 0);
  }

  /** Acknowledges the newest state, unless a sample has lately. */
  acknowledgeFrame(): void {
    if (Math.abs(this.picture.view.tick - this.ackedTick) < ACK_TICKS) return; // the match may have gone back
    this.acknowledge();
    if (this.samples.unanswered === 0) this.sendCopy(); // else one leaves with every sample
  }

  /** Sends the acknowledgements, alone or in a message. */
  acknowledge(o: Outgoing = {}): void {
    this.send({ ...o, ...this.acks() });
  }

  sendLastCommands(): void {
    this.sendCommands(this.connection.now() + LAST_COMMANDS_MS);
  }

  /** Sends the commands at their pace, and calls f once the last one has left. A later call replaces f. */
  drain(f: () => void): void {
    this.afterCommands = f;
    this.sendLastCommands();
    this.flush();
  }

  sendCopy(): void {
    this.connection.redundancy?.sendCopy((seq) => this.samples.after(seq), this.picture.view.received);
  }

  askKeyframe(): void {
    if (this.connection.now() - this.keyframeAsked < KEYFRAME_MS) return;
    this.keyframeAsked = this.connection.now();
    this.send({ keyframe: true });
  }

  private acks(): Outgoing {
    this.ackedTick = this.picture.view.received;
    this.unackedBytes = 0;
    return { ackTick: this.ackedTick, ackMessage: this.inbox.last };
  }

  send(o: Outgoing): void {
    this.connection.send(encode(o));
    if (o.samples || o.command || o.keyframe) this.connection.expectFrame();
  }

  /** Sends what is waiting: samples in batches, then commands in order. */
  flush(): void {
    if (!this.connection.works) return;
    for (let batch = this.samples.take(); batch.length > 0 && !this.afterCommands; batch = this.samples.take()) {
      this.send({ samples: batch, ...this.acks() });
    }
    this.sendCommands(this.connection.now());
    if (!this.commands.upcoming || this.commandRate === 0) { // without a rate, only an answer lets more leave
      const f = this.afterCommands;
      this.afterCommands = undefined;
      f?.();
      return;
    }
    this.flushTimer ??= setTimeout(() => {
      this.flushTimer = undefined;
      this.flush();
    }, MESSAGE_MS);
  }

  /** Sends the commands that the pacer allows at a time. */
  private sendCommands(now: number): void {
    const next = () => this.pacer.nextMessage(this.commands, this.commandRate, now);
    for (let m = next(); m; m = next()) this.send(m);
  }
}
