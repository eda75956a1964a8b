import type { Grant } from './grants.ts';
import { handler } from './internal.ts';
import type { Tick } from './tick.ts';
import type { Topic } from './topics.ts';
import type { Transfer } from './transfers.ts';
import { type AnyType, optional, type Shape, shapeOf, struct, type Type } from './types.ts';

/** What a handler returns to say no; see {@link refuse}. */
export interface Refusal {
  /** What the player is told. */
  readonly $refused: string;
  /** For the server: see {@link worldFull}. */
  readonly $full?: true;
  /** For the server: it has logged the refusal, so a handler that cannot refuse may return it. */
  readonly $logged?: true;
}

/** Returns a refusal, whose text the player is shown. That of a command, method or grant undoes its handler. */
export const refuse = (why: string): Refusal => ({ $refused: String(why) });

/** What `door` returns to refuse a visitor only until a seat is free. With `def.worldLine`, a player then waits. */
export const worldFull: Refusal = { $refused: 'this world is full', $full: true };

/** A function of the game with the types that it takes. Games make it with the functions of this module. */
export interface Handler<S, Role extends string> {
  /** For the server. */
  readonly role: Role;
  /** For the server. */
  readonly run?: ((state: S, ...rest: never[]) => unknown) | undefined;
  /** For the server: where it is declared. */
  readonly site: Error;
  /** For the server. */
  readonly details: HandlerDetails;
}

/** What the server knows of a handler. Games have no use for it. */
export interface HandlerDetails extends CommandOptions {
  readonly argument?: AnyType;
  readonly reply?: AnyType;
  readonly service?: Service<unknown, unknown>;
  readonly transfer?: Transfer<unknown>;
  readonly grant?: Grant<unknown>;
  readonly topic?: Topic<unknown>;
  readonly method?: { readonly name: string };
  readonly version?: number;
  readonly defaults?: unknown;
  /** A function that does not take the state. */
  readonly alone?: ((argument: never) => unknown) | undefined;
}

/** A command that takes an `A`, and replies with an `R`. */
export interface Command<S, A = unknown, R = unknown> extends Handler<S, 'command'> {
  /** For the compiler. */
  readonly types?: { argument: A; reply: R };
}

/** The handler of an input of the type `I`. */
export interface InputHandler<S, I = object> extends Handler<S, 'input'> {
  /** For the compiler. */
  readonly types?: { input: I };
}

/** Who may send a command, and when. */
export interface CommandOptions {
  /** Accepts it from spectators too. */
  readonly allowSpectators?: boolean;
  /** Also runs it in the pause between rounds, in which the game's other commands are then refused. */
  readonly duringPause?: boolean;
}

/** Declares a command for `commands`. It is applied exactly once and in order, even across a failover. */
export function command<S, A>(
  argument: Type<A>,
  run: (state: S, t: Tick, player: number, argument: A) => Refusal | void,
  options: CommandOptions = {},
): Command<S, A, undefined> {
  return handler('command', run, { ...options, argument });
}

/** Declares a command with a reply, which only its sender receives. */
export function request<S, A, R>(
  argument: Type<A>,
  reply: Type<R>,
  run: (state: S, t: Tick, player: number, argument: A) => Refusal | NoInfer<R>,
  options: CommandOptions = {},
): Command<S, A, R> {
  shapeOf(reply, 'the reply of a request');
  return handler('command', run, { ...options, argument, reply });
}

/** Declares a command whose reply comes from a service. The handler checks it, and returns the service's request. */
export function awaiting<S, A, Q, R = unknown>(
  argument: Type<A>,
  service: Service<Q, R>,
  run: (state: S, t: Tick, player: number, argument: A) => Refusal | NoInfer<Q>,
  options: CommandOptions = {},
): Command<S, A, R> {
  return handler('command', run, { ...options, argument, service });
}

/**
 * Declares what clients send in every tick, for `input`. The handler runs once in each tick for each player. The struct
 * has up to 16 bools and 12 numbers: a `float` from -1 to 1, an `int8`, a `uint8` or an `int16`.
 */
export function input<S, I>(
  type: Type<I>,
  run: (state: S, t: Tick, player: number, input: I) => void,
): InputHandler<S, I> {
  return handler('input', run, { argument: type });
}

/**
 * Declares the settings of a match, for `settings`. The handler checks them, and copies what the game needs into the
 * state. Only fields that are shown to `'all'` are public.
 */
export function settings<S, C>(
  type: Type<C>,
  defaults: Partial<NoInfer<C>>,
  run: (state: S, settings: C) => Refusal | void,
): Handler<S, 'settings'> {
  shapeOf(type, 'the type for settings');
  return handler('settings', run, { argument: type, defaults: type.shape.make(defaults) });
}

/** The declaration of players' options of the type `O`. */
export interface OptionsHandler<O = object> extends Handler<unknown, 'options'> {
  /** For the compiler. */
  readonly types?: { options: O };
}

/**
 * Declares the struct of what a player may send with their request for a seat, such as a skin or a password, for
 * `options`. It has up to 256 bytes as JSON. `door`, `join` and `joined` get it, and no other player does. What the
 * player leaves out has its default, as has everything for a bot or a transfer.
 */
export function options<O>(type: Type<O>, defaults: Partial<NoInfer<O>> = {}): OptionsHandler<O> {
  shapeOf(type, 'the type for options');
  return handler('options', undefined, { argument: type, defaults: type.shape.make(defaults) });
}

/** A request for a room, which has only the fields that the player has given. */
export type RoomRequest<Q> = Q extends unknown[] | Map<unknown, unknown> ? Q : { [K in keyof Q]?: RoomRequest<Q[K]> };

/** Returns a type in which each field of a struct can be `null`. */
function withOptionalFields(type: AnyType): AnyType {
  const { kind, name, fields = [] } = type.shape;
  if (kind !== 'struct') return type;
  const loose = (f: AnyType) => (f.shape.kind === 'optional' ? f : optional(withOptionalFields(f) as Type<unknown>));
  return struct(name, Object.fromEntries(fields.map(([key, field]) => [key, loose(field)])));
}

/** Returns a value of such a type without those fields. */
function givenFields({ kind, fields = [] }: Shape, value: unknown): unknown {
  if (kind !== 'struct') return value;
  const all = value as Record<string, unknown>;
  const given = fields.filter(([key]) => all[key] !== null);
  return Object.fromEntries(given.map(([key, field]) => [key, givenFields(field.shape, all[key])]));
}

/**
 * Declares what a player may ask for in a new room, for `room`. The handler returns the settings that differ from the
 * defaults. What the player leaves out is `undefined` in the request, and so keeps its default if it is passed on.
 */
export function room<S, Q>(type: Type<Q>, run: (request: RoomRequest<Q>) => Refusal | object): Handler<S, 'room'> {
  const declared = handler<S, 'room'>('room', undefined, { argument: type, alone: run });
  const alone = (request: unknown) => run(givenFields(type.shape, request) as RoomRequest<Q>);
  return { ...declared, details: { argument: withOptionalFields(type), alone } };
}

/** Declares the handler of the timers that `t.after` and `t.at` start with a struct of this type, for `handlers`. */
export function timer<S, E>(event: Type<E>, run: (state: S, t: Tick, event: E) => void): Handler<S, 'timer'> {
  return handler('timer', run, { argument: event });
}

/**
 * Declares which players receive each shown element of a type, for `handlers`. They always see their own. The function
 * runs for each player and element in every state frame, and must not change the state.
 */
export function sees<S, E>(
  element: Type<E>,
  run: (state: S, player: number, element: E) => boolean,
): Handler<S, 'sees'> {
  return handler('sees', run, { argument: element });
}

/** The change of version that a match is going through. */
export interface Migration {
  /** The version that has saved the state. */
  readonly from: number;
  /** The version that has loaded it; lower than `from` in a rollback. */
  readonly to: number;
  /** The tick rate at which it was saved. */
  readonly hz: number;
}

/** Declares what a match of an earlier version needs to continue under this one, for `handlers`. It runs once. */
export function migration<S>(
  version: number,
  run: (state: S, t: Tick, change: Migration) => void,
): Handler<S, 'migration'> {
  return handler('migration', run, { version });
}

/**
 * Declares that the struct of this type within a player's element is their save, for `handlers`. It is loaded after
 * `join`, and stored whenever it changes, even if its element is then removed. The player's next element gets it after
 * the handler that has made it, unless it replaces the old one at once and names a save of its own. It needs
 * `def.saves`. `convert` moves the values of old fields into new ones, and must not change a save that is up to date.
 */
export function playerSave<S, T>(type: Type<T>, convert?: (save: T) => void): Handler<S, 'playerSave'> {
  return handler<S, 'playerSave'>('playerSave', undefined, { argument: type, alone: convert });
}

/** How a service is called. */
export interface ServiceOptions {
  /** Seconds after which the answer is an error. Leave it out for a service with side effects. */
  readonly timeout?: number;
  /** Says that it has no side effects, so that a durable node need not sync before a call. */
  readonly readOnly?: boolean;
}

/** A function that runs outside the match, such as a shop's. It runs at least once for each call. */
export interface Service<Q, A> extends ServiceOptions {
  /** 1 to 32 lower-case letters, digits and hyphens. */
  readonly name: string;
  /** The type that it takes. */
  readonly request: Type<Q>;
  /** The type that it returns. */
  readonly reply: Type<A>;
}

/** Declares a service. The rules must have an {@link answer} or {@link awaiting} for it, or list it in `services`. */
export function service<Q, A>(
  name: string,
  request: Type<Q>,
  reply: Type<A>,
  options: ServiceOptions = {},
): Service<Q, A> {
  shapeOf(request, `the request of service ${name}`);
  shapeOf(reply, `the reply of service ${name}`);
  return { ...options, name, request, reply };
}

/** How a call has ended. After `refused` the service has not run; after `unknown` it may have. */
export type Outcome<A> =
  | { readonly ok: true; readonly reply: A }
  | { readonly ok: false; readonly error: string; readonly kind: 'failed' | 'refused' | 'unknown' };

/**
 * Declares the handler of a service's answers, for `handlers`. It runs exactly once for each call, maybe after the
 * player has left. A refusal goes to the player of an {@link awaiting} command.
 */
export function answer<S, Q, A>(
  of: Service<Q, A>,
  run: (state: S, t: Tick, request: Q, outcome: Outcome<A>) => Refusal | void,
): Handler<S, 'answer'> {
  return handler('answer', run, { service: of });
}
