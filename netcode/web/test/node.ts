// A server for tests that script whole states.
import { decode, viewHash } from '../src/client/channel.js';
import { open } from '../src/client/messages.js';
import { frame, type KindSpec, tables, texts, welcome } from './frames.js';
import { OWN, type Rig } from './rig.js';

export const NEAR = 0x20000000;

export interface ServerRow { channel: number; id: number; kind: number; values: (number | string)[] }

/** A node that sends whole states and numbers texts in the order in which it meets them. */
export class Node {
  epoch = 0;
  tick = 100;
  private numbers = new Map<string, number>();

  constructor(readonly r: Rig, private kinds: KindSpec[]) {
    this.takeOver();
  }

  /** Lets the client in as a new owner would; with another field table as after a reload. */
  takeOver(table = this.kinds): void {
    if (this.epoch++ > 0) {
      this.r.socket.lose();
      this.r.pass(5);
    }
    this.numbers = new Map();
    this.kinds = table;
    this.r.socket.open();
    this.r.socket.say(welcome({ kinds: table, epoch: this.epoch, tick: this.tick }));
  }

  /** Waits for the next tick and sends its rows. */
  send(rows: ServerRow[]): void {
    this.tick++;
    this.r.pass(Math.max(0, Math.round(1000 + ((this.tick - 100) * 1000) / 30) - this.r.now));
    for (const channel of [OWN, NEAR, 0]) {
      const spec = { tick: this.tick, keyframe: true, epoch: this.epoch, channel, ...this.encode(rows, channel) };
      const hash = viewHash(decode(new Map(), open(frame(spec)), 1, this.tick, tables(this.kinds)));
      this.r.socket.say(frame({ ...spec, hash }));
    }
  }

  private encode(all: ServerRow[], channel: number) {
    const out = { rows: [] as number[], small: [] as number[], wide: [] as number[] };
    let last = 0;
    for (const row of all.filter((r) => r.channel === channel).sort((a, b) => a.id - b.id)) {
      const gap = row.id - last;
      out.rows.push(...(gap < 128 ? [gap] : [(gap & 127) | 128, gap >> 7]), (2 << row.values.length) - 1);
      out.small.push(row.kind, ...row.values.map(() => -128));
      out.wide.push(...row.values.map((v) => (typeof v === 'string' ? this.text(v) : v)));
      last = row.id;
    }
    return out;
  }

  private text(s: string): number {
    if (!this.numbers.has(s)) {
      this.numbers.set(s, this.numbers.size + 1);
      this.r.socket.say(texts({ [this.numbers.size]: s }));
    }
    return this.numbers.get(s)!;
  }
}
