// Checks a game's rules, and describes them for package declaration.

import type { Grant } from '../game/grants.ts';
import type { Handler, HandlerDetails, Service } from '../game/handlers.ts';
import { keyMember, stringify, withTexts } from '../game/json.ts';
import type { Overlay, Watcher } from '../game/overlay.ts';
import type { Game } from '../game/rules.ts';
import type { Tick } from '../game/tick.ts';
import type { Topic } from '../game/topics.ts';
import type { Transfer } from '../game/transfers.ts';
import { type AnyType, type Shape, shapeOf } from '../game/types.ts';
import { factory, keyField } from '../game/values.ts';
import { type Reader, Writer } from './buffer.ts';
import { type Codec, compile, evaluate, type Hooks, keeping } from './codec.ts';
import { readRuns } from './collection.ts';
import { ShownTypes } from './hierarchy.ts';
import { Numbers } from './numbers.ts';
import { protocol } from './protocol.ts';
import { problemOf, referencesIn, storedShape } from './references.ts';
import { Saves, type Walk, walkOf } from './saves.ts';
import type { Link } from './tick.ts';

export type Run = (...all: unknown[]) => unknown;

/** A handler, whichever way the rules have it. */
export interface Declared extends HandlerDetails {
  readonly role: string;
  readonly name?: string;
  readonly run: Run;
  readonly site: Error;
}

/** A place in the author's source. */
export interface Position {
  file: string;
  line: number;
}

const plainHandlers = [
  'start', 'loaded', 'door', 'join', 'joined', 'renamed', 'leave', 'step', 'nextDeadline', 'postpone', 'scores', 'bots',
  'bot', 'named', 'viewpoint', 'topics', 'listing',
];
const typedHandlers = ['settings', 'options', 'input', 'room'];
const takingOptions = ['door', 'join', 'joined'];
const listedRoles = [
  'timer', 'answer', 'sees', 'playerSave', 'migration', 'outcome', 'arrival', 'receive', 'grantOutcome', 'handle',
  'published',
];
const otherFields = [
  'def', 'commands', 'handlers', 'messages', 'result', 'reveal', 'services', 'transfers', 'grants', 'inputDelay',
  'constants', 'publishes',
];
const leftToGo = ['look'];

/** Package structs does not run these, so they come after those that it knows by their indexes. */
const lastRoles = ['bot', 'room', 'named'];

/** A mistake in the declaration, which is reported where `site` was made. */
export class DeclarationError extends TypeError {
  constructor(
    message: string,
    readonly site: Error,
  ) {
    super(message);
  }
}

function handlersOf({ rules, site }: Game<unknown>): Declared[] {
  const all: Declared[] = [];
  const add = (value: unknown, roles: string[], where: string, name?: string): void => {
    const h = value as Partial<Handler<unknown, string>> | undefined;
    if (!h?.role || !h.site || !roles.includes(h.role)) {
      throw new DeclarationError(`${where} must be made with ${roles.join(' or ')}(...)`, h?.site ?? site);
    }
    name ??= (h.details?.transfer ?? h.details?.grant ?? h.details?.topic ?? h.details?.method)?.name;
    all.push({ ...h.details, role: h.role, name, site: h.site, run: (h.run ?? h.details?.alone) as Run });
  };
  for (const [key, value] of Object.entries(rules)) {
    if (value === undefined || otherFields.includes(key)) continue;
    if (typedHandlers.includes(key)) {
      add(value, [key], key);
    } else if (plainHandlers.includes(key)) {
      if (typeof value !== 'function') throw new DeclarationError(`${key} must be a function`, site);
      const argument = takingOptions.includes(key) ? rules.options?.details?.argument : undefined;
      all.push({ role: key, run: value as Run, site, argument });
    } else if (leftToGo.includes(key)) {
      const problem = `${key} is not available in TypeScript; a game that needs it must be written in Go`;
      throw new DeclarationError(problem, site);
    } else {
      throw new DeclarationError(`the rules have no field ${key}`, site);
    }
  }
  for (const [name, h] of Object.entries(rules.commands ?? {})) add(h, ['command'], `commands.${name}`, name);
  for (const [i, h] of (rules.handlers ?? []).entries()) add(h, listedRoles, `handlers[${i}]`);
  return [...all.filter((h) => !lastRoles.includes(h.role)), ...all.filter((h) => lastRoles.includes(h.role))];
}

/** Returns each of the services, transfers, grants or topics of a game once. */
function distinct<K extends { readonly name: string }>(what: string, kinds: (K | undefined)[], site: Error): K[] {
  const all = [...new Set(kinds)].filter((kind) => kind !== undefined);
  const twice = all.find((kind, i) => all.findIndex((other) => other.name === kind.name) < i);
  if (twice) throw new DeclarationError(`two ${what} are called ${twice.name}`, site);
  return all;
}

function constantsOf({ rules, site }: Game<unknown>): { name: string; value: unknown }[] {
  return Object.entries(rules.constants ?? {}).map(([name, value]) => {
    if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return { name, value };
    throw new DeclarationError(`constants.${name} must be a finite number, a string or a boolean`, site);
  });
}

/** Returns the fields that the server has. The key of an entry identifies it, unless its value does. */
function storedFields(shape: Shape | undefined): Shape['fields'] {
  if (!shape?.fields || !shape.key) return shape?.fields;
  return [[keyMember, factory(shape.key, { show: keyField(shape) ? 'all' : 'id', entry: 'key' })], ...shape.fields];
}

/** Returns the games of the default export of game.ts. */
export function gamesOf(exported: unknown): Game<unknown>[] {
  const games = (Array.isArray(exported) ? exported : [exported]) as (Partial<Game<unknown>> | undefined)[];
  if (games.length === 0 || games.some((game) => !game?.state || !game.rules)) {
    throw new TypeError("the default export of the game's module must be rules(...), or a list of those");
  }
  return games as Game<unknown>[];
}

/** Returns the JSON that declaration.ParseAll reads. */
export function describeAll(programs: Program[], locate: (site: Error) => Position | undefined): string {
  return `{"protocol":${protocol},"games":[${programs.map((program) => program.describe(locate)).join()}]}`;
}

/** A game whose handlers, types and services have indexes. */
export class Program {
  readonly handlers: Declared[];
  readonly services: Service<unknown, unknown>[];
  readonly transfers: Transfer<unknown>[];
  readonly grants: Grant<unknown>[];
  readonly topics: Topic<unknown>[];
  readonly input: Declared | undefined;
  readonly bots: Declared | undefined;
  readonly codecs: Codec[];
  readonly stateCodec: Codec;
  readonly inputCodec: Codec;
  readonly hooks: Hooks = { numbers: Numbers.Exact };
  readonly shown: ShownTypes;

  private readonly shapes: (Shape | undefined)[] = [undefined];
  private readonly indexes = new Map<Shape, number>();
  private readonly marked = new Set<Shape>();
  private readonly root: Shape;
  private readonly save: Shape | undefined;
  private walk: Walk | undefined;

  constructor(
    readonly game: Game<unknown>,
    link = evaluate,
  ) {
    const { state, rules, site } = game;
    this.root = state.shape;
    this.shown = new ShownTypes(shapeOf(state, 'the state'));
    this.handlers = this.shown.seeing(handlersOf(game));
    this.services = distinct('services', [...this.handlers.map((h) => h.service), ...(rules.services ?? [])], site);
    this.transfers = distinct('transfers', [...this.handlers.map((h) => h.transfer), ...(rules.transfers ?? [])], site);
    this.grants = distinct('grants', [...this.handlers.map((h) => h.grant), ...(rules.grants ?? [])], site);
    this.topics = distinct('topics', [...this.handlers.map((h) => h.topic), ...(rules.publishes ?? [])], site);
    this.input = this.handlers.find((h) => h.role === 'input');
    this.bots = this.handlers.find((h) => h.role === 'bots');
    const used = [
      state,
      ...(rules.result ? [rules.result] : []),
      ...(rules.messages ?? []),
      ...this.revealed(),
      ...this.handlers.flatMap((h) => [h.argument ?? [], h.reply ?? []].flat()),
      ...this.services.flatMap((s) => [s.request, s.reply]),
      ...[...this.transfers, ...this.grants, ...this.topics].map((kind) => kind.type),
    ];
    this.checkReferences(used.map((type) => shapeOf(type, 'a message or another type of the rules')));
    for (const type of used) this.add(type.shape);
    for (const h of this.handlers) {
      if (h.role === 'sees' || h.role === 'playerSave') this.marked.add(h.argument!.shape);
    }
    this.save = this.handlers.find((h) => h.role === 'playerSave')?.argument?.shape;
    this.codecs = compile(this.shapes, this.marked, this.save, this.stored, this.hooks, link);
    this.stateCodec = this.codecOf(state);
    this.inputCodec = this.codecOf(this.input?.argument);
  }

  /** `used` has a type once for each use. Only the uses that stay within a match may have references. */
  private checkReferences(used: Shape[]): void {
    const { state } = this.game;
    const staying = this.handlers.filter((h) => h.role === 'sees' || h.role === 'timer').map((h) => h.argument!);
    for (const { shape } of [state, ...this.revealed(), ...staying]) used.splice(used.indexOf(shape), 1);
    for (const shape of used) {
      const [found] = referencesIn(shape);
      if (!found) continue;
      const problem = `${found.name} is a ref, which only the state and timers can have; but ${shape.name} is sent ` +
        'or saved by itself, so give it the key instead';
      throw new DeclarationError(problem, found.shape.referent!.site);
    }
    for (const found of [state, ...staying].flatMap(({ shape }) => referencesIn(shape))) {
      const problem = problemOf(found, this.root);
      if (problem) throw new DeclarationError(problem, found.shape.referent!.site);
    }
  }

  private readonly stored = (field: AnyType): Shape => storedShape(field, this.root);

  /** Runs what may use `current` or a reference. */
  within<T>(state: unknown, tick: Tick | undefined, run: () => T, saves?: Saves): T {
    return this.game.within!({ root: this.root, state, tick, saves }, run);
  }

  /** Begins to follow the saves in a copy of the state, if the game has any; see Saves. */
  followSaves(state: unknown, inherits: boolean): Saves | undefined {
    const { root, save } = this;
    const walk = save && (this.walk ??= walkOf(root, save));
    return walk && new Saves(save, walk, state, inherits);
  }

  writeSave(to: Writer, save: unknown): void {
    keeping(this.hooks, () => this.codecs[this.indexes.get(this.save!)!]!.write(to, save, 'the save'));
  }

  private revealed(): AnyType[] {
    return (this.game.rules.reveal ?? []).flatMap((type) => this.shown.revealed(type));
  }

  private add(shape: Shape | undefined): void {
    if (!shape || this.indexes.has(shape)) return;
    const fields = [...(shape.fields ?? []), ...(shape.variants?.get('unknown')?.fields ?? [])]; // with its $variant
    for (const inner of [shape.key, shape.elem, shape.entry]) this.add(inner);
    for (const [, type] of fields) this.add(this.stored(type));
    this.indexes.set(shape, this.shapes.push(shape) - 1);
  }

  /** Prepares the game for its handlers, once all modules have been loaded. */
  attach(link: Link): void {
    this.hooks.link = link;
    for (const shape of this.shapes) if (shape?.kind === 'collection') (shape.make() as Overlay).sealModules();
  }

  /** Has the game's collections report to a watcher, and returns whether it has any. */
  watchCopies(watcher: Watcher): boolean {
    const shape = this.shapes.find((each) => each?.kind === 'collection');
    (shape?.make() as Overlay | undefined)?.watchAll(watcher);
    return shape !== undefined;
  }

  /** Reads what exchange.writeState has written. */
  readState(from: Reader): unknown {
    const state = this.stateCodec.read(from);
    readRuns(this.hooks, from);
    return state;
  }

  writeState(to: Writer, state: unknown): void {
    this.within(state, undefined, () => keeping(this.hooks, () => this.stateCodec.write(to, state, 'the state')));
  }

  /** Returns the JSON of some of the game's settings. */
  settingsText(settings: unknown): string {
    return stringify(withTexts(this.game.rules.settings?.details.argument?.shape, settings));
  }

  /** Is Codec.inRange for the state. */
  inRange(state: unknown): boolean {
    return this.stateCodec.inRange(state);
  }

  /** Returns the index of a type that the game has declared, or 0. */
  indexOf(type: AnyType | undefined): number {
    return (type?.shape && this.indexes.get(this.stored(type))) ?? 0;
  }

  codecOf(type: AnyType | undefined): Codec {
    return this.codecs[this.indexOf(type)]!;
  }

  /** Returns the JSON that declaration.Parse reads. */
  describe(locate: (site: Error) => Position | undefined): string {
    const { state, rules } = this.game;
    const index = (type?: AnyType): number => this.indexOf(type);
    const inner = (shape?: Shape): number => (shape ? this.indexes.get(shape)! : 0);
    return JSON.stringify({
      protocol,
      def: rules.def,
      inputDelay: rules.inputDelay,
      constants: constantsOf(this.game),
      state: index(state),
      result: index(rules.result),
      messages: rules.messages?.map(index),
      reveal: this.revealed().map(index),
      services: this.services.map((s) => ({ ...s, request: index(s.request), reply: index(s.reply) })),
      transfers: this.transfers.map(({ name, type }) => ({ name, hasData: type.shape.fields?.length !== 0 })),
      grants: this.grants.map(({ name }) => name),
      types: this.shapes.map((shape) => ({
        ...shape,
        kind: shape?.kind === 'set' || shape?.entry ? 'list' : shape?.kind,
        base: undefined,
        entry: undefined,
        entryOf: undefined,
        classes: shape?.kindOf && { public: this.shown.publicKinds.get(shape), lineages: this.shown.lineages(shape) },
        key: inner(shape?.key),
        elem: inner(shape?.entry ?? shape?.elem),
        marked: shape && this.marked.has(shape),
        fields: storedFields(shape)?.map(([name, type, from]) => ({
          name,
          type: index(type),
          tags: from === shape!.name ? type.tags : { ...type.tags, from },
        })),
      })),
      handlers: this.handlers.map((h) => ({
        ...locate(h.site),
        role: h.role,
        name: h.name,
        version: h.version,
        argument: index(h.argument),
        reply: index(h.reply),
        service: h.service && this.services.indexOf(h.service),
        spectators: h.allowSpectators,
        duringPause: h.duringPause,
        converts: h.role === 'playerSave' && h.run !== undefined,
        defaults: h.role === 'settings' || h.role === 'options' ? this.base64(h.argument, h.defaults) : undefined,
      })),
    });
  }

  private base64(type: AnyType | undefined, value: unknown): string {
    const to = new Writer();
    this.codecOf(type).write(to, value, 'the defaults');
    return btoa(Array.from(to.bytes.subarray(0, to.at), (byte) => String.fromCharCode(byte)).join(''));
  }
}
