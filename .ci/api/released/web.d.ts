import type { ServerMessage } from '../../../schema/ts/wire.js';
export interface Account {
    readonly playerId: string;
    readonly name: string;
}
export interface SignInResult extends Account {
    readonly stableId: string;
    kept: boolean;
    readonly accessToken?: string;
}
export interface SignInOptions {
    name?: string;
    nonce?: string;
    keepProgress?: boolean;
    signal?: AbortSignal;
}
export interface Features {
    readonly guests: boolean;
    readonly rooms: boolean;
    readonly progress: boolean;
    readonly queues: readonly string[];
    readonly providers: readonly string[];
    readonly games?: readonly {
        readonly name: string;
        readonly version: number;
    }[];
}
export declare function guarded<T>(f: () => T): T | undefined;
export declare class Emitter<E> {
    on<K extends keyof E>(sort: K, f: (e: E[K]) => void): () => void;
}
export declare class Table {
    constructor(view: DataView, pos?: number);
    u8(field: number): number;
    u16(field: number): number;
    u32(field: number): number;
    struct(field: number): DataView | undefined;
    vector<A>(field: number, type: new (b: ArrayBufferLike, from: number, n: number) => A): A | undefined;
    data(field: number): Uint8Array | undefined;
    string(field: number): string;
    table(field: number): Table | undefined;
    list(field: number): Table[];
}
export type Slot = number | boolean | undefined | ((w: Writer) => number);
export declare class Writer {
    static message(fields: readonly Slot[]): Uint8Array<ArrayBuffer>;
    room(n: number): number;
    put(at: number, value: number, size?: number): void;
    table(fields: readonly Slot[]): number;
}
export declare const bytesOf: (b: Uint8Array, zeros?: number) => Slot;
export declare const textOf: (s?: string) => Slot;
export interface Field {
    readonly name: string;
    readonly bits: number;
    readonly signed: boolean;
    readonly wraps: boolean;
    readonly linear: boolean;
    readonly jump: number;
    readonly text?: boolean;
}
export declare class Kind {
    readonly number: number;
    readonly name: string;
    readonly fields: readonly Field[];
    readonly linear: readonly number[];
    readonly texts: readonly number[];
    constructor(number: number, name: string, fields: readonly Field[]);
    at(name: string): number;
}
export declare function fieldOf(name: string, bits: number, flags: number, jump: number): Field;
export declare function kindOf(number: number, k: Table): Kind;
export declare function toRange(f: Field, v: number): number;
export declare function toGame(f: Field, v: number): number;
export declare function toDiff(f: Field, d: number): number;
export declare function displacement(f: Field, from: number, to: number): number;
export declare const SUBPROTOCOL = "overtime.v1";
export declare const VERSION = 1;
export declare const MAX_SAMPLES = 32;
export declare const MAX_COMMAND = 1024;
export declare function tooLong(command: Uint8Array, welcome: Welcome | undefined): string | undefined;
export interface HelloData {
    token?: string;
    resume?: string;
    epoch?: number;
    tick?: number;
    viewHash?: number;
    message?: number;
    redundant?: string;
    clientVersion?: number | undefined;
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
    moreCommands?: readonly Uint8Array[];
    ping?: number;
    keyframe?: boolean;
    leave?: boolean;
    repeat?: number;
    hello?: HelloData;
}
export declare function encode(o: Outgoing): Uint8Array<ArrayBuffer>;
export declare const axis: (v?: number) => number;
export declare const axesOf: ({ axes }: Controls) => number[];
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
    readonly commandRate?: number;
    readonly redundancy?: boolean;
    readonly description?: string;
    readonly gameVersion?: number;
    readonly payloadLimit?: number;
}
export interface Member {
    readonly number: number;
    readonly name: string;
    readonly team: number;
    readonly online: boolean;
    readonly bot: boolean;
    readonly spectator: boolean;
}
export interface Viewpoint {
    readonly player: number;
    readonly team: number;
    readonly overview: boolean;
}
export declare const OWN_VIEW: Viewpoint;
export interface Pong {
    client: number;
    tick: number;
    fracUs: number;
    latenessMs: number;
    heldUs: number;
}
export interface GameMessage {
    readonly number: number;
    readonly kind: number;
    readonly data: Uint8Array;
    readonly missed?: number;
}
export interface Frame {
    head(): {
        check(): number;
    } | null | undefined;
    rowsArray(): Uint8Array | null | undefined;
    smallArray(): Int8Array | null | undefined;
    wideArray(): Int16Array | null | undefined;
    channel(): number;
    base(): number;
    tick(): number;
    hash(): number;
    keyframe(): boolean;
    epoch(): number;
}
export declare class ServerMessage extends Table implements Frame {
    get isFrame(): boolean;
    head(): {
        check(): number;
    } | undefined;
    rowsArray(): Uint8Array | undefined;
    smallArray(): Int8Array | undefined;
    wideArray(): Int16Array | undefined;
    channel(): number;
    base(): number;
    tick(): number;
    hash(): number;
    keyframe(): boolean;
    epoch(): number;
    get messages(): GameMessage[];
    rosterAfter(was: readonly Member[]): readonly Member[] | undefined;
    get texts(): {
        id: number;
        text: string;
    }[];
    get pong(): Pong | undefined;
    get welcome(): Welcome | undefined;
    get resume(): string;
    get move(): {
        url: string;
        token: string;
    } | undefined;
    get bye(): {
        code: number;
        text: string;
        matchId: string;
        game: string;
        token: string;
    } | undefined;
    get copies(): Uint8Array | undefined;
    get firstCopy(): number;
    get heartbeatMs(): number | undefined;
    get follows(): number;
    get viewpoint(): Viewpoint | undefined;
    get standby(): string | undefined;
}
export declare function open(data: ArrayBuffer | Uint8Array): ServerMessage;
export interface Chunk {
    readonly rows: readonly Row[];
    readonly firstId: number;
    readonly hash: number;
    readonly moving: boolean;
    readonly kindBits: number;
}
export type Mention = readonly [id: number, row: Row | undefined];
export declare class RowTable implements Rows {
    readonly chunks: readonly Chunk[];
    readonly size: number;
    readonly hash: number;
    constructor(chunks?: readonly Chunk[]);
    get(id: number): Row | undefined;
    has(id: number): boolean;
    values(): MapIterator<Row>;
    keys(): MapIterator<number>;
    entries(): MapIterator<[number, Row]>;
    [Symbol.iterator](): MapIterator<[number, Row]>;
    forEach(f: (row: Row, id: number, rows: Rows) => void, self?: unknown): void;
    ofKind(number: number): Row[];
    after(mentions: readonly Mention[], move: (row: Row) => Row): RowTable;
    compare(later: RowTable, f: (was: Row | undefined, is: Row | undefined) => void): void;
}
export declare function tableOf(rows: Rows): RowTable;
export declare function sortedTable(rows: readonly Row[]): RowTable;
export declare function isMoving({ moved }: Row): boolean;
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
    constructor(m: Pick<Frame, 'rowsArray' | 'smallArray' | 'wideArray'>);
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
export declare function decode(before: Rows, m: Frame, k: number, tick: number, kinds: readonly Kind[]): Rows;
export declare function equal(a: Int32Array, b: Int32Array): boolean;
export declare function advance(rows: Rows, k: number, mentions?: readonly Mention[]): Rows;
export declare function viewHash(rows: Rows): number;
export declare function rowHash(id: number, kind: Kind, values: Int32Array, moved: Int32Array): number;
export type TextTable = ReadonlyMap<number, number>;
export declare class Texts {
    get table(): TextTable;
    define(id: number, text: string): void;
    lookUp(value: number): string;
    reconnect(shown?: TextTable): void;
}
export interface Entity {
    readonly id: number;
    readonly [field: string]: number;
}
export declare function plainObject<T>(shape: object): Record<string, T>;
export declare function entity(row: Row, of?: (value: number, f: Field, i: number) => number, texts?: TextTable, id?: number): Entity;
export interface CachingRow extends Row {
    shared?: Entity | undefined;
}
export declare function sharedEntity(row: CachingRow, texts: TextTable | undefined): Entity;
export declare function idOf(e: Entity): number;
export declare function copyOf(e: Entity, id?: number): Entity;
export declare function byId(a: Entity, b: Entity): number;
export declare function indexOfId(list: readonly Entity[], id: number, from?: number): number;
export declare function withId(list: readonly Entity[], id: number): Entity[];
export declare function replaced(list: readonly Entity[], ids: readonly number[], added: readonly Entity[]): readonly Entity[];
export declare function difference(before: readonly Entity[], after: readonly Entity[]): [gone: Entity[], came: Entity[]];
export declare function ascending(a: number, b: number): number;
export declare class Ids {
    get empty(): boolean;
    confirm(kind: string, server: number, predicted: number): void;
    toPage(kind: string, server: number): number;
    toServer(id: number): number;
    rename(kind: string, rows: readonly Entity[]): readonly Entity[];
    prune(exists: (kind: string, server: number) => boolean): void;
}
export type Applied = 'part' | 'tick' | 'mismatch' | 'ignored';
export declare class View {
    readonly kinds: readonly Kind[];
    epoch: number;
    checks: number;
    mismatches: number;
    constructor(kinds: readonly Kind[], 
    every: number, ids?: Ids, texts?: Texts);
    get textTable(): TextTable;
    localTick: (() => number) | undefined;
    get tick(): number;
    get received(): number;
    get hash(): number;
    get whole(): boolean;
    apply(m: Frame): Applied;
    resumed(): void;
    reset(): void;
    get parts(): Iterable<Readonly<Channel>>;
    rows(): Generator<{
        channel: number;
        row: Row;
    }>;
    each(kind: string): Entity[];
    sharedRows(kind: string): readonly Entity[];
    one(kind: string, id?: number): Entity | undefined;
}
export declare function channelSort(number: number): 'all' | 'own' | 'team';
export interface Foresight {
    readonly corrections: number;
    readonly whole: boolean;
    off: boolean;
    was(ahead: number): unknown;
    update(v: View, ahead: number, now: number, was: unknown): void;
    show(kind: string, rows: Entity[], ahead: number, now: number, at?: number): Entity[];
    readonly inputDelay?: number;
    readonly buttons?: number;
    showPaused?(kind: string, rows: Entity[], now: number, at?: number): Entity[];
    sizes?(): CorrectionSizes[];
    sent?(): readonly SentAhead[];
    readonly messages?: PredictedMessages;
}
export interface CorrectionSizes {
    readonly list: string;
    readonly others: boolean;
    readonly count: number;
    readonly total: number;
    readonly largest: number;
    readonly teleports: number;
}
export interface SentAhead {
    readonly type: string;
    readonly key: number;
    readonly tick: number;
    readonly data: Uint8Array;
}
export interface PredictedMessages {
    take(deliver: (data: Uint8Array, confirmed: Promise<unknown>) => void): void;
    confirm(data: Uint8Array, value: unknown): boolean;
    withdraw(): void;
}
export type Action = 'resume' | 'backoff' | 'move' | 'retry' | 'lobby' | 'stop';
export declare const OUTDATED = 4012;
export declare function actionFor(code: number): Action;
export declare function closeText(code: number): string;
export interface BackoffOptions {
    firstMs?: number;
    maxMs?: number;
    random?: () => number;
}
export declare class Backoff {
    constructor(options?: BackoffOptions);
    next(): number;
    get attempts(): number;
    reset(): void;
}
export declare function isPlayed(seat: {
    token: string;
    resume: string;
}): boolean;
export declare class Entry {
    game: string | undefined;
    constructor(o: Options, 
    has: () => HelloData);
    leadsTo(seat: {
        token: string;
        resume: string;
    }): boolean;
    close(): void;
    get resumes(): boolean;
    get isInherited(): boolean;
    get held(): boolean;
    get resumeToken(): string;
    get selfServed(): boolean;
    get locate(): Options['locate'];
    handOn(): Options;
    follow(to: Onward): void;
    hello(): Uint8Array<ArrayBuffer>;
    renewed(resume?: string): void;
    works(): void;
    end(): void;
    leaveSent(): void;
    anew(): boolean;
    another(): Promise<string> | undefined;
}
export interface Answer {
    readonly status: number;
    readonly there: boolean;
    readonly text: string;
}
export type Fetch = (url: string, init?: RequestInit) => Promise<Response>;
export declare function beside(url: string, path: string): string;
export declare function answers(fetcher: Fetch, url: string): Promise<boolean>;
export declare function ask(fetcher: Fetch, url: string): Promise<Answer>;
export declare const isType: (r: Response, type: string) => boolean;
export interface Problem {
    text: string;
    type: string;
    line?: {
        token?: string;
        position?: number;
        rest_s?: number;
        guest_token?: string;
    } | undefined;
}
export declare function problem(r: Response): Promise<Problem>;
export declare function hint(text: string): void;
export declare function nobody(host: string, status: number): string;
export declare class LossPolicy {
    inherit(before: LossPolicy, now: number): void;
    noteMessage(now: number, size: number): void;
    noteFrame(now: number, tick: number, every: number, intervalMs: number): void;
    compared(now: number, ahead: boolean): void;
    excuse(now: number, forMs?: number): void;
    backOff(now: number): void;
    wanted(now: number): boolean;
}
export declare class Reorder {
    get copiesAhead(): boolean;
    direct(data: ArrayBuffer): void;
    copied(first: number, list: Uint8Array): void;
    nextInOrder(): ArrayBuffer | undefined;
}
export interface SocketLike {
    binaryType: string;
    readonly bufferedAmount: number;
    readonly extensions?: string;
    send(data: Uint8Array<ArrayBuffer>): void;
    close(code?: number, reason?: string): void;
    onopen: ((e: never) => void) | null;
    onmessage: ((e: never) => void) | null;
    onclose: ((e: never) => void) | null;
    onerror: ((e: never) => void) | null;
}
export interface RedundancyEvents {
    makeSocket(): SocketLike;
    received(data: ArrayBuffer): void;
}
export declare class Redundancy {
    readonly policy: LossPolicy;
    constructor(now: () => number, events: RedundancyEvents);
    get working(): number;
    fromMain(data: ArrayBuffer): void;
    tend(token: string): void;
    sendCopy(after: (seq: number) => SampleData[], ackTick: number): void;
    stop(): void;
}
export type Phase = 'connecting' | 'playing' | 'reconnecting' | 'ended';
export type Next = 'play' | 'wait' | 'connect' | 'join' | 'stop';
export interface Trouble {
    readonly text: string;
    readonly code: number;
    readonly next: Next;
    readonly inMs: number;
}
export interface Status extends Trouble {
    readonly phase: Phase;
    readonly outdated?: true;
    readonly updateAvailable?: true;
    readonly canReconnect?: true;
}
export declare const trouble: (text: string, code?: number, next?: Next, inMs?: number) => Trouble;
export declare const FINE: Trouble;
export declare function sameStatus(a: Status, b: Status): boolean;
export declare function inDevelopment(url: string): boolean;
export declare function afterEnd(code: number, action: Action): Next;
export declare function warn({ text, code, next, inMs }: Status): void;
export interface ConnectionOptions {
    url: string;
    locate?: () => Promise<string>;
    socket?: (url: string, protocol: string) => SocketLike;
    offline?: boolean;
    fetch?: Fetch;
    now?: () => number;
    backoff?: BackoffOptions;
    giveUpMs?: number;
}
export interface ConnectionEvents {
    broken(): void;
    probe(): void;
    received(data: ArrayBuffer): void;
    lost(code: number, text: string): void;
    moved(to: Moved): void;
    trouble(t?: Trouble): void;
    ended(code: number, action: Action, text: string): void;
}
export declare class Connection {
    readonly now: () => number;
    epoch: number;
    redundancy: Redundancy | undefined;
    constructor(o: ConnectionOptions, entry: Entry, events: ConnectionEvents);
    get works(): boolean;
    get seated(): boolean;
    get greeted(): boolean;
    get trying(): boolean;
    get address(): string;
    get standbyAddress(): string;
    dial(): void;
    send(data: Uint8Array<ArrayBuffer>): void;
    cut(reason: string): void;
    standbyIs(url: string): void;
    tripIs(ms: number): void;
    pace(ms: number): void;
    proved(): void;
    rest(ms: number): void;
    expectFrame(): void;
    note(m: ServerMessage): void;
    check(): void;
    finish(code: number, action: Action, text?: string): void;
}
export interface Options extends ConnectionOptions {
    token: string;
    resume?: string;
    clientVersion?: number;
    renew?: () => Promise<{
        url: string;
        token: string;
    }>;
    keep?: (resume: string, game?: string) => void;
    follow?: (to: Onward) => Pick<Options, 'locate' | 'renew' | 'keep' | 'follow'>;
    rules?: boolean;
    redundancy?: boolean;
    log?: boolean;
}
export interface Moved {
    readonly matchId: string;
    readonly game: string;
}
export interface Onward extends Moved {
    readonly url: string;
    readonly token: string;
}
export interface End {
    readonly code: number;
    readonly text: string;
    readonly action: Action;
}
export interface Events {
    phase: Phase;
    status: Status;
    welcome: Welcome;
    tick: View;
    frame: View;
    message: GameMessage;
    roster: readonly Member[];
    moved: Moved;
    viewpoint: Viewpoint;
    seek: number;
    end: End;
}
export type Kinds = object;
export type AnyKinds = Record<string, Entity>;
export type RowOf<G extends Kinds, K extends keyof G> = Readonly<{
    id: number;
} & G[K]>;
export declare const MAX_PENDING_SAMPLES = 128;
export declare const MAX_PENDING_COMMANDS = 1024;
export interface Moment {
    tick: number;
    shown: number;
    frac: number;
}
declare class Unanswered<T> {
    done: T | undefined;
    get unanswered(): number;
    answered(number: number): void;
    restart(answered: number, anew?: boolean): void;
}
export declare class Samples extends Unanswered<SampleData> {
    add(c: Controls, at: Moment): SampleData | undefined;
    repeatAt(tick: number): number;
    after(seq: number): SampleData[];
    take(): SampleData[];
}
export declare class Commands extends Unanswered<Uint8Array> {
    add(data: Uint8Array, welcome?: Welcome): number;
    get inFlight(): number;
    get upcoming(): Uint8Array | undefined;
    take(): {
        number: number;
        data: Uint8Array;
    } | undefined;
}
export declare class Inbox {
    last: number;
    accept(m: GameMessage): void;
    release(): GameMessage[];
    restart(last: number): void;
}
export {};
export interface Exports {
    memory: WebAssembly.Memory;
    version?(): number;
    _initialize(): void;
    room(words: number): number;
    exchange(): number;
    result(): number;
}
export type Script = (exports: () => Exports) => WebAssembly.ModuleImports;
export declare function instantiate(module: WebAssembly.Module, script?: Script): Promise<Exports>;
export declare const OP: {
    readonly setup: 1;
    readonly rows: 2;
    readonly state: 3;
    readonly samples: 4;
    readonly frame: 5;
    readonly message: 6;
    readonly figures: 7;
    readonly inspect: 8;
    readonly adopt: 9;
    readonly sent: 10;
};
export declare class ModuleRequest {
    readonly words: number[];
    constructor(...words: number[]);
    put(...words: number[]): this;
    all(words: ArrayLike<number>): this;
    floats(...values: number[]): this;
    bytes(bytes: Uint8Array): this;
    text(text: string): this;
    input(c: Controls): this;
    send(x: Exports): ModuleAnswer;
}
export declare class ModuleAnswer {
    constructor(words: Int32Array);
    next(): number;
    take(count: number): ModuleAnswer;
    float(): number;
    bytes(): Uint8Array;
    text(): string;
    list<T>(item: () => T): T[];
}
export declare class RowSet {
    readonly kinds: readonly Kind[];
    readonly texts?: TextTable | undefined;
    readonly channels: readonly number[];
    readonly tables: readonly RowTable[];
    constructor(kinds: readonly Kind[], channels: Iterable<Readonly<Channel>>, 
    texts?: TextTable | undefined);
    find(kind: string, id: number, f: (row: Row, channel: number) => void): void;
    rowsOf(channel: number): RowTable;
    changedSince(earlier: RowSet, kind: string): readonly number[];
}
export declare class Listing {
    constructor(kind: string);
    of(state: RowSet): readonly Entity[];
}
export declare function ensure<K, V>(map: Map<K, V>, key: K, make: () => V): V;
export declare const MIN_EXTRAPOLATION = 3;
export declare function extrapolation(hz: number, every: number): number;
export interface Snapshot {
    tick: number;
    rows: RowSet;
}
export declare class Smoother {
    readonly extra: Map<string, string[]>;
    constructor(
    every: number, 
    extra?: Map<string, string[]>, hz?: number);
    also(kind: string, ...fields: string[]): void;
    get newest(): Snapshot | undefined;
    push(v: View, texts?: TextTable): void;
    holdUntil(tick: number): void;
    each(kind: string, at: number): readonly Entity[];
    shown(at: number): {
        shown: number;
        frac: number;
    };
}
export declare class Timeline {
    delay: number;
    underruns: number;
    quiet: boolean;
    constructor(hz: number, every: number);
    arrived(tick: number, now: number, waited?: number): void;
    at(now: number): number;
    get behind(): number;
    restart(): void;
}
export declare class Picture {
    readonly ids: Ids;
    readonly texts: Texts;
    frozen: boolean;
    replayed: (() => number) | undefined;
    view: View;
    timeline: Timeline;
    smoother: Smoother;
    build(w: Pick<Welcome, 'kinds' | 'every' | 'hz'>): void;
    resumed(epoch: number): void;
    apply(m: Frame): Applied[];
    push(now: number, waited?: number): void;
    moment(now: number): number;
    draw(now: number): number;
    onScreen(now: number): number;
    shown(now: number): {
        shown: number;
        frac: number;
    };
}
export interface Playing {
    readonly welcome: Welcome | undefined;
    readonly roster: readonly Member[];
    readonly state: View;
    readonly samples: Samples;
    readonly steering: {
        controls(): Controls;
    };
    readonly picture: Pick<Picture, 'ids' | 'texts' | 'moment'>;
    readonly quiet?: {
        readonly resumed: boolean;
    };
    on(event: 'welcome' | 'frame', f: () => void): () => void;
}
export declare function signature(w: Welcome): string;
export declare function setupRequest(w: Welcome, map: Uint8Array, settings: Uint8Array): ModuleRequest;
export declare function timed(op: number, now: number, ahead: number): ModuleRequest;
export declare function stateRequest(c: Playing, now: number, ahead: number, texts: readonly number[]): ModuleRequest;
export declare class Overrides {
    readonly kind: Kind;
    shown: readonly Entity[];
    constructor(kind: Kind);
    has(id: number): boolean;
    set(id: number, mode: number, from: ModuleAnswer, texts: TextTable | undefined): void;
    over(interpolated: readonly Entity[], confirmed: Ids): readonly Entity[];
}
export interface Inspection {
    readonly elements: readonly {
        drawn: number[];
        server: number[] | undefined;
        predicted: boolean;
    }[];
    readonly recent: readonly {
        from: number[];
        to: number[];
        at: number;
    }[];
    readonly now: number;
    readonly aheadMs: number;
}
export declare function inspected(a: ModuleAnswer, kinds: readonly Overrides[], newest: View): Partial<Inspection>;
export declare class Unconfirmed implements PredictedMessages {
    readonly open: Map<number, {
        readonly data: Uint8Array;
        settle?: (value: unknown) => void;
    }>;
    pair: (data: Uint8Array) => number;
    take(deliver: (data: Uint8Array, confirmed: Promise<unknown>) => void): void;
    confirm(data: Uint8Array, value: unknown): boolean;
    withdraw(): void;
    settle(handle: number, value: unknown): boolean;
}
export declare class Prediction implements Foresight {
    corrections: number;
    readonly whole = true;
    off: boolean;
    readonly inputDelay: number;
    readonly messages: Unconfirmed;
    retired: boolean;
    constructor(x: Exports, c: Playing, w: Welcome, setup: () => ModuleRequest, earlier?: Prediction);
    get buttons(): number;
    was(): void;
    update(v: View, ahead: number, now: number): void;
    show(kind: string, rows: Entity[], ahead: number, now: number, at?: number): Entity[];
    showPaused(kind: string, rows: Entity[], now: number, at?: number): Entity[];
    sizes(): CorrectionSizes[];
    sent(): readonly SentAhead[];
    inspect(): Inspection;
}
export interface Loading extends Playing {
    readonly o: {
        rules?: boolean;
    };
    readonly connection: {
        readonly url: string;
    };
    readonly all: {
        foresight: Foresight | undefined;
        loading?: string;
        prediction?: Prediction;
    };
}
export declare function load(c: Loading, message: Table): Promise<void>;
export declare function importScript(url: URL, asked: boolean): Promise<Script>;
export interface Own<T> {
    mine(row: T): boolean;
    step(row: T, before: T, controls: Required<Controls>, time: number): Partial<T>;
}
export declare class Predictor implements Foresight {
    readonly kind: string;
    corrections: number;
    whole: boolean;
    off: boolean;
    constructor(kind: string, own: Own<Entity>, samples: () => Samples, controls: () => Controls, texts?: Texts | undefined, timeOf?: (tick: number) => number, hz?: () => number);
    was(ahead: number): Entity | undefined;
    update(v: View, ahead: number, now: number, before: unknown): void;
    show(kind: string, rows: Entity[], ahead: number, now: number): Entity[];
}
export interface ReplayViewpoint {
    readonly id: string;
    readonly name: string;
    readonly from: number;
    readonly to: number;
}
export interface Span {
    readonly epoch: number;
    readonly first: number;
    readonly last: number;
    readonly at: number;
    readonly hz: number;
    readonly length: number;
    readonly minClient: number;
}
export interface ReplayIndex {
    readonly live: boolean;
    readonly start: number;
    readonly viewpoints: readonly ReplayViewpoint[];
    readonly spans: readonly Span[];
}
export interface Segment {
    readonly path: string;
    readonly span: Span;
    readonly first: number;
    readonly last: number;
    readonly from: number;
    readonly to: number;
    readonly records: readonly SegmentRecord[] | undefined;
}
export interface SegmentRecord {
    readonly tick: number;
    readonly message: ServerMessage;
    readonly isState: boolean;
}
export interface Cue {
    readonly message: ServerMessage;
    readonly restarts: boolean;
    readonly skipped: boolean;
}
export declare class Playhead {
    viewpoint: string;
    index: ReplayIndex | undefined;
    position: number;
    tick: number;
    seeking: boolean;
    isEmpty: boolean;
    constructor(viewpoint: string, requested: number | undefined);
    get range(): {
        from: number;
        to: number;
    } | undefined;
    get ended(): boolean;
    setIndex(index: ReplayIndex): void;
    setViewpoint(id: string): void;
    seek(position: number, margin?: number): void;
    get needed(): Segment[];
    get missing(): Segment[];
    load(path: string, records: readonly SegmentRecord[]): void;
    advance(seconds: number, speed: number): Generator<Cue>;
}
export declare const PENDING = "pending=true";
export declare class ServerError extends Error {
    readonly status: number;
    readonly type: string;
    readonly retryMs: number;
    readonly reason?: string | undefined;
    readonly name = "ServerError";
    constructor(
    message: string, 
    status: number, 
    type: string, 
    retryMs: number, 
    reason?: string | undefined);
    get outdated(): boolean;
}
export declare const isCrowded: (err: ServerError) => boolean;
export declare const isForeign: (err: ServerError) => boolean;
export declare const lines: WeakMap<ServerError, {
    token?: string;
    position?: number;
    rest_s?: number;
    guest_token?: string;
} | undefined>;
export interface Call {
    method?: string;
    body?: object;
    token?: string | undefined;
    signal?: AbortSignal | undefined;
    once?: boolean;
    own?: boolean;
    about?: string | undefined;
    cache?: RequestCache | undefined;
}
export declare function pause(ms: number, signal?: AbortSignal): Promise<void>;
export declare function call(fetcher: Fetch, base: string | URL, path: string, c?: Call): Promise<Response>;
export declare function readJson<T>(r: Response, signal?: AbortSignal): Promise<T>;
export declare const withQuery: (path: string, query: string) => string;
export declare function stating(path: string, version: number | undefined): string;
export type Fields = Readonly<Record<string, unknown>>;
export declare function post<T>(fetcher: Fetch, base: string | URL, path: string, fields: Fields, c?: Call): Promise<T>;
export declare function find(fetcher: Fetch, base: string | URL, match: string): Promise<string>;
export declare function unlessAborted<T>(request: Promise<T>, signal?: AbortSignal): Promise<T>;
export declare const damaged: (position: number) => ServerError;
export declare class ReplaySource {
    constructor(fetcher: Fetch, server: string, link: string, singleUrl: boolean, clientVersion?: number | undefined);
    choose(now: number): string;
    avoid(server: string, now: number): void;
    fetchIndex(signal: AbortSignal): Promise<ReplayIndex>;
    fetchSegment(segment: Segment, signal: AbortSignal): Promise<SegmentRecord[]>;
}
export interface ReplayLink {
    readonly url: string;
    readonly token: string;
    readonly expires: string;
}
export interface ReplayOptions {
    viewpoint?: string | undefined;
    position?: number | undefined;
    game?: string | undefined;
}
export interface Replay {
    paused: boolean;
    speed: number;
    readonly position: number;
    readonly start: number;
    readonly end: number;
    readonly live: boolean;
    readonly ended: boolean;
    readonly viewpoints: readonly ReplayViewpoint[];
    viewpoint: string;
    seek(seconds: number): void;
    reject(reason: string): void;
}
export interface ReplaySetup extends ReplayOptions {
    readonly source: ReplaySource;
    readonly clientVersion: number | undefined;
}
export interface ReplayEvents {
    play(cue: Cue): void;
    trouble(t: Trouble): void;
    failed(code: number, text: string): void;
}
export declare class ReplayPlayer implements Replay {
    constructor(setup: ReplaySetup, now: () => number, events: ReplayEvents);
    get paused(): boolean;
    set paused(paused: boolean);
    get speed(): number;
    set speed(speed: number);
    get position(): number;
    get start(): number;
    get end(): number;
    get live(): boolean;
    get ended(): boolean;
    get viewpoints(): readonly ReplayViewpoint[];
    get viewpoint(): string;
    set viewpoint(id: string);
    get tick(): number;
    seek(seconds: number): void;
    reject(reason: string): void;
    drawing(): void;
    stop(): void;
}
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
    redundantConnections?: number;
}
export declare class Counters {
    readonly bytes: Rate;
    readonly frames: Rate;
    decodeErrors: number;
    reconnects: number;
}
export {};
export type OnRow<T> = (row: T, id: number) => void;
export type OnRowChange<T> = (row: T, before: T, id: number) => void;
export interface Listener {
    readonly event: 'add' | 'change' | 'remove';
    readonly callback: (...args: never[]) => void;
}
export declare class Watch {
    constructor(kind: string, ids: Ids);
    listen(l: Listener): void;
    unlisten(l: Listener): number;
    filter(rows: readonly Entity[]): readonly Entity[];
    get leaving(): boolean;
    advance(state: Snapshot, moment: number): void;
    draw(rows: readonly Entity[], moment: number): void;
    removeRows(all: boolean): void;
    dispatch(): void;
}
export type Replaying = Options & {
    replay?: ReplaySetup;
};
export declare function connect<G extends Kinds = AnyKinds>(o: Options): Client<G>;
export declare class Client<G extends Kinds = AnyKinds> extends Emitter<Events> {
    phase: Phase;
    status: Status;
    welcome: Welcome | undefined;
    roster: readonly Member[];
    viewpoint: Viewpoint;
    constructor(o: Options);
    on<K extends keyof Events>(sort: K, f: (e: Events[K]) => void): () => void;
    get player(): number;
    get replay(): Replay | null;
    get tick(): number;
    now(): number;
    get state(): View;
    moment(): number;
    get drawnTick(): number;
    get predictedTick(): number;
    text(value: number): string;
    serverId(id: number): number;
    rows<K extends keyof G & string>(kind: K, at?: number): RowOf<G, K>[];
    sharedRows<K extends keyof G & string>(kind: K, at?: number): readonly Readonly<RowOf<G, K>>[];
    onAdd<K extends keyof G & string>(kind: K, f: OnRow<RowOf<G, K>>): () => void;
    onChange<K extends keyof G & string>(kind: K, f: OnRowChange<RowOf<G, K>>): () => void;
    onRemove<K extends keyof G & string>(kind: K, f: OnRow<RowOf<G, K>>): () => void;
    each(kind: string, at: number): Entity[];
    predict<K extends keyof G & string>(kind: K, own: Own<RowOf<G, K>>): Promise<void>;
    smooth(kind: string, ...fields: string[]): void;
    controls(f: () => Controls): void;
    command(data: Uint8Array | string): number;
    leave(): void;
    close(): void;
    switchTo<H extends Kinds = AnyKinds>(o: Options, keepSeat?: (welcome: Welcome) => boolean): Client<H>;
    reconnect(): Client<G>;
    get foresight(): Foresight | undefined;
    cut(): void;
    stats(): Stats;
    get resting(): boolean;
}
export declare function showAnnouncements<G extends Kinds>(client: Client<G>): () => void;
export interface PageOptions {
    after?: string | undefined;
    limit?: number;
    signal?: AbortSignal;
}
export interface BoardOptions extends PageOptions {
    around?: 'me';
    token?: string;
}
export interface ReportOptions {
    text?: string;
    token?: string;
    signal?: AbortSignal;
}
export interface BoardEntry {
    readonly rank: number;
    readonly playerId: string;
    readonly stableId?: string;
    readonly name: string;
    readonly points: number;
    readonly rounds: number;
}
export interface Board {
    readonly entries: readonly BoardEntry[];
    readonly me: BoardEntry | undefined;
    readonly next: string | undefined;
}
export interface Profile {
    readonly playerId: string;
    readonly stableId: string;
    readonly name: string;
    readonly account: boolean;
    readonly scores: Readonly<Record<string, number>>;
    readonly ratings: Readonly<Record<string, number>>;
    readonly saves: Readonly<Record<string, Uint8Array>>;
}
export interface RatingChange {
    readonly queue: string;
    readonly state: 'rated' | 'unrated';
    readonly round?: number;
    readonly before?: number;
    readonly after?: number;
    readonly reason?: string;
    readonly text?: string;
}
type Sent<T> = Omit<T, 'playerId' | 'stableId' | 'saves'> & {
    player_id: string;
    stable_id?: string;
};
type SentProfile = Sent<Profile> & {
    saves: Record<string, string>;
};
export declare function readBoard(b: {
    entries: Sent<BoardEntry>[];
    me?: Sent<BoardEntry>;
    next?: string;
}): Board;
export declare function readProfile({ player_id: playerId, stable_id: stableId, ...p }: SentProfile): Profile;
export declare function query(values: Record<string, string | number | undefined>): string;
export {};
export interface WaitOptions {
    onStatus?: (status: QueueStatus) => void;
    signal?: AbortSignal;
}
export interface LineToken {
    get(): string | undefined;
    set(token: string | undefined): void;
}
export declare function describeWait({ text, estimateMs: ms, hopeless }: QueueStatus): string;
export declare function waitInLine<T>(request: (query: string, signal?: AbortSignal, guest?: string) => Promise<T>, { signal, onStatus }: WaitOptions, superseded?: AbortSignal, kept?: LineToken): Promise<T>;
export declare const PAUSE_MS = 1000;
export declare const STALE_AFTER = 5;
export interface ReadyCheck {
    readonly leftMs: number;
    readonly accepted: number;
    readonly players: number;
    readonly mine: boolean;
}
export interface QueueStatus {
    readonly state: 'gathering' | 'waiting';
    readonly text: string;
    readonly waitedMs: number;
    readonly reason?: string;
    readonly estimateMs?: number;
    readonly position?: number;
    readonly region?: string;
    readonly hopeless?: boolean;
    readonly accept?: ReadyCheck;
}
export interface QueueOptions {
    name?: string;
    party?: string | undefined;
    latency?: Readonly<Record<string, number>>;
    roles?: readonly string[];
    choices?: Readonly<Record<string, readonly string[]>>;
    accept?: (check: ReadyCheck, signal: AbortSignal) => boolean | Promise<boolean>;
    onStatus?: (status: QueueStatus) => void;
    signal?: AbortSignal;
}
interface QueueTicket<P> {
    ticket_id?: string;
    state: QueueStatus['state'] | 'accepting' | 'assigned' | 'expired';
    text: string;
    waited_s: number;
    reason?: string;
    estimate_s?: number;
    position?: number;
    rest_s?: number;
    line_token?: string;
    region?: string;
    hopeless?: boolean;
    accept?: Omit<ReadyCheck, 'leftMs'> & {
        id: string;
        left_s: number;
    };
    place?: P;
    role?: string;
    choices?: Record<string, string>;
}
export declare function refusalStatus(err: ServerError, began: number): QueueStatus;
export declare function waitInQueue<P>(request: (path: string, c: Call) => Promise<QueueTicket<P>>, queue: string, { name, party, latency, roles, choices, accept, onStatus }: QueueOptions, stop: AbortController, forgetLatency: () => void, kept: LineToken): Promise<QueueTicket<P>>;
export declare function retryPause(last: ServerError, failures: number, keepPlace: boolean): number;
export declare function patiently<T>(request: () => Promise<T>, signal?: AbortSignal): Promise<T>;
export declare const pollSeconds: (position?: number) => number;
export {};
export interface Store {
    getItem(key: string): string | null;
    setItem(key: string, value: string): void;
    removeItem(key: string): void;
}
export interface Guest {
    readonly id: string;
    readonly token: string;
}
export interface Spot {
    readonly id: string | undefined;
    readonly token: string;
    readonly at: number;
}
export interface Seat {
    readonly match: string;
    readonly url: string;
    readonly token: string;
    readonly resume: string;
    readonly at: number;
    readonly game?: string | undefined;
    readonly player?: string | undefined;
    readonly stableId?: string | undefined;
    readonly owner?: string | undefined;
    readonly spectator?: boolean | undefined;
    readonly code?: string | undefined;
    readonly region?: string | undefined;
    readonly named?: string | undefined;
    readonly name?: string | undefined;
    readonly origin?: Pick<Seat, 'match' | 'game'> | undefined;
}
export declare class Kept<T extends object> {
    constructor(store: () => Store | undefined, key: string, 
    valid?: (v: T) => boolean);
    get(): T | undefined;
    set(v: T | undefined): void;
    once<R>(name: string, request: () => Promise<R>): Promise<R>;
}
export declare const tab: () => Store | undefined;
export declare const browser: () => Store | undefined;
export interface RegionLatency {
    readonly name: string;
    readonly latencyMs: number;
}
export declare class RegionMeter {
    constructor(fetcher: Fetch, listRegions: () => Promise<{
        regions: {
            name: string;
            url: string;
        }[];
    }>, store: () => Store | undefined, key: string);
    measure(): Promise<RegionLatency[]>;
    nearby<T>(request: (fields: Fields) => Promise<T>, chosen: string, canMeasure: boolean, path: string, signal?: AbortSignal): Promise<T>;
    forget(): void;
}
export interface RoomOptions extends WaitOptions {
    game?: string;
    name?: string;
    public?: boolean;
    seats?: number;
    settings?: unknown;
}
export interface JoinCodeOptions extends WaitOptions {
    code: string;
    name?: string;
}
export interface Room {
    readonly code: string;
    readonly game: string;
    readonly host: string;
    readonly players: number;
    readonly seats: number;
    readonly settings?: unknown;
    readonly region?: string;
}
export interface RoomPage {
    readonly rooms: readonly Room[];
    readonly next?: string;
}
export interface OwnMatch {
    readonly match: string;
    readonly code?: string;
    readonly game: string;
    readonly players: number;
    readonly seats: number;
}
export interface OwnResult<R = unknown> {
    readonly match: string;
    readonly code?: string;
    readonly game: string;
    readonly outcome: string;
    readonly ended: string;
    readonly player?: number;
    readonly team?: number;
    readonly result?: R;
}
export type Listed<T> = Omit<T, 'match'> & {
    match_id: string;
};
export declare function readListed<T extends {
    match: string;
}>(list: Listed<T>[]): T[];
export interface Fallback {
    readonly matchId: string;
    readonly type: 'not-found' | 'match-over' | 'match-locked' | 'player-removed';
    readonly text: string;
}
export declare function fallbackFrom(matchId: string, err: unknown): Fallback | undefined;
export declare function invitation(href?: string): string | undefined;
export declare function linkTo(match: string): string;
export interface ServerOptions {
    players?: Store;
    playerPerTab?: boolean;
    seats?: Store;
    clientVersion?: number;
    singleUrl?: boolean;
    fetch?: Fetch;
}
export interface PlayOptions extends WaitOptions {
    game?: string;
    name?: string;
}
export interface EnterOptions extends PlayOptions {
    matchName?: string;
    existing?: boolean;
    rejoin?: readonly string[];
}
export interface JoinOptions extends WaitOptions {
    match: string;
    name?: string;
}
export interface Place extends Options {
    readonly matchId: string;
    readonly link: string;
    readonly code?: string;
    readonly region?: string;
    readonly matchName?: string;
    readonly stableId?: string;
    readonly role?: string;
    readonly choices?: Readonly<Record<string, string>>;
    readonly fallback?: Fallback;
    readonly nameRefused?: string;
}
export declare class Server {
    readonly url: string;
    region: string;
    constructor(base: string | URL, o?: ServerOptions);
    useServedVersion(game?: string): Promise<this>;
    enter(o?: EnterOptions): Promise<Place>;
    quickplay(o?: PlayOptions): Promise<Place>;
    join(o: JoinOptions | JoinCodeOptions): Promise<Place>;
    watch(o: JoinOptions | JoinCodeOptions): Promise<Place>;
    createRoom(o?: RoomOptions): Promise<Place>;
    rooms(o?: PageOptions & {
        game?: string;
    }): Promise<RoomPage>;
    regions(): Promise<RegionLatency[]>;
    matches(): Promise<OwnMatch[]>;
    results<R = unknown>(): Promise<OwnResult<R>[]>;
    queue(queue: string, o?: QueueOptions): Promise<Place>;
    features(): Promise<Features>;
    get account(): Account | undefined;
    signIn(provider: string, token: string, o?: SignInOptions): Promise<SignInResult>;
    signOut(): void;
    board(name: string, o?: BoardOptions): Promise<Board>;
    profile(): Promise<Profile>;
    rating(matchId: string, { signal }?: {
        signal?: AbortSignal;
    }): Promise<RatingChange>;
    report(matchId: string, player: number, reason: string, o?: ReportOptions): Promise<void>;
    replayLink(matchId: string, o?: {
        token?: string;
        signal?: AbortSignal;
    }): Promise<ReplayLink>;
    replay<G extends Kinds = AnyKinds>(link: ReplayLink | string, o?: ReplayOptions): Client<G>;
    spectate<G extends Kinds = AnyKinds>(token: string): Client<G>;
    deleteProfile(): Promise<void>;
    from(path: string, o?: Omit<PlayOptions, 'game'>): Promise<Place>;
    fetch<T = unknown>(path: string, body?: object, o?: Omit<PlayOptions, 'game'>): Promise<T>;
    joinLink(href?: string, o?: Omit<PlayOptions, 'game'>): Promise<Place | undefined>;
    resume(): Promise<Place | undefined>;
    route(match: string): Promise<string>;
}
export interface LocalOptions {
    settings?: unknown;
    bots?: number;
    seats?: number;
    seed?: number;
    fresh?: boolean;
    services?: Readonly<Record<string, (request: never) => unknown>>;
    onTrouble?: (trouble: LocalTrouble) => void;
    onProgress?: (share: number) => void;
    files?: string | URL;
}
export interface LocalTrouble {
    readonly kind: 'storage' | 'unloadable' | 'replaced';
    readonly text: string;
}
export interface LocalPlayer {
    readonly id?: string;
    readonly name?: string;
    readonly team?: number;
}
export interface LocalMatch {
    readonly continued: boolean;
    readonly players: readonly Required<LocalPlayer>[];
    readonly map: unknown;
    enter(player?: LocalPlayer): Promise<Place>;
    pause(on: boolean): void;
    close(): Promise<void>;
}
export declare function local(o?: LocalOptions): Promise<LocalMatch>;
export declare function preloadLocal(o?: Pick<LocalOptions, 'files'>): Promise<void>;
export declare const portalServer: () => string | undefined;
export declare const hasServer: () => boolean;
export declare const portalVersion: () => number | undefined;
export declare function serverAt(base: string | URL): string | URL;
export interface Ticket {
    readonly url: string;
    readonly token: string;
    readonly matchId: string;
    readonly clientVersion?: number;
}
export interface QuickplayOptions extends WaitOptions {
    game?: string;
    token?: string;
    name?: string;
    clientVersion?: number;
}
export declare function quickplay(base: string | URL, o?: QuickplayOptions): Promise<Ticket>;
export declare function route(base: string | URL, matchId: string): Promise<string>;
export declare function fetchMap(base: string | URL, hash: string): Promise<unknown>;
export declare function openReplay<G extends Kinds = AnyKinds>(server: Server, o?: ReplayOptions): Client<G> | undefined;
export declare function showReplayBar<G extends Kinds>(client: Client<G>, onLeave?: () => void): HTMLElement;
export declare class CommandError extends Error {
    readonly code: 'refused' | 'dropped' | 'ended';
    readonly name = "CommandError";
    constructor(message: string, 
    code: 'refused' | 'dropped' | 'ended');
}
export declare class Calls {
    start(send: (id: string) => number): Promise<unknown>;
    settle(id: string, reply: unknown, error: string | undefined, dropped?: boolean): void;
    defer(id: string): void;
    expire(acknowledged: number, tick: number, grace: number): void;
    resumed(): void;
    missed(): void;
    failAll(reason: string): void;
}
export interface GameTypes {
    state: object;
    commands: object;
    messages: object;
    input: object;
    result: unknown;
}
export interface AnyGame {
    state: Readonly<Record<string, unknown>>;
    commands: Record<string, {
        argument: unknown;
        reply: unknown;
    }>;
    messages: Record<string, unknown>;
    input: Record<string, number | boolean>;
    result: unknown;
}
export type ArgumentOf<C> = C extends {
    argument: infer A;
} ? ({} extends A ? [argument?: A] : [argument: A]) : never;
export type ReplyOf<C> = C extends {
    reply: infer R;
} ? R : never;
export type ElementOf<L> = L extends readonly (infer E)[] ? NonNullable<E> : L[keyof L];
export type KeyOf<L> = unknown extends L ? number | string : string extends keyof L ? string : number;
export type WithCommands<C> = {
    [K in keyof C]: (one: {
        send: (name: K, ...argument: ArgumentOf<C[K]>) => boolean;
        call: (name: K, ...argument: ArgumentOf<C[K]>) => Promise<ReplyOf<C[K]>>;
    }) => void;
}[keyof C] extends (all: infer All) => void ? All : never;
export declare function bind<G extends GameTypes = AnyGame>(client: Client, game?: string): TypedMatch<G>;
export declare class TypedMatch<G extends GameTypes = AnyGame> {
    readonly client: Client;
    result: G['result'] | undefined;
    constructor(client: Client, game?: string | undefined);
    get player(): number;
    get viewpoint(): Viewpoint;
    get replay(): Replay | null;
    now(): number;
    get state(): G['state'] | undefined;
    frame(at?: number): G['state'] | undefined;
    corrections(): CorrectionSizes[];
    subscribe(f: (state: G['state']) => void): () => void;
    onAdd<K extends keyof G['state'] & string>(list: K, f: (element: ElementOf<G['state'][K]>, key: KeyOf<G['state'][K]>) => void): () => void;
    onRemove<K extends keyof G['state'] & string>(list: K, f: (element: ElementOf<G['state'][K]>, key: KeyOf<G['state'][K]>) => void): () => void;
    input(f: () => G['input']): void;
    send<K extends keyof G['commands'] & string>(name: K, ...argument: ArgumentOf<G['commands'][K]>): boolean;
    call<K extends keyof G['commands'] & string>(name: K, ...argument: ArgumentOf<G['commands'][K]>): Promise<ReplyOf<G['commands'][K]>>;
    on<K extends keyof G['messages'] & string>(type: K, f: (message: G['messages'][K], confirmed: Promise<G['messages'][K] | undefined>) => void): () => void;
    onResult(f: (result: G['result']) => void): () => void;
}
export interface MatchHandle<G extends GameTypes> {
    readonly match: TypedMatch<G> | undefined;
    readonly state: G['state'] | undefined;
    readonly game?: string | undefined;
    readonly place?: Place | undefined;
    readonly player: number;
    readonly status: Status;
    readonly result: G['result'] | undefined;
    readonly rejoin: () => void;
    readonly reconnect: () => void;
}
export declare function useMatch<G extends GameTypes = AnyGame>(enter: (o: {
    signal: AbortSignal;
}) => Options | Client | Promise<Options | Client>, deps?: readonly unknown[]): MatchHandle<G>;
export declare function useRoster<G extends GameTypes>(match: TypedMatch<G> | undefined): readonly Member[];
export declare function useHeldSeats(server: Server): readonly OwnMatch[];
export declare function useMessage<G extends GameTypes, K extends keyof G['messages'] & string>(match: TypedMatch<G> | undefined, type: K, handler: (message: G['messages'][K], confirmed: Promise<G['messages'][K] | undefined>) => void): void;
export interface PluginOptions {
    readonly program?: string;
    readonly args?: readonly string[];
}
export default function overtime(options?: PluginOptions): {
    name: string;
};
