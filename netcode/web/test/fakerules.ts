// A prediction module written by hand, for tests.
import type { Exports } from '../src/client/module.js';

export const MADE = 2 ** 31;

/** Rules: a body moves by its axis, and the button fires a shell that flies by 10. Body 1 and all shells are the player's. */
export class Fake implements Exports {
  memory = new WebAssembly.Memory({ initial: 1 });
  private rows: [number, number, number][] = [];
  private tick = 0;
  steps = 0;
  _initialize(): void {}
  setup = () => 0;
  room = () => 0;
  result = () => 32768;
  private get in(): Int32Array {
    return new Int32Array(this.memory.buffer, 0, 4096);
  }
  see(): void {
    const w = this.in;
    this.tick = w[0]!;
    this.rows = Array.from({ length: w[3]! }, (_, i) => [w[5 + 5 * i]!, w[6 + 5 * i]!, w[7 + 5 * i]!]);
  }
  play(to: number): number {
    const w = this.in;
    const samples = Array.from({ length: 1 + w[7]! }, (_, i) => [...w.subarray(i ? 1 + 7 * i : 0, (i ? 1 : 0) + 7 * (i + 1))]);
    let rows = this.rows.map((r) => [...r]);
    const step = (tick: number, buttons: number, axis: number) => {
      this.steps++;
      rows = rows.map(([id, kind, x]) => [id!, kind!, x! + (kind === 1 ? 10 : axis)]);
      if (buttons) rows.push([(MADE | tick) >>> 0, 1, rows[0]![2]!]);
    };
    for (let t = this.tick + 1; t <= to; t++) {
      const s = samples.filter((x) => x[0]! <= t).at(-1)!;
      step(t, s[0] === t ? s[2]! : 0, s[3]!);
    }
    const is = rows;
    const now = 8 + 7 * w[7]!;
    step(to + 1, w[now]!, w[now + 1]!);
    const out = new Int32Array(this.memory.buffer, 32768, 4096);
    let at = 1;
    for (const [id, kind, x] of rows) {
      const before = is.find((r) => r[0] === id);
      out.set([id!, kind!, before ? 3 : 2, ...(before ? [before[2]!] : []), x!], at);
      at += before ? 5 : 4;
    }
    out[0] = rows.length;
    return at;
  }
}
