// Requests to the prediction module, and its answers. The documentation of package game/page defines them.

import { axesOf, type Controls } from './messages.js';
import type { Exports } from './module.js';

/** The first word of a request. */
export const OP = {
  setup: 1, rows: 2, state: 3, samples: 4, frame: 5, message: 6, figures: 7, inspect: 8, adopt: 9, sent: 10,
} as const;

const float = new Float64Array(1);
const halves = new Int32Array(float.buffer);

export class ModuleRequest {
  readonly words: number[];

  constructor(...words: number[]) {
    this.words = words;
  }

  put(...words: number[]): this {
    return this.all(words);
  }

  all(words: ArrayLike<number>): this {
    for (let i = 0; i < words.length; i++) this.words.push(words[i]!);
    return this;
  }

  floats(...values: number[]): this {
    for (const value of values) {
      float[0] = value;
      this.all(halves);
    }
    return this;
  }

  bytes(bytes: Uint8Array): this {
    const padded = new Int32Array(Math.ceil(bytes.length / 4));
    new Uint8Array(padded.buffer).set(bytes);
    return this.put(bytes.length).all(padded);
  }

  text(text: string): this {
    return this.bytes(new TextEncoder().encode(text));
  }

  input(c: Controls): this {
    const axes = axesOf(c);
    return this.put(((c.buttons ?? 0) & 0xffff) | (+(axes.length > 4) << 16), ...axes);
  }

  /** Returns the answer, which is valid until the next request. Throws the module's error. */
  send(x: Exports): ModuleAnswer {
    const at = x.room(this.words.length) >>> 0;
    if (at === 0) throw new Error('the match is too large for the prediction module');
    new Int32Array(x.memory.buffer, at, this.words.length).set(this.words);
    const length = x.exchange();
    const result = x.result() >>> 0;
    const answer = new ModuleAnswer(new Int32Array(x.memory.buffer, result, length));
    if (answer.next() !== 0) throw new Error(answer.text());
    return answer;
  }
}

export class ModuleAnswer {
  private at = 0;

  constructor(private readonly words: Int32Array) {}

  /** The next word, without a sign. */
  next(): number {
    return this.words[this.at++]! >>> 0;
  }

  /** The next so many words, to be read apart. */
  take(count: number): ModuleAnswer {
    return new ModuleAnswer(this.words.subarray(this.at, (this.at += count)));
  }

  float(): number {
    halves[0] = this.next();
    halves[1] = this.next();
    return float[0]!;
  }

  bytes(): Uint8Array {
    const length = this.next();
    const { buffer, byteOffset } = this.take(Math.ceil(length / 4)).words;
    return new Uint8Array(buffer, byteOffset, length).slice();
  }

  text(): string {
    return new TextDecoder('utf-8', { ignoreBOM: true }).decode(this.bytes());
  }

  list<T>(item: () => T): T[] {
    return Array.from({ length: this.next() }, item);
  }
}
