// A stand-in for the client, for the tests of games of package structs.
import type { Client } from '../src/client/client.js';
import { Emitter } from '../src/client/emitter.js';
import type { Events } from '../src/client/options.js';
import { bind, type TypedMatch } from '../src/structs/match.js';

export type Rows = Record<string, Record<string, number>[]>;

/** The part of a client that bind uses, with rows that a test sets. */
export class FakeClient extends Emitter<Events> {
  tick = 0;
  phase = 'playing';
  rows: Rows = {};
  drawn: Rows = {};
  texts: Record<number, string> = {};
  confirmed = new Map<number, number>();
  sent: string[] = [];
  read = (): unknown => undefined;
  readonly welcome;
  readonly state = {
    sharedRows: (kind: string) => this.rows[kind] ?? [],
    one: (kind: string) => this.rows[kind]?.[0],
  };

  constructor(kinds: Record<string, string[]>, description?: object) {
    super();
    const all = Object.entries(kinds).map(([name, f]) => ({ name, fields: f.map((n) => ({ name: n, bits: 12 })) }));
    this.welcome = { match: 'm', player: 1, hz: 10, kinds: all, description: JSON.stringify(description) };
  }
  moment = () => 0;
  sharedRows = (kind: string) => this.drawn[kind] ?? [];
  text = (n: number) => this.texts[n] ?? '';
  serverId = (id: number) => this.confirmed.get(id) ?? id;
  command = (data: Uint8Array) => this.sent.push(new TextDecoder().decode(data));
  controls = (f: () => unknown) => (this.read = f);
  bind = () => bind<any>(this as unknown as Client) as TypedMatch<any>;
  fire = (event: keyof Events, value?: unknown) => this.emit(event, value as never);
  say = (json: unknown, kind = 0) => this.sayText(JSON.stringify(json), kind);
  sayText = (text: string, kind = 0) => this.fire('message', { kind, data: new TextEncoder().encode(text) });

  step(rows: Rows = this.rows): void {
    this.rows = { state: [{ id: 1 }], ...rows };
    this.tick++;
    this.fire('frame');
  }
}
