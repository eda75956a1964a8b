// How a client takes the place of earlier ones; see Client.switchTo.
//
// A world takes a player who joins it out of the other matches that have their save. So if two hellos are under way at
// once, the earlier one can end the later one's seat.

/** How long a client waits for earlier ones, which is the timeout of a welcome, and how often it looks, ms. */
const WAIT_MS = 8000;
const POLL_MS = 10;

/** A client whose place another one takes. */
export interface Earlier {
  /** Whether it is about to take a seat, or to give one up. */
  busy(): boolean;
  /** Ends it, and gives up its seat unless that is in the given match. Returns what does so in the background. */
  retire(match: string): Earlier | undefined;
}

export class Handover {
  constructor(private earlier: Earlier[] = []) {}

  /** Leaves this client, and those that it has not retired, to the next one. */
  passOn(own: Earlier): Handover {
    return new Handover([...this.earlier.splice(0), own]);
  }

  /** Calls f as soon as no earlier client is busy; at once if there is none. */
  whenSettled(f: () => void, waited = 0): void {
    if (waited < WAIT_MS && this.earlier.some((e) => e.busy())) {
      setTimeout(() => this.whenSettled(f, waited + POLL_MS), POLL_MS);
    } else f();
  }

  /** The player has a seat in a match. */
  welcomed(match: string): void {
    this.earlier = this.earlier.splice(0).flatMap((e) => e.retire(match) ?? []);
  }
}
