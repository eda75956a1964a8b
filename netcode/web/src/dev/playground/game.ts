// A game's types, by paths such as commands.play.cards[]. Package cluster/internal/tools/contract defines them.

import { Digits, type Guide, type Json, parse } from './shared.js';

/** As cluster/internal/tools/devtools/develop/playground.go writes it. */
export interface Description {
  readonly name: string;
  readonly seats: number;
  readonly named: boolean;
  readonly rooms: boolean;
  readonly settings?: string;
  readonly room_settings?: string;
  /** The defaults of a player's options, as JSON; absent if the game declares none. */
  readonly options?: string;
  /** Whether the game has a listing for the list of public rooms. */
  readonly listing: boolean;
  /** The path for clients of each field of the server's state; '' if they never get it. Absent in a game on rows. */
  readonly shown?: Readonly<Record<string, string>>;
  readonly contract: string;
}

interface Contract {
  readonly types: Readonly<Record<string, string>>;
  readonly named?: Readonly<Record<string, { enum?: boolean; constants?: Record<string, string> }>>;
}

export class Game {
  private readonly contract: Contract;

  constructor(readonly about: Description) {
    this.contract = JSON.parse(about.contract) as Contract;
  }

  /** Such as struct, list or uint8; '' for an unknown path. */
  type(path: string): string {
    return (this.contract.types[path] ?? '').replace(/^optional |, shown to .*/g, '');
  }

  /** The names of a struct's fields, or those of all commands. */
  fields(path: string): string[] {
    const names = Object.keys(this.contract.types).filter((p) => p.startsWith(`${path}.`));
    return names.map((p) => p.slice(path.length + 1)).filter((name) => !/[.[]/.test(name));
  }

  /** The path of a field or an element. */
  member(path: string, key: string): string {
    return `${path}[]` in this.contract.types ? `${path}[]` : `${path}.${key}`;
  }

  /** The constants of an enum, by their names. */
  choices(path: string): [string, Json][] | undefined {
    const named = this.contract.named?.[path];
    if (!named?.enum || !named.constants) return undefined;
    const isJson = ([, literal]: [string, string]) => !/\\[^"\\bfnrtu]/.test(literal); // Go has more escapes
    const all = Object.entries(named.constants).filter(isJson);
    return all.sort((a, b) => +a[1] - +b[1] || 0).map(([name, literal]) => [name, parse(literal)]);
  }

  /** The name of a value's constant, if it has one. */
  constant(path: string, value: unknown): string | undefined {
    const named = this.contract.named?.[path];
    if (!named?.enum || typeof value === 'string') return undefined;
    return Object.entries(named.constants ?? {}).find(([, literal]) => literal === String(value))?.[0];
  }

  /** The value with which a form begins. */
  blank(path: string): Json {
    const type = this.type(path);
    const fields = this.fields(path);
    if (type === 'struct' || type.startsWith('map') || fields.length > 0) {
      return new Map(fields.map((name) => [name, this.blank(`${path}.${name}`)]));
    }
    const others: Record<string, Json> = { list: [], bool: false, string: '', any: null };
    return this.choices(path)?.[0]?.[1] ?? (type in others ? (others[type] as Json) : new Digits('0'));
  }

  guide(root: string): Guide {
    const find = (keys: string[]) => keys.reduce((path, key) => this.member(path, key), root);
    return {
      choices: (keys) => this.choices(find(keys)),
      item: (keys) => (this.type(find(keys)) === 'list' ? this.blank(`${find(keys)}[]`) : undefined),
    };
  }

  /** Differs between two builds if a value needs another form. */
  signature(root: string): string {
    const paths = Object.keys(this.contract.types).filter((p) => p.startsWith(root));
    return JSON.stringify([root, paths.map((p) => [p, this.type(p), this.contract.named?.[p]])]);
  }
}
