// The ways into a match: the newest resume token, then the player token, then another one that the game gets.

import { guarded } from './emitter.js';
import { encode, type HelloData } from './messages.js';
import type { Onward, Options } from './options.js';

/** Those of the page's clients that have not ended. */
const active = new Set<Entry>();

/** Whether a client of this page plays on a stored seat, or is connecting to it. */
export function isPlayed(seat: { token: string; resume: string }): boolean {
  return [...active].some((entry) => entry.leadsTo(seat));
}

export class Entry {
  /** Name of the match's game, once it is known. */
  game: string | undefined;
  private resume: string;
  private token: string;
  /** Ways in that were tried since a state last came. */
  private triedToken = false;
  private triedRenew = false;
  private left = false;
  /** The page's functions for the present match. */
  private place: ReturnType<NonNullable<Options['follow']>>;

  constructor(
    private readonly o: Options,
    /** What the client still has of the seat's state. */
    private readonly has: () => HelloData,
  ) {
    this.resume = o.resume ?? '';
    this.token = o.token;
    this.place = o;
    active.add(this);
  }

  /** Whether it has one of the tokens of a seat. */
  leadsTo(seat: { token: string; resume: string }): boolean {
    return seat.resume ? seat.resume === this.resume : seat.token === this.token;
  }

  /** The client has ended, with or without its seat. */
  close(): void {
    active.delete(this);
  }

  /** Whether a server has let the player in before. */
  get resumes(): boolean {
    return this.resume !== '';
  }

  /** Whether it wants the seat, and its resume token is still the one that an earlier client left behind. */
  get isInherited(): boolean {
    return this.held && this.resume === this.o.resume;
  }

  /** Whether the player has a seat that is neither lost nor given up. */
  get held(): boolean {
    return this.resumes && !this.left;
  }

  /** The newest resume token. */
  get resumeToken(): string {
    return this.resume;
  }

  /** Whether the page gets its places by itself, and so can get one in another match. */
  get selfServed(): boolean {
    return this.place.renew !== undefined;
  }

  /** Finds the address of the match anew, if the page can. */
  get locate(): Options['locate'] {
    return this.place.locate;
  }

  /** The options with which another client gets into the present match. */
  handOn(): Options {
    const { locate, renew, keep, follow } = this.place;
    return { ...this.o, locate, renew, keep, follow, token: this.token, resume: this.resume } as Options;
  }

  /** The player has a seat in another match now. */
  follow(to: Onward): void {
    const { follow, keep } = this.place;
    this.resume = '';
    this.token = to.token;
    this.game = to.game;
    this.place = (!this.left && guarded(() => follow?.(to))) || { ...(keep && { keep }) };
    this.works();
  }

  /** The first message of a connection. */
  hello(): Uint8Array<ArrayBuffer> {
    const { resume, token, o: { clientVersion } } = this;
    const has = this.has();
    return encode({ hello: { ...(resume ? { ...has, resume } : { token, epoch: has.epoch }), clientVersion } });
  }

  /** Takes a new resume token, if there is one. */
  renewed(resume = ''): void {
    if (!resume || resume === this.resume) return;
    this.resume = resume;
    this.keep(resume);
  }

  /** State has come. */
  works(): void {
    this.triedToken = this.triedRenew = false;
  }

  /** The seat is lost or given up, once and for all. */
  end(): void {
    this.keep('');
    this.left = true;
  }

  /** The server may have got the leave, after which the player token would take a new seat. */
  leaveSent(): void {
    this.token = '';
  }

  private keep(resume: string): void {
    if (!this.left) guarded(() => this.place.keep?.(resume, this.game));
  }

  /** The seat may be gone, or the resume token overtaken by a newer one that got lost: the player token may lead in again. */
  anew(): boolean {
    if (this.triedToken || !this.resume || !this.token) return false;
    this.triedToken = true;
    this.resume = '';
    return true;
  }

  /** Gets another token, and resolves to where it is good; undefined if the game has no way to, or it was no use. */
  another(): Promise<string> | undefined {
    if (this.triedRenew || this.left || !this.place.renew) return undefined;
    this.triedRenew = true;
    return guarded(this.place.renew)?.then((t) => {
      this.resume = '';
      this.token = t.token;
      return t.url;
    });
  }
}
