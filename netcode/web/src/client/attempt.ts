// One address that is being tried: dialling, saying hello, and what the server says before it lets us in.

import { actionFor } from './close.js';
import { open, type ServerMessage } from './messages.js';
import type { Onward } from './options.js';
import type { SocketLike } from './socket.js';

/** Reason of a close with 4001 for want of a hello, as the server words it. */
const NO_HELLO = 'no hello';
/** How long after an error the end of a connection may take, ms: Node's own WebSocket (versions 20 to 22) reports none where it never opened. */
const AFTER_ERROR_MS = 100;

/** With this parameter in its address, a client is proxied to its match, and ignores the addresses of nodes. */
export const SINGLE_URL = 'route=proxy';

/** How a connection ended, or an attempt that was not let in. */
export interface Failure {
  /** Close code; 1006 if there was none; 0: no socket can be made at all. */
  readonly code: number;
  /** What the server said, or why there is no socket; '' if nothing is known. */
  readonly text: string;
  /** Where the server sends us, '' if nowhere. */
  readonly moveTo: string;
  /** The other match in which the player has a seat now. */
  readonly onward?: Onward | undefined;
}

/** Nothing is known but that it is over. */
export const BROKEN: Failure = { code: 1006, text: '', moveTo: '' };

export interface AttemptEvents {
  /** Makes a socket; may throw. */
  make(url: string): SocketLike;
  /** Resolves when it is worth making a socket; undefined: at once. */
  ready(url: string): Promise<unknown> | undefined;
  /** For how many ms a socket that has opened waits with its hello. */
  grace(): number;
  /** The socket is open and is about to say hello. */
  opened(): void;
  /** The first message of a connection. */
  hello(): Uint8Array<ArrayBuffer>;
  /** The server's token for the node that it sends us to, if it gave any. */
  token(resume: string | undefined): void;
  /** A message that makes no sense came. */
  broken(): void;
  /** A welcome of an epoch: true if this is the connection to play on. The data follows by received. */
  welcomed(epoch: number): boolean;
  /** Data of the connection to play on. */
  received(data: ArrayBuffer): void;
  /** The attempt was not let in. */
  failed(f: Failure): void;
  /** The connection to play on is over; suddenly, and it was compressed. */
  closed(f: Failure, compressed: boolean): void;
}

export class Attempt {
  /** Moves that it has followed. */
  moves = 0;
  /** Why it was not let in when it last asked. */
  failure: Failure | undefined;
  /** A hello has left, so the server may have given us a seat. */
  greeted = false;
  private ws: SocketLike | undefined;
  private playing = false;
  private retired = false;
  private timer: ReturnType<typeof setTimeout> | undefined;
  private dials = 0;
  private bye: ServerMessage['bye'];
  private moveTo = '';

  constructor(
    public url: string,
    private readonly events: AttemptEvents,
  ) {}

  /** Dials after a while. */
  start(afterMs: number): void {
    if (afterMs > 0) this.timer = setTimeout(() => this.dial(), afterMs);
    else void this.dial();
  }

  send(data: Uint8Array<ArrayBuffer>): void {
    this.ws?.send(data);
  }

  /** Notes what the server says before it closes the connection. */
  note({ bye, move }: ServerMessage): void {
    this.bye = bye ?? this.bye;
    this.moveTo = move?.url || this.moveTo;
  }

  /** Breaks the connection off; this is reported. */
  cut(reason: string): void {
    this.over(1006, reason);
  }

  /** Reports nothing more, but leaves the socket open until drop. */
  retire(): void {
    if (!this.ws) return;
    this.ws.onmessage = this.ws.onclose = null;
    this.retired = true;
  }

  /** Lets go without a report, and without waiting for the other side's answer, which may never come. */
  drop(): void {
    this.dials++;
    clearTimeout(this.timer);
    const { ws } = this;
    this.ws = undefined;
    if (!ws) return;
    ws.onopen = ws.onmessage = ws.onclose = null;
    try {
      ws.close(1000);
    } catch {
      // A socket that never opened may refuse; it is gone either way.
    }
  }

  private async dial(): Promise<void> {
    this.drop();
    const dial = this.dials;
    const ready = this.events.ready(this.url);
    const there = !ready || (await ready);
    if (dial !== this.dials) return; // dropped meanwhile
    let failure = BROKEN;
    try {
      if (there) return this.connect(this.events.make(this.url));
    } catch (err) {
      failure = { code: 0, text: err instanceof Error ? err.message : String(err), moveTo: '' };
      await undefined; // not before anybody can listen
    }
    if (dial === this.dials) this.events.failed(failure);
  }

  private connect(ws: SocketLike): void {
    this.ws = ws;
    this.bye = undefined;
    this.moveTo = '';
    ws.binaryType = 'arraybuffer';
    const greet = () => {
      this.events.opened();
      this.greeted = true;
      this.send(this.events.hello());
    };
    ws.onopen = () => {
      const ms = this.events.grace();
      if (ms > 0) this.timer = setTimeout(greet, ms);
      else greet();
    };
    ws.onmessage = ({ data }: { data: unknown }) => {
      if (data instanceof ArrayBuffer && (this.playing || this.admit(data))) this.events.received(data);
    };
    ws.onclose = (e: { code: number; reason: string }) => this.over(e.code, e.reason);
    ws.onerror = () => setTimeout(() => ws === this.ws && this.cut(''), AFTER_ERROR_MS);
  }

  /** Takes what comes before and with the welcome; true for the welcome of the connection to play on. */
  private admit(data: ArrayBuffer): boolean {
    try {
      const m = open(data);
      const { welcome } = m;
      if (welcome) {
        this.playing = this.events.welcomed(welcome.epoch);
        if (!this.playing) this.cut('not this one');
        return this.playing;
      }
      this.note(m);
      this.events.token(m.move?.token);
    } catch {
      this.events.broken();
      this.cut('bad message');
    }
    return false;
  }

  private over(code: number, reason: string): void {
    const { ws, bye, playing } = this;
    if (!ws || this.retired) return;
    this.drop();
    this.playing = false;
    const late = code === 4001 && reason === NO_HELLO; // the hello did not get there in time: that says nothing about the token
    const left = playing && code === 1000 && !bye; // a server says goodbye first; Firefox does not when it leaves a page, and the seat is wanted there again
    const why = late || left ? 1006 : (bye?.code ?? code);
    const moved = actionFor(why) === 'move';
    const f = {
      code: why,
      text: moved || why === 1006 ? '' : bye?.text || reason,
      moveTo: moved ? namedAddress(this.url, this.moveTo || reason) : '',
      onward: bye?.matchId ? { matchId: bye.matchId, game: bye.game, token: bye.token, url: this.url } : undefined,
    };
    if (playing) this.events.closed(f, code === 1006 && reason === '' && Boolean(ws.extensions?.includes('deflate')));
    else this.events.failed(f);
  }
}

/** The address if it is one of a WebSocket, else ''. */
export function address(url: string): string {
  return /^wss?:\/\/[^/]/.test(url) ? url : '';
}

/** An address that a server has named, if a client that is connected to url may go there; else ''. */
export function namedAddress(url: string, named: string): string {
  return url.split(/[?&]/).includes(SINGLE_URL) ? '' : address(named);
}

/** The host of an address, with its port. */
export function host(url: string): string {
  return /^\w+:\/\/([^/?#]*)/.exec(url)?.[1] ?? url;
}
