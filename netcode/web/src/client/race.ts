// Addresses that are tried at the same time: the first that lets us in wins.

import { Attempt, type AttemptEvents, BROKEN, type Failure } from './attempt.js';
import { Backoff } from './backoff.js';
import { actionFor } from './close.js';

/** Spread over the clients that lost the same node, ms. */
const JITTER_MS = 50;
/** Moves that one attempt follows. */
const MAX_MOVES = 3;
/** The match is over or unknown; replaced by a newer connection. */
export const UNKNOWN = 4004;
export const REPLACED = 4005;

/** An address to try, after a while. */
export interface Target {
  readonly url: string;
  readonly after: number;
  /** The caller has spread the clients already. */
  readonly jittered?: boolean;
}

export interface RaceEvents extends Omit<AttemptEvents, 'welcomed' | 'failed'> {
  /** A welcome of an epoch: true if this is the connection to play on. */
  welcomed(a: Attempt, epoch: number): boolean;
  /** The only address that is tried has sent us to another one. */
  turned(url: string): void;
  /** A node has refused us for now, and is asked again. */
  refused(f: Failure): void;
  /** All attempts have failed, or their time is up. */
  settled(failures: readonly Failure[]): void;
}

/** Whether it is no use to try the same again. */
export function isFinal({ code }: Failure): boolean {
  return code === 0 || ['stop', 'lobby'].includes(actionFor(code));
}

/** Whether a node has answered that it does not let us in for now. */
export function isRefusal({ code }: Pick<Failure, 'code'>): boolean {
  return code !== 0 && ['retry', 'backoff'].includes(actionFor(code));
}

export class Race {
  /** Several addresses take part. */
  readonly contested: boolean;
  /** At its end: every address has answered, or failed, at least once. */
  answered = false;
  private trying: Attempt[];
  private readonly failures: Failure[] = [];
  private readonly timer: ReturnType<typeof setTimeout>;

  /** Begins; ends without a winner after a while. */
  constructor(
    targets: readonly Target[],
    limitMs: number,
    private readonly events: RaceEvents,
    private readonly random: () => number,
  ) {
    this.contested = targets.length > 1;
    this.timer = setTimeout(() => this.settle(), limitMs);
    this.trying = targets.map((t) => this.attempt(t.url));
    const delay = (t: Target) => t.after + (this.contested && !t.jittered ? random() * JITTER_MS : 0);
    this.trying.forEach((a, i) => a.start(delay(targets[i]!)));
  }

  /** Whether a server may have given us a seat meanwhile. */
  get greeted(): boolean {
    return this.trying.some((a) => a.greeted);
  }

  /** Lets go of all, but for the winner. */
  drop(winner?: Attempt): void {
    clearTimeout(this.timer);
    for (const a of this.trying.splice(0)) if (a !== winner) a.drop();
  }

  /** Breaks all attempts off; they are tried again. */
  cut(reason: string): void {
    for (const a of [...this.trying]) a.cut(reason);
  }

  private attempt(url: string): Attempt {
    const waits = new Backoff({ firstMs: 40, maxMs: 400, random: this.random });
    const a: Attempt = new Attempt(url, {
      ...this.events,
      welcomed: (epoch) => this.trying.includes(a) && this.events.welcomed(a, epoch),
      failed: (f) => this.trying.includes(a) && this.failed(a, f, waits),
    });
    return a;
  }

  /** An attempt was not let in: it follows, tries again, or leaves the race. */
  private failed(a: Attempt, f: Failure, waits: Backoff): void {
    const { code, moveTo } = f;
    a.failure = f;
    const others = this.trying.filter((x) => x !== a);
    if (moveTo !== '' && others.every((x) => x.url !== moveTo) && a.moves++ < MAX_MOVES) {
      a.url = moveTo;
      if (!this.contested) this.events.turned(moveTo);
      a.start(0);
      return;
    }
    const unknown = code === UNKNOWN;
    // A standby, or a node that looks for a match, may know it a moment later.
    const agreed = unknown && others.every((x) => x.failure?.code === UNKNOWN);
    if (this.contested && moveTo === '' && (unknown ? !agreed : !isFinal(f))) {
      a.start(Math.max(1, waits.next()));
      if (isRefusal(f)) this.events.refused(f);
      return;
    }
    this.failures.push(f);
    this.trying = others;
    if (others.length === 0 || agreed || (isFinal(f) && code !== REPLACED && code !== 0)) this.settle();
  }

  private settle(): void {
    this.answered = this.trying.every((a) => a.failure);
    for (const { failure: f = BROKEN } of this.trying) {
      this.failures.push(isRefusal(f) ? f : { ...BROKEN, code: f.code === UNKNOWN ? UNKNOWN : 1006 });
    }
    this.drop();
    this.events.settled(this.failures);
  }
}
