import type { ServerMessage } from '../../../../schema/ts/wire.js';
export interface BackoffOptions {
    firstMs?: number;
    maxMs?: number;
    random?: () => number;
}
export declare class Backoff {
    constructor(o?: BackoffOptions);
    next(): number;
    get attempts(): number;
    reset(): void;
}
export interface Field {
    readonly name: string;
    readonly bits: number;
    readonly signed: boolean;
    readonly wraps: boolean;
    readonly linear: boolean;
    readonly jump: number;
}
export declare class Kind {
    readonly number: number;
    readonly name: string;
    readonly fields: readonly Field[];
    readonly linear: readonly number[];
    constructor(number: number, name: string, fields: readonly Field[]);
    at(name: string): number;
}
export declare function fieldOf(name: string, bits: number, flags: number, jump: number): Field;
export declare function kindOf(number: number, k: WireKind): Kind;
export declare function toRange(f: Field, v: number): number;
export declare function toDiff(f: Field, d: number): number;
export declare function displacement(f: Field, from: number, to: number): number;
export declare class FrameError extends Error {
}
export interface Row {
    readonly id: number;
    readonly kind: Kind;
    readonly values: Int32Array;
    readonly moved: Int32Array;
    readonly born: number;
    readonly hash: number;
}
export type Rows = ReadonlyMap<number, Row>;
export declare class Reader {
    constructor(m: Pick<ServerMessage, 'rowsArray' | 'smallArray' | 'wideArray'>);
    id(): number | undefined;
    isNew(): boolean;
    mask(n: number): number;
    bit(at: number, i: number): boolean;
    none(at: number): boolean;
    residual(): number;
    end(): void;
}
export declare class Channel {
    readonly number: number;
    rows: Rows;
    tick: number;
    broken: boolean;
    fresh: boolean;
    constructor(number: number);
}
export declare function decode(before: Rows, m: ServerMessage, k: number, tick: number, kinds: readonly Kind[]): Map<number, Row>;
export declare function advance(rows: Rows, k: number, except?: ReadonlyMap<number, unknown>): Map<number, Row>;
export declare function viewHash(rows: Rows): number;
export declare function rowHash(id: number, kind: Kind, values: Int32Array, moved: Int32Array): number;
export type Action = 'resume' | 'backoff' | 'move' | 'retry' | 'lobby' | 'stop';
export declare function actionFor(code: number): Action;
export declare function closeText(code: number): string;
export interface SocketLike {
    binaryType: string;
    readonly bufferedAmount: number;
    send(data: Uint8Array<ArrayBuffer>): void;
    close(code?: number, reason?: string): void;
    onopen: ((e: never) => void) | null;
    onmessage: ((e: never) => void) | null;
    onclose: ((e: never) => void) | null;
    onerror: ((e: never) => void) | null;
}
export interface SocketEvents {
    opened(): void;
    received(data: ArrayBuffer): void;
    closed(code: number, reason: string, opened: boolean): void;
}
export declare class Socket {
    constructor(ws: SocketLike, events: SocketEvents);
    get open(): boolean;
    send(data: Uint8Array<ArrayBuffer>): void;
    end(code: number, reason: string): void;
    drop(code?: number): void;
}
export interface ConnectionOptions {
    url: string;
    locate?: () => Promise<string>;
    socket?: (url: string, protocol: string) => SocketLike;
    now?: () => number;
    backoff?: BackoffOptions;
    giveUpMs?: number;
}
export interface ConnectionEvents {
    hello(): Uint8Array<ArrayBuffer>;
    token(resume: string): void;
    broken(): void;
    probe(): void;
    received(data: ArrayBuffer): void;
    lost(): void;
    ended(code: number, action: Action): void;
}
export declare class Connection {
    readonly now: () => number;
    epoch: number;
    constructor(o: ConnectionOptions, events: ConnectionEvents);
    get works(): boolean;
    dial(): void;
    send(data: Uint8Array<ArrayBuffer>): void;
    cut(reason: string): void;
    standbyIs(url: string): void;
    proved(): void;
    farewell(code: number): void;
    moving(url: string): void;
    check(): void;
    finish(code: number, action: Action): void;
}
export declare class Emitter<E> {
    on<K extends keyof E>(sort: K, f: (e: E[K]) => void): () => void;
}
export declare const SUBPROTOCOL = "overtime.v1";
export declare const VERSION = 1;
export declare const MAX_SAMPLES = 32;
export declare const MAX_COMMAND = 1024;
export interface HelloData {
    token?: string;
    resume?: string;
    epoch?: number;
    tick?: number;
    viewHash?: number;
    message?: number;
}
export interface Controls {
    axes?: readonly number[];
    buttons?: number;
}
export interface SampleData {
    seq: number;
    tick: number;
    shown: number;
    frac: number;
    axes: readonly number[];
    buttons: number;
}
export interface Outgoing {
    samples?: readonly SampleData[];
    ackTick?: number;
    ackMessage?: number;
    command?: {
        number: number;
        data: Uint8Array;
    };
    ping?: number;
    keyframe?: boolean;
    leave?: boolean;
    hello?: HelloData;
}
export declare function encode(o: Outgoing): Uint8Array<ArrayBuffer>;
export interface Welcome {
    readonly match: string;
    readonly player: number;
    readonly playerId: string;
    readonly name: string;
    readonly team: number;
    readonly spectator: boolean;
    readonly epoch: number;
    readonly tick: number;
    readonly hz: number;
    readonly every: number;
    readonly game: string;
    readonly kinds: readonly Kind[];
    readonly resume: string;
    readonly mapHash: string;
    readonly seats: number;
    readonly sample: number;
    readonly command: number;
    readonly message: number;
    readonly node: string;
    readonly standby: string;
}
export declare function readWelcome(w: WireWelcome): Welcome;
export interface Member {
    readonly number: number;
    readonly name: string;
    readonly team: number;
    readonly online: boolean;
    readonly bot: boolean;
    readonly spectator: boolean;
}
export declare function readRoster(m: ServerMessage): Member[] | undefined;
export interface GameMessage {
    readonly number: number;
    readonly kind: number;
    readonly data: Uint8Array;
}
export declare function readMessages(m: ServerMessage): GameMessage[];
export declare function open(data: ArrayBuffer | Uint8Array): ServerMessage;
export declare function isFrame(m: ServerMessage): boolean;
declare class Rate {
    add(n: number, now: number): void;
    perSecond(now: number): number;
}
export interface Stats {
    pingMs: number;
    tick: number;
    bytesPerSecond: number;
    framesPerSecond: number;
    delay: number;
    hashChecks: number;
    hashMismatches: number;
    decodeErrors: number;
    reconnects: number;
    underruns: number;
    samplesUnanswered: number;
}
export declare class Counters {
    readonly bytes: Rate;
    readonly frames: Rate;
    hashChecks: number;
    hashMismatches: number;
    decodeErrors: number;
    reconnects: number;
}
export {};
export interface Entity {
    readonly id: number;
    readonly [field: string]: number;
}
export type Applied = 'part' | 'tick' | 'mismatch' | 'ignored';
export declare class View {
    readonly kinds: readonly Kind[];
    epoch: number;
    checks: number;
    mismatches: number;
    constructor(kinds: readonly Kind[], 
    every: number);
    get tick(): number;
    get hash(): number;
    get whole(): boolean;
    apply(m: ServerMessage): Applied;
    resumed(): void;
    reset(): void;
    get parts(): Iterable<Readonly<Channel>>;
    rows(): Generator<{
        channel: number;
        row: Row;
    }>;
    each(kind: string): Entity[];
    one(kind: string, id?: number): Entity | undefined;
}
export declare function channelSort(number: number): 'all' | 'own' | 'team';
export interface Options extends ConnectionOptions {
    token: string;
}
export type Phase = 'connecting' | 'playing' | 'reconnecting' | 'ended';
export interface End {
    readonly code: number;
    readonly text: string;
    readonly action: Action;
}
export interface Events {
    phase: Phase;
    welcome: Welcome;
    tick: View;
    message: GameMessage;
    roster: readonly Member[];
    end: End;
}
export declare function connect(o: Options): Client;
export declare class Client extends Emitter<Events> {
    phase: Phase;
    welcome: Welcome | undefined;
    roster: readonly Member[];
    constructor(o: Options);
    get player(): number;
    get tick(): number;
    get state(): View;
    moment(): number;
    each(kind: string, at: number): Entity[];
    smooth(kind: string, ...fields: string[]): void;
    controls(f: () => Controls): void;
    command(data: Uint8Array | string): number;
    leave(): void;
    cut(): void;
    stats(): Stats;
}
export interface Ticket {
    readonly url: string;
    readonly token: string;
    readonly matchId: string;
}
export interface QuickplayOptions {
    token?: string;
    name?: string;
    signal?: AbortSignal;
}
export declare function quickplay(base: string | URL, o?: QuickplayOptions): Promise<Ticket>;
export declare function route(base: string | URL, matchId: string): Promise<string>;
export declare function fetchMap(base: string | URL, hash: string): Promise<unknown>;
