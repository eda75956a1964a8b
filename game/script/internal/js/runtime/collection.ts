// The other half of copying/collection.go. An engine has only those elements of a collection that the server has sent
// in the present session, ahead of time or as answers.

import { type Change, changesFrom, isBefore, type Key, put } from '../game/changes.ts';
import type { Overlay, Stored } from '../game/overlay.ts';
import type { Shape } from '../game/types.ts';
import { Reader, type Writer } from './buffer.ts';
import type { Codec, Hooks } from './codec.ts';
import { Item } from './protocol.ts';

/** A loop asks for so many times the leaves of its last question, so that a short one reads little. */
const growth = 4;
const maxLeaves = 1024;

/** All elements from the key `low` up to, but without, `high`. A bound is `undefined` if no key is beyond it. */
interface Run {
  readonly low: Key | undefined;
  readonly high: Key | undefined;
  readonly from: Reader;
  /** Where its entries are in `from`. */
  readonly at: number;
  /** Among the runs that have come with the state, or -1. */
  readonly index: number;
  /** They are empty until the run is used. */
  readonly keys: Key[];
  readonly places: number[];
}

/** Returns how many items begin a sorted list that satisfy a condition. */
function countWhile<T>(list: readonly T[], holds: (item: T) => boolean): number {
  let low = 0;
  for (let high = list.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (holds(list[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

const indexIn = ({ keys }: Run, key: Key): number => countWhile(keys, (other) => isBefore(other, key));

/**
 * What a session has of the collection behind one handle. Its other fields are private at run time too, because a
 * library that walks the state, as for a deep copy, would follow them into all the memory of the engine.
 */
export class Runs implements Stored {
  #type: CollectionCodec | undefined;
  /** The runs that have come with the state, until a handler needs one. */
  readonly #unread: [from: Reader, at: number, index: number][] = [];

  readonly #runs: Run[] = []; // by `low`; they may overlap

  constructor(readonly handle: number) {}

  /** The type is known once a value with the handle has been read, which may be after its runs have come. */
  setType(type: CollectionCodec): void {
    this.#type ??= type;
  }

  /** Keeps a run that has come with the state. */
  receive(from: Reader, at: number, index: number): void {
    this.#unread.push([from, at, index]);
  }

  has(key: Key): boolean {
    const run = this.runAt(key, 1);
    return run.keys[indexIn(run, key)] === key;
  }

  get(key: Key): unknown {
    const run = this.runAt(key, 1);
    const i = indexIn(run, key);
    return run.keys[i] === key ? this.element(run, i) : undefined;
  }

  *from(key: Key | undefined): Generator<[Key, unknown]> {
    for (let leaves = 1; ; leaves = Math.min(growth * leaves, maxLeaves)) {
      const run = this.runAt(key, leaves);
      const { keys } = run;
      const first = key === undefined ? 0 : indexIn(run, key);
      for (let i = first; i < keys.length; i++) yield [keys[i]!, this.element(run, i)];
      if (run.high === undefined) return;
      key = run.high;
    }
  }

  private element({ from, places }: Run, i: number): unknown {
    from.at = places[i]!;
    return this.#type!.elem.read(from);
  }

  /** Returns how many runs begin at a key or before it. Without a key, it counts those that have no lower bound. */
  private upTo(key: Key | undefined): number {
    return countWhile(this.#runs, ({ low }) => low === undefined || (key !== undefined && !isBefore(key, low)));
  }

  /** Returns a run in which a key belongs. If it has none, it asks for so many leaves. */
  private runAt(key: Key | undefined, leaves: number): Run {
    if (this.#unread.length > 0) for (const sent of this.#unread.splice(0)) this.add(...sent);
    const run = this.#runs[this.upTo(key) - 1];
    if (run && (key === undefined || run.high === undefined || isBefore(key, run.high))) return this.use(run);
    const { hooks, key: keys } = this.#type!;
    const answer = hooks.link!.ask(Item.AskRun, (to) => {
      to.uint32(this.handle);
      to.uint32(leaves);
      to.bool(key !== undefined);
      if (key !== undefined) keys.write(to, key, 'a key');
    });
    answer.uint32(); // the handle
    return this.use(this.add(keep(answer), 4, -1));
  }

  private add(from: Reader, at: number, index: number): Run {
    from.at = at + 4 + from.view.getUint32(at, true);
    const bound = (): Key | undefined => (from.bool() ? (this.#type!.key.read(from) as Key) : undefined);
    const run = { low: bound(), high: bound(), from, at, index, keys: [], places: [] };
    this.#runs.splice(this.upTo(run.low), 0, run);
    return run;
  }

  /** Finds the elements of a run, of which it has at least one, and has the server send it with the next state too. */
  private use(run: Run): Run {
    const { from, index, keys, places } = run;
    if (keys.length > 0) return run;
    const { hooks, key } = this.#type!;
    if (index >= 0) hooks.link!.effect(Item.UsedRun, (to) => to.uint32(index));
    from.at = run.at;
    for (const end = from.uint32() + from.at; from.at < end; ) {
      keys.push(key.read(from) as Key);
      const length = from.uint32();
      places.push(from.at);
      from.at += length;
    }
    return run;
  }
}

/** Returns a copy of the next bytes with their length, since the memory of a request or an answer is reused. */
function keep(from: Reader): Reader {
  const start = from.at;
  from.skipSized();
  return new Reader(from.bytes.slice(start, from.at));
}

function runsOf(hooks: Hooks, handle: number): Runs {
  const all = (hooks.collections ??= new Map());
  if (!all.has(handle)) all.set(handle, new Runs(handle));
  return all.get(handle);
}

/** Reads the runs that follow a state; see logic/recent.go. */
export function readRuns(hooks: Hooks, request: Reader): void {
  if (!request.bool()) return;
  const from = hooks.ending ? request.fork() : keep(request);
  if (hooks.ending) request.skipSized();
  for (let index = 0, end = from.uint32() + from.at; from.at < end; index++) {
    const runs = runsOf(hooks, from.uint32());
    const length = from.uint32();
    runs.receive(from, from.at, index);
    from.at += length;
  }
}

export class CollectionCodec implements Codec {
  private readonly empty: Overlay;

  constructor(
    shape: Shape,
    readonly key: Codec,
    readonly elem: Codec,
    readonly hooks: Hooks,
  ) {
    this.empty = shape.make() as Overlay;
  }

  read(from: Reader): Overlay {
    const handle = from.uint32();
    const size = from.uint32();
    let changes: Change | undefined;
    for (let n = from.uint32(); n > 0; n--) {
      changes = put(changes, this.key.read(from) as Key, from.bool() ? this.elem.read(from) : undefined);
    }
    const runs = handle === 0 ? undefined : runsOf(this.hooks, handle);
    runs?.setType(this);
    return this.empty.with(runs, size, changes);
  }

  /** Reports whether a value is a collection. */
  fits(value: unknown): boolean {
    return value instanceof this.empty.constructor;
  }

  inRange(value: unknown): boolean {
    const { changes } = value as Overlay;
    if (!changes) return true;
    for (const { element } of changesFrom(changes, undefined)) {
      if (element !== undefined && !this.elem.inRange(element)) return false;
    }
    return true;
  }

  write(to: Writer, value: unknown, name: string): void {
    const { stored, size, changes } = value as Overlay;
    to.uint32(stored?.handle ?? 0);
    to.uint32(size);
    const countAt = to.reserve(4);
    let count = 0;
    if (changes) {
      const [keyName, elementName] = [`a key of ${name}`, `an element of ${name}`];
      for (const { key, element } of changesFrom(changes, undefined)) {
        this.key.write(to, key, keyName);
        to.bool(element !== undefined);
        if (element !== undefined) this.elem.write(to, element, elementName);
        count++;
      }
    }
    to.view.setUint32(countAt, count, true);
  }
}
