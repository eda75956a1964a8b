// Types of the Overtime client. Made from netcode/web/src.
/** A player who has signed in. */
interface Account {
    readonly playerId: string;
    readonly name: string;
}
interface SignInResult extends Account {
    /** See Profile.stableId. */
    readonly stableId: string;
    /** Whether the guest's progress now belongs to the account. */
    kept: boolean;
    /** Discord's access token, for the authenticate command of its SDK. */
    readonly accessToken?: string;
}
interface SignInOptions {
    /** Name to show; by default the stored one, the provider's or the guest's. */
    name?: string;
    /** The secret whose SHA-256 the ID token was requested with. */
    nonce?: string;
    /** Whether the account gets the guest's seats, and their progress if it has none; true by default. */
    keepProgress?: boolean;
    signal?: AbortSignal;
}
interface Features {
    readonly guests: boolean;
    readonly rooms: boolean;
    /** Whether leaderboards, ratings and saves are stored. */
    readonly progress: boolean;
    readonly queues: readonly string[];
    /** For signIn. */
    readonly providers: readonly string[];
    /** The server's games with their Def.Version; the first is the default. */
    readonly games?: readonly {
        readonly name: string;
        readonly version: number;
    }[];
}
declare class Emitter<E> {
    /** Calls f at every event of a sort; returns how to stop that. */
    on<K extends keyof E>(sort: K, f: (e: E[K]) => void): () => void;
}
/** One column of a row. */
interface Field {
    readonly name: string;
    /** Width of the value range, 1 to 32. */
    readonly bits: number;
    readonly signed: boolean;
    /** Values live on a circle of 2^bits; differences take the short way round. */
    readonly wraps: boolean;
    /** Predicted by its last displacement, otherwise to hold its value. */
    readonly linear: boolean;
    /** A larger step in one state frame is a teleport; 0 means none is. */
    readonly jump: number;
    /** The value refers to a text; see Client.text. */
    readonly text?: boolean;
}
/** The field table of one sort of row. */
declare class Kind {
    readonly number: number;
    readonly name: string;
    readonly fields: readonly Field[];
    /** Indices of the linear fields, ascending. */
    readonly linear: readonly number[];
    /** Indices of the text fields, ascending. */
    readonly texts: readonly number[];
    constructor(number: number, name: string, fields: readonly Field[]);
    /** Index of a field by name, or -1. */
    at(name: string): number;
}
/** The controls for one tick; the game says what axes and buttons mean. */
interface Controls {
    /** Up to twelve values, -32768 to 32767. */
    axes?: readonly number[];
    /** A bit per button, 16 of them. */
    buttons?: number;
}
/** What the server says about the match and the player's place in it. */
interface Welcome {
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
    /** Commands a second that the server takes; 0 or absent if it takes no batches. */
    readonly commandRate?: number;
    /** Whether the server takes redundant connections. */
    readonly redundancy?: boolean;
    /** JSON about the types of a game of package structs; empty or absent if there is none. */
    readonly description?: string;
    /** The Def.Version of the game that runs the match; 0 or absent if the server does not say. */
    readonly gameVersion?: number;
    /** The most bytes of a command, if the game has raised that limit; otherwise 0 or absent, for 1,024. */
    readonly payloadLimit?: number;
}
/** One participant of the match. */
interface Member {
    readonly number: number;
    readonly name: string;
    readonly team: number;
    readonly online: boolean;
    readonly bot: boolean;
    readonly spectator: boolean;
}
/** Whose view the state shows. At most one field is set; with none, it is the client's own view, or the public one. */
interface Viewpoint {
    /** The number of a player, or 0. */
    readonly player: number;
    /** A team, 0xffffffff for game.AnyTeam, or 0. */
    readonly team: number;
    readonly overview: boolean;
}
/** A reliable message: kind 0 is the game's own, 1 the result of a round. */
interface GameMessage {
    readonly number: number;
    readonly kind: number;
    readonly data: Uint8Array;
    /** How many messages before this one were lost: the server keeps a bounded number for a player who is away. */
    readonly missed?: number;
}
/** The part of a message that is a state frame. */
interface Frame {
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
/** A frame that cannot be applied to what the client has. */
declare class FrameError extends Error {
}
/** One row: what the game made public about one thing. Rows do not change: a frame makes new ones. */
interface Row {
    readonly id: number;
    readonly kind: Kind;
    /** A value per field. */
    readonly values: Int32Array;
    /** The last displacement of each linear field. */
    readonly moved: Int32Array;
    /** The tick that brought the row. Tells it from a later one with the same id. */
    readonly born: number;
    /** The row's share of the view hash. */
    readonly hash: number;
}
/** Rows by id. */
type Rows = ReadonlyMap<number, Row>;
/** The rows of one channel. */
declare class Channel {
    readonly number: number;
    rows: Rows;
    /** Tick of the rows. */
    tick: number;
    /** Takes nothing but a keyframe; so it begins. */
    broken: boolean;
    /** Holds a keyframe that no frame of All has followed yet. */
    fresh: boolean;
    constructor(number: number);
}
/** The client's numbers by the numbers of one node. It only gains entries, so what was read from it stays valid. */
type TextTable = ReadonlyMap<number, number>;
declare class Texts {
    /** The table for the next frames. A later connection starts another one, and so does a text that replaces one. */
    get table(): TextTable;
    /** Takes a text that the server sent. */
    define(id: number, text: string): void;
    /** The text for a number of the client or of the current node; '' if there is none. */
    lookUp(value: number): string;
    /**
     * Starts a connection, which brings its own numbers. Only the texts of the previous one are kept, and those of the
     * state that is shown, which may be from an earlier one.
     */
    reconnect(shown?: TextTable): void;
}
/** A row as a game sees it: its id and its fields by name. */
interface Entity {
    readonly id: number;
    readonly [field: string]: number;
}
/** A list without the rows of some ids, and with some others. Both ascend by id. If nothing changes, it is the list. */
declare function replaced(list: readonly Entity[], ids: readonly number[], added: readonly Entity[]): readonly Entity[];
declare class Ids {
    /** Whether every row has the server's id. */
    get empty(): boolean;
    /** Notes that the server's row is the one that the page knows by a predicted id. */
    confirm(kind: string, server: number, predicted: number): void;
    /** The page's id for a row of the server. */
    toPage(kind: string, server: number): number;
    /** The server's id for a row of the page; the same id if the server has not confirmed the row. */
    toServer(id: number): number;
    /** A list of a kind's rows with the page's ids instead of the server's. Both lists ascend by id. */
    rename(kind: string, rows: readonly Entity[]): readonly Entity[];
    /** Forgets the rows that no longer exist. */
    prune(exists: (kind: string, server: number) => boolean): void;
}
/** What came of a frame. */
type Applied = 'part' | 'tick' | 'mismatch' | 'ignored';
declare class View {
    readonly kinds: readonly Kind[];
    /** Epoch of the last keyframe. */
    epoch: number;
    /** Comparisons of the view hash, and those that failed. */
    checks: number;
    mismatches: number;
    constructor(kinds: readonly Kind[], 
    /** Ticks per state frame. */
    every: number, ids?: Ids, texts?: Texts);
    /** The numbering of texts that the rows use. */
    get textTable(): TextTable;
    /** Counts the frames that a quiet match leaves out. */
    localTick: (() => number) | undefined;
    /** Tick of the last complete state; 0 before the first. It goes on while a quiet match sends nothing. */
    get tick(): number;
    /** Tick of the last complete state that the server has sent. */
    get received(): number;
    /** View hash of channel All: of the rows that are here. A slow client may be sent some rows only, and then shares it with nobody. */
    get hash(): number;
    /** Whether the state can be gone on from: false until the first keyframe, and after a frame that did not fit or match. */
    get whole(): boolean;
    /**
     * Applies a state frame. One that does not fit (FrameError) or does not match changes nothing, but its channel, with All every
     * channel, then takes nothing but a keyframe.
     */
    apply(m: Frame): Applied;
    /**
     * A new connection goes on from here: a channel that does not begin anew before its first frame of All is not the player's any
     * more.
     */
    resumed(): void;
    /** Forgets everything: the next frames must be keyframes. */
    reset(): void;
    /** The channels and what they hold. */
    get parts(): Iterable<Readonly<Channel>>;
    /** Every row of every channel. */
    rows(): Generator<{
        channel: number;
        row: Row;
    }>;
    /** The rows of a kind in ascending order of id; a row is seen once per channel that has it. */
    each(kind: string): Entity[];
    /** As each, without copying: rows and lists that have not changed are the same objects. Do not modify them. */
    sharedRows(kind: string): readonly Entity[];
    /**
     * One row by kind, or undefined. Without an id: the one with the lowest, for kinds with a single row. A row that
     * prediction created is found by the server's id too.
     */
    one(kind: string, id?: number): Entity | undefined;
}
/** Which sort a channel is. */
declare function channelSort(number: number): 'all' | 'own' | 'team';
/** Shows the player's own rows ahead of the server. ahead is the tick, with fraction, that is drawn. */
interface Foresight {
    /** Times that the server put a row elsewhere than it was foreseen. */
    readonly corrections: number;
    /** Whether it is the game's own rules, not what the page knows of them. */
    readonly whole: boolean;
    /** true shows the player's rows as the server had them, to feel the difference. */
    off: boolean;
    /** What is foreseen by the state of before; ask before samples are forgotten that the new one answers. */
    was(ahead: number): unknown;
    /** Takes a new state, with what was foreseen by the one before. */
    update(v: View, ahead: number, now: number, was: unknown): void;
    /**
     * The rows of a kind with the player's own where they are by now. Both lists ascend by id, and are read-only. at is
     * the moment that rows are from.
     */
    show(kind: string, rows: Entity[], ahead: number, now: number, at?: number): Entity[];
    /** The game's input delay in ticks. This member and the following exist if whole is true. */
    readonly inputDelay?: number;
    /** The buttons that tell the server what is on screen, for lag compensation. */
    readonly buttons?: number;
    /** As show, while the match does not run: the rows that were ahead return to where the server has them. */
    showPaused?(kind: string, rows: Entity[], now: number, at?: number): Entity[];
    /** The corrections so far. */
    sizes?(): CorrectionSizes[];
    /** The predicted messages between the newest state and what was last shown, if anything was since the last call. */
    sent?(): readonly SentAhead[];
    readonly messages?: PredictedMessages;
}
/** How much state frames have moved the predicted elements of a list, in the game's units. */
interface CorrectionSizes {
    /** Its path in the state, such as 'players'; in a game on rows, the kind. */
    readonly list: string;
    /** Whether these are other players' elements, rather than the player's own and those without an owner. */
    readonly others: boolean;
    readonly count: number;
    readonly total: number;
    readonly largest: number;
    /** Corrections beyond a field's jump, which the other figures leave out. */
    readonly teleports: number;
}
/** A message that prediction has sent. */
interface SentAhead {
    readonly type: string;
    readonly key: number;
    readonly tick: number;
    /** As the server would send it. */
    readonly data: Uint8Array;
}
/** The predicted messages that the server has not sent yet. bind uses it. */
interface PredictedMessages {
    /** Delivers those that are new, as the server would send them. */
    take(deliver: (data: Uint8Array, confirmed: Promise<unknown>) => void): void;
    /** Takes a message from the server, and returns whether it was delivered already. That one resolves to value. */
    confirm(data: Uint8Array, value: unknown): boolean;
    /** Resolves all to undefined. */
    withdraw(): void;
}
type Action = 'resume' | 'backoff' | 'move' | 'retry' | 'lobby' | 'stop';
/**
 * The action for a close code. No code (0, 1005, or 1006 as browsers report it) is a broken connection and is resumed, so is a
 * server that goes away (1001); a protocol error, bad data or a message too big would only happen again; any other code is
 * resumed after back-off.
 */
declare function actionFor(code: number): Action;
/** The code's meaning in a few plain words. */
declare function closeText(code: number): string;
interface BackoffOptions {
    /** Ceiling of the first wait in ms; 250 by default. */
    firstMs?: number;
    /** Ceiling of all waits in ms; 10,000 by default. */
    maxMs?: number;
    /** A random number in [0, 1). */
    random?: () => number;
}
/** Waits between the attempts of one reconnection. */
declare class Backoff {
    constructor(options?: BackoffOptions);
    /** The next wait in ms. */
    next(): number;
    /** How many waits were taken since the last reset. */
    get attempts(): number;
    /** Call it when a connection works again. */
    reset(): void;
}
/** The part of fetch that is used. */
type Fetch = (url: string, init?: RequestInit) => Promise<Response>;
/** The part of a WebSocket that the client uses; the browser's and that of the package ws both have it. */
interface SocketLike {
    binaryType: string;
    readonly bufferedAmount: number;
    /** What the server accepted; permessage-deflate, or nothing. */
    readonly extensions?: string;
    send(data: Uint8Array<ArrayBuffer>): void;
    close(code?: number, reason?: string): void;
    onopen: ((e: never) => void) | null;
    onmessage: ((e: never) => void) | null;
    onclose: ((e: never) => void) | null;
    onerror: ((e: never) => void) | null;
}
type Phase = 'connecting' | 'playing' | 'reconnecting' | 'ended';
/**
 * What comes next.
 * - play: nothing is the matter
 * - wait: the connection stands and the match does not go on; nothing need be done
 * - connect: the client connects again by itself
 * - join: this place is lost; a new one is to be had (Server.quickplay)
 * - stop: trying again would not help
 */
type Next = 'play' | 'wait' | 'connect' | 'join' | 'stop';
/** What is the matter. */
interface Trouble {
    /** The server's own words where it said any. A lost connection has none for its first second. */
    readonly text: string;
    /** WebSocket close code (1000 and above), or HTTP status (below); 0: neither. */
    readonly code: number;
    readonly next: Next;
    /** When that happens, ms from now; 0: now, or nobody knows. */
    readonly inMs: number;
}
interface Status extends Trouble {
    readonly phase: Phase;
    /** The client has ended because this page is too old for the server. Only a reload helps. */
    readonly outdated?: true;
    /**
     * The page is outdated. Or it is not on a portal, and its match has a higher version than its clientVersion, or has
     * been rolled back to a lower one.
     */
    readonly updateAvailable?: true;
    /**
     * The client has ended, but the player may still have their seat: it has given up reconnecting, or another tab has
     * taken over. Offer Client.reconnect.
     */
    readonly canReconnect?: true;
}
/** By default the client connects again by itself. */
declare const trouble: (text: string, code?: number, next?: Next, inMs?: number) => Trouble;
interface ConnectionOptions {
    /** WebSocket address. */
    url: string;
    /** Finds the address anew, when those that are known do not answer. */
    locate?: () => Promise<string>;
    /** Makes the socket; the browser's WebSocket by default. */
    socket?: (url: string, protocol: string) => SocketLike;
    /** true: that socket needs no network, as in a local match. */
    offline?: boolean;
    /** Asks the server over HTTP why a socket failed; the browser's fetch by default where socket is not given. */
    fetch?: Fetch;
    /** A monotonic clock in ms; performance.now by default. */
    now?: () => number;
    backoff?: BackoffOptions;
    /** Gives up when a reconnection takes longer than this, ms; 5 minutes by default. */
    giveUpMs?: number;
}
/** Where to play and the right to, from quickplay or from the game's own backend. */
interface Options extends ConnectionOptions {
    /** Player token. */
    token: string;
    /** The newest resume token of an earlier page: its seat is taken again. */
    resume?: string;
    /** The version of the game that this page was built for; see ServerOptions. A place from a Server has it. */
    clientVersion?: number;
    /** Gets another token for the match when those that are known are refused. */
    renew?: () => Promise<{
        url: string;
        token: string;
    }>;
    /**
     * Is given every new resume token with the match's game, and '' when the seat is lost or given up: for pages that
     * want the seat back after a reload.
     */
    keep?: (resume: string, game?: string) => void;
    /**
     * Is told when the game has transferred the player, and returns locate, renew, keep and follow for the new match.
     * Without it, only keep stays in use.
     */
    follow?: (to: Onward) => Pick<Options, 'locate' | 'renew' | 'keep' | 'follow'>;
    /**
     * false: the game's own rules are not loaded (half a megabyte, in the background), so the player's rows are shown
     * as the server had them, or as predict says. Outside a browser, those of a game in TypeScript are loaded only
     * with true, since they run without a sandbox.
     */
    rules?: boolean;
    /** false: no redundant connections are opened when the client sees packet loss. */
    redundancy?: boolean;
    /** Whether trouble is written to the console; by default where the server is on this machine or in a private network. */
    log?: boolean;
}
/** The match that the game has transferred the player to. */
interface Moved {
    readonly matchId: string;
    readonly game: string;
}
/** The same, with the way in. */
interface Onward extends Moved {
    readonly url: string;
    /** Player token. */
    readonly token: string;
}
/** Why a client ended. */
interface End {
    readonly code: number;
    /** The server's own words where it said any. */
    readonly text: string;
    readonly action: Action;
}
interface Events {
    /** connecting, playing, reconnecting or ended. */
    phase: Phase;
    /** How it stands, at every change: what the matter is, in words for the player, and what comes next. */
    status: Status;
    /** The server has let us in, for the first time or again. */
    welcome: Welcome;
    /**
     * A state frame was applied; the view is complete. Once more before the end, when rows shows the final state. It also
     * fires, by the client's own clock, for the unchanged frames that a quiet match leaves out.
     */
    tick: View;
    /** As tick, but only for frames from the server: a page that listens to this sleeps while the match is quiet. */
    frame: View;
    /** A reliable message, once each and in order. Those that come before anybody listens wait for the first listener. */
    message: GameMessage;
    roster: readonly Member[];
    /**
     * The game has transferred the player to another match, which may be of another game. The client has dropped the
     * state and the unanswered commands of the old match, and connects to the new one.
     */
    moved: Moved;
    /** The state shows somebody else's view from now on, or the client's own again. */
    viewpoint: Viewpoint;
    /**
     * A replay has dropped its state, to begin at this position: at its start, after a seek and after a change of
     * viewpoint. Clear what the page has derived from earlier states. A welcome and a frame follow at once.
     */
    seek: number;
    end: End;
}
/** The kinds of a game with their fields, as "overtime types GAME" writes them. */
type Kinds = object;
/** The kinds of any game. */
type AnyKinds = Record<string, Entity>;
/** A row of a kind. */
type RowOf<G extends Kinds, K extends keyof G> = Readonly<{
    id: number;
} & G[K]>;
/** What the page knows of the rules, for one row. */
interface Own<T> {
    /** Whether a row is the player's own. */
    mine(row: T): boolean;
    /**
     * What a tick with these controls changes in the row, which is given as it is and as it was a tick before. Computes as the rules do, in whole
     * numbers, and changes nothing. time is Tick.Now of that tick, or 0 in a game without Def.Clock.
     */
    step(row: T, before: T, controls: Required<Controls>, time: number): Partial<T>;
}
/** A viewpoint that a replay's link allows. */
interface ReplayViewpoint {
    /** player-N, screen-N, team-N, sight, overview or public. */
    readonly id: string;
    /** The player's name, or ''. */
    readonly name: string;
    /** When it exists, in seconds since the start of the match. */
    readonly from: number;
    readonly to: number;
}
/** What a server refused, or that it did not answer. */
declare class ServerError extends Error {
    /** HTTP status; 0: there was no answer. */
    readonly status: number;
    /** What the problem is, as a word that never changes (not-found, full, ...); '' if the server named none. */
    readonly type: string;
    /** When to ask again, ms; 0 if asking again is no use, or the server did not say. */
    readonly retryMs: number;
    /** With the type ticket-expired: why, as a code such as timeout, declined or not_accepted. */
    readonly reason?: string | undefined;
    readonly name = "ServerError";
    constructor(
    /** In words that a page may show. */
    message: string, 
    /** HTTP status; 0: there was no answer. */
    status: number, 
    /** What the problem is, as a word that never changes (not-found, full, ...); '' if the server named none. */
    type: string, 
    /** When to ask again, ms; 0 if asking again is no use, or the server did not say. */
    retryMs: number, 
    /** With the type ticket-expired: why, as a code such as timeout, declined or not_accepted. */
    reason?: string | undefined);
    /** Whether this page is too old for the game. Only a reload helps. */
    get outdated(): boolean;
}
interface Call {
    /** By default POST with a body, and GET without. */
    method?: string;
    /** Sent as JSON, with POST. */
    body?: object;
    /** A guest's token. */
    token?: string | undefined;
    signal?: AbortSignal | undefined;
    /** Status 429 is thrown at once, for a caller that retries by itself. */
    once?: boolean;
    /** For a route of the game's own, whose errors need not be problem documents. */
    own?: boolean;
    /** The id or code of the match that the call is about, or the hash of its map. It must be safe to repeat. */
    about?: string | undefined;
    cache?: RequestCache | undefined;
}
/** Waits, or rejects as soon as the signal is aborted. */
declare function pause(ms: number, signal?: AbortSignal): Promise<void>;
/** Asks a server, given by its base address; a path like v1/quickplay is below that, or below its host. It waits out status 429. */
declare function call(fetcher: Fetch, base: string | URL, path: string, c?: Call): Promise<Response>;
/** The right to watch a replay. Anybody who has it can. */
interface ReplayLink {
    readonly url: string;
    /** The end of url, for an address with #replay=TOKEN. */
    readonly token: string;
    /** In the format of RFC 3339. */
    readonly expires: string;
}
interface ReplayOptions {
    /** The id of a viewpoint; by default the link's first. */
    viewpoint?: string | undefined;
    /** Where to begin, as for Replay.seek; by default where the link says. */
    position?: number | undefined;
    /** The game that the page draws. The replay of another one ends with an error. */
    game?: string | undefined;
}
/** The controls of a replay. Times are seconds since the start of the match, and 0 until the server has responded. */
interface Replay {
    paused: boolean;
    /** 1 is real time. It is kept between 0.1 and 16. Near a live end, the replay plays no faster than 1. */
    speed: number;
    readonly position: number;
    /** The part of the match that the viewpoint has. */
    readonly start: number;
    readonly end: number;
    /** Whether more may follow, so that end grows. */
    readonly live: boolean;
    /** Whether it has played to the end. The client keeps the last state, and can seek back. */
    readonly ended: boolean;
    readonly viewpoints: readonly ReplayViewpoint[];
    /** The id of one of viewpoints. Setting any other throws a RangeError. */
    viewpoint: string;
    /**
     * Jumps to a position between start and end, also while paused. The old state stays until the new one has loaded.
     * It stays 6 s behind an end that grows.
     */
    seek(seconds: number): void;
    /** Ends the client with the status that this page cannot draw the replay, as in reject('it has another level'). */
    reject(reason: string): void;
}
/** A reading of the counters. */
interface Stats {
    /** Round trip, ms. */
    pingMs: number;
    /** Last tick applied. */
    tick: number;
    /** Sizes of messages received; a browser does not say how small compression made them on the wire. */
    bytesPerSecond: number;
    framesPerSecond: number;
    /** Distance of the screen to the newest frame, state frames. */
    delay: number;
    hashChecks: number;
    hashMismatches: number;
    decodeErrors: number;
    reconnects: number;
    underruns: number;
    samplesUnanswered: number;
    /** Connections beside the main one that hide packet loss now. */
    redundantConnections?: number;
}
/** Called with a row as it is, or was at last, and its number. */
type OnRow<T> = (row: T, id: number) => void;
/** Called with a row as it is and as it was, and its number. */
type OnRowChange<T> = (row: T, before: T, id: number) => void;
/** Joins a match and stays in it: one call, then listen. With types from "overtime types GAME", connect<Game>(...) knows the rows. */
declare function connect<G extends Kinds = AnyKinds>(o: Options): Client<G>;
/** What a listener throws reaches the console and does the client no harm. */
declare class Client<G extends Kinds = AnyKinds> extends Emitter<Events> {
    phase: Phase;
    /** How it stands now. */
    status: Status;
    /** Undefined until the first welcome, and from a transfer until that of the new match. */
    welcome: Welcome | undefined;
    roster: readonly Member[];
    /** Whose view the newest state shows. A spectator or a dead player may get that of another player. */
    viewpoint: Viewpoint;
    constructor(o: Options);
    on<K extends keyof Events>(sort: K, f: (e: Events[K]) => void): () => void;
    /** Number of the player in the match; 0 before the welcome. */
    get player(): number;
    /** The controls of a client from Server.replay; null in a live match. */
    get replay(): Replay | null;
    /** Tick of the newest state. It goes on while a quiet match sends nothing. */
    get tick(): number;
    /**
     * The date and time in the match, in ms since 1970, for countdowns to a game.Time. It does not depend on the device's
     * date, runs on between frames, and does not go back within a match. It is 0 until the match's first state, and in a
     * game without Def.Clock. In a replay, it is the time at the position.
     */
    now(): number;
    /** The newest state, unsmoothed. */
    get state(): View;
    /** The moment on screen now, in ticks with fraction; ask once per drawn frame and pass it to each. */
    moment(): number;
    /** The tick, with a fraction, at which interpolated rows were last drawn. */
    get drawnTick(): number;
    /** The same for predicted rows. It is drawnTick while nothing is predicted. */
    get predictedTick(): number;
    /** What a field of a row says that holds a text: text(row.question). */
    text(value: number): string;
    /**
     * The server's id of a row: for commands, and to compare with fields that refer to rows. It differs from the page's
     * id only for a row that client-side prediction created and the server has confirmed.
     */
    serverId(id: number): number;
    /**
     * Rows of a kind on screen now, or at a moment, ascending by id and moving smoothly between state frames. Throws for a kind that the match
     * does not have.
     */
    rows<K extends keyof G & string>(kind: K, at?: number): RowOf<G, K>[];
    /**
     * As each, without copying, for kinds with many rows that rest. A row that has not changed is the same object as
     * before, and so is a list in which nothing moves. Do not modify them.
     */
    sharedRows<K extends keyof G & string>(kind: K, at?: number): readonly Readonly<RowOf<G, K>>[];
    /** Calls f for every row of a kind that is there or comes, before rows lists it; returns how to stop that. */
    onAdd<K extends keyof G & string>(kind: K, f: OnRow<RowOf<G, K>>): () => void;
    /** Calls f when a row has changed. */
    onChange<K extends keyof G & string>(kind: K, f: OnRowChange<RowOf<G, K>>): () => void;
    /** Calls f with what a row was when it has gone from the state, and from rows if the page draws that kind. */
    onRemove<K extends keyof G & string>(kind: K, f: OnRow<RowOf<G, K>>): () => void;
    /** As rows, for any name: a kind that the match does not have is empty. */
    each(kind: string, at: number): Entity[];
    /**
     * Shows the player's own row of a kind where it is with the controls of this moment, instead of where the server last said: rows and each return
     * it so. The controls are then read for every drawn frame, too. Where the server has the game's own rules for browsers, they do it without this.
     */
    predict<K extends keyof G & string>(kind: K, own: Own<RowOf<G, K>>): Promise<void>;
    /** Also smooths fields of a kind that are not linear (angles). */
    smooth(kind: string, ...fields: string[]): void;
    /**
     * Sends the controls that f returns once a tick. f is also called for every drawn frame, so that a button pressed
     * between two ticks counts once; it must have no side effects.
     */
    controls(f: () => Controls): void;
    /**
     * Sends a command, applied exactly once and in order. Returns its number, or 0 when too many are unanswered, after
     * the end, and in a replay.
     */
    command(data: Uint8Array | string): number;
    /**
     * Sends the commands that are unanswered, and gives up the seat. The client ends at once, and gets no replies.
     * Without a connection, it makes one in the background for up to a minute.
     */
    leave(): void;
    /** Ends the client and keeps the seat, for a page that goes away: who comes back within a minute has it again. */
    close(): void;
    /**
     * Returns a client for another place, which replaces this one. Of several quick switches, the last one wins. Once the
     * new match has let the player in, this client ends and gives up its seat, also if it was closed before, unless
     * keepSeat returns true. If the new match refuses the player, this client plays on.
     */
    switchTo<H extends Kinds = AnyKinds>(o: Options, keepSeat?: (welcome: Welcome) => boolean): Client<H>;
    /**
     * Returns a new client for the same seat, for a status with canReconnect. If the seat has expired meanwhile, the
     * player gets a new one in that match, or the new client ends with the reason. Commands that were unanswered are not
     * sent again. It throws at any other status.
     */
    reconnect(): Client<G>;
    /** What shows the player's rows ahead of the server; undefined until it is loaded. */
    get foresight(): Foresight | undefined;
    /** Closes the connection as a broken network would; the client comes back by itself. For tests. */
    cut(): void;
    stats(): Stats;
    /** Whether the match is idle and the server owes no answer, so that the newest state holds at every tick. */
    get resting(): boolean;
}
/**
 * Shows each text that an operator sends to a client's match, above the page and its dialogs, for 20 seconds or until
 * the player clicks it. The page may style the element overtime-announcement and its part "text". It returns a function
 * that stops listening.
 */
declare function showAnnouncements<G extends Kinds>(client: Client<G>): () => void;
interface PageOptions {
    /** The next of the previous page. */
    after?: string | undefined;
    /** Up to 100; 20 by default. */
    limit?: number;
    signal?: AbortSignal;
}
interface BoardOptions extends PageOptions {
    /** The entries around the player's own, or the first page if they have none. Not together with after. */
    around?: 'me';
    /** A player token from your backend. The board is then read as that player, and shows the backend's other players. */
    token?: string;
}
interface ReportOptions {
    /** The reporter's own words, up to 500 characters. */
    text?: string;
    /** A player token from your backend. The report is then that player's. */
    token?: string;
    signal?: AbortSignal;
}
interface BoardEntry {
    /** From 1; 0 for the player's own entry beyond rank 10,000, and for those around it. */
    readonly rank: number;
    /** Empty, as is the name, for a backend's player who is not public. */
    readonly playerId: string;
    /** See Profile.stableId. */
    readonly stableId?: string;
    /** Chosen by the player: show it as text, never as HTML. */
    readonly name: string;
    readonly points: number;
    /** How many rounds have counted. */
    readonly rounds: number;
}
interface Board {
    readonly entries: readonly BoardEntry[];
    /** The player's own entry, if they have one. */
    readonly me: BoardEntry | undefined;
    /** Undefined after the last page. */
    readonly next: string | undefined;
}
interface Profile {
    readonly playerId: string;
    /** The same as playerId, except for an account of an earlier release. */
    readonly stableId: string;
    readonly name: string;
    /** False for a guest. */
    readonly account: boolean;
    /** By leaderboard. */
    readonly scores: Readonly<Record<string, number>>;
    /** By queue. */
    readonly ratings: Readonly<Record<string, number>>;
    /** By game. */
    readonly saves: Readonly<Record<string, Uint8Array>>;
}
/** What a match has done to the player's rating. */
interface RatingChange {
    readonly queue: string;
    readonly state: 'rated' | 'unrated';
    /** The round that this is about, from 1. */
    readonly round?: number;
    /** Present, as is after, if the match is rated. */
    readonly before?: number;
    readonly after?: number;
    /** Why it is not rated, as a code such as no_show. */
    readonly reason?: string;
    /** The same in words for the player. */
    readonly text?: string;
}
/**
 * For the calls that wait in line while the servers are full: quickplay, enter and createRoom. With neither option,
 * they throw the error of the type full after 15 s. join and joinLink wait only with onStatus.
 */
interface WaitOptions {
    /** Gets the position and an estimate, at least every 25 s while the player waits; see describeWait. */
    onStatus?: (status: QueueStatus) => void;
    /** Cancels the call, and discards the stored place. For a time limit, pass one such as AbortSignal.timeout(60_000). */
    signal?: AbortSignal;
}
/** A line for the player: the status's text, which names the position, and the estimate if there is one. */
declare function describeWait({ text, estimateMs: ms, hopeless }: QueueStatus): string;
/** A match has been found, and starts once all its players have accepted. */
interface ReadyCheck {
    /** The time that is left to accept. */
    readonly leftMs: number;
    /** How many of the players have accepted. */
    readonly accepted: number;
    readonly players: number;
    /** Whether this player has. */
    readonly mine: boolean;
}
interface QueueStatus {
    /** gathering: not all of the party are ready. */
    readonly state: 'gathering' | 'waiting';
    /** Why the player waits. It may contain other players' names. */
    readonly text: string;
    readonly waitedMs: number;
    /** The same as a code, such as players, skill or leaver_wait. Servers may add codes. */
    readonly reason?: string;
    /** About how much longer the wait is; absent if that is unknown. */
    readonly estimateMs?: number;
    /** The place in line, from 1, while the servers are full and the reason is capacity; absent if it is unknown. */
    readonly position?: number;
    /** Where the player waits in line, if the servers have regions. */
    readonly region?: string;
    /** Waiting cannot help, as with a ping that is too high for the queue. */
    readonly hopeless?: boolean;
    /** Present during a ready check. */
    readonly accept?: ReadyCheck;
}
interface QueueOptions {
    /** Name to show. */
    name?: string;
    /** See SeatOptions.options. They are sent once the match is found, so an error in them shows only then. */
    options?: object | undefined;
    /** Code of a room that the player is in. Each of its players must call queue with it. */
    party?: string | undefined;
    /** Round-trip time to each region, ms; by default it is measured, see Server.region. */
    latency?: Readonly<Record<string, number>>;
    /** The roles that the player will take, the preferred one first; any by default. */
    roles?: readonly string[];
    /** The values that the player agrees to, such as { map: ['dust', 'mill'] }; any by default. */
    choices?: Readonly<Record<string, readonly string[]>>;
    /**
     * Asks the player, once for each ready check; false declines and leaves the queue. The signal is aborted when the
     * check is over, and a later answer is ignored. Without this function, a queue with a ready check refuses the player.
     */
    accept?: (check: ReadyCheck, signal: AbortSignal) => boolean | Promise<boolean>;
    onStatus?: (status: QueueStatus) => void;
    signal?: AbortSignal;
}
/** The part of localStorage and sessionStorage that is used. */
interface Store {
    getItem(key: string): string | null;
    setItem(key: string, value: string): void;
    removeItem(key: string): void;
}
/** A region, and the player's distance to it. */
interface RegionLatency {
    readonly name: string;
    /** The round-trip time; 60000 if the region did not answer. */
    readonly latencyMs: number;
}
/** What a player brings to any match. */
interface SeatOptions extends WaitOptions {
    /** Name to show. */
    name?: string;
    /**
     * The player's options, of the type that the game declares, such as a character or a room's password. They have up
     * to 256 bytes as JSON. A player who returns to a held seat keeps the first ones. The client holds them in memory
     * only, so pass them again after a reload.
     */
    options?: object | undefined;
}
interface RoomOptions extends SeatOptions {
    /** Which game; the server's first by default. */
    game?: string;
    /** Whether the room shows in Server.rooms. */
    public?: boolean;
    /** At most the game's own number, which is the default. */
    seats?: number;
    /** Sent as JSON; the game's Def.Room must accept them. */
    settings?: unknown;
}
interface JoinCodeOptions extends SeatOptions {
    /** A room's code or invite link, as the player typed or pasted it. */
    code: string;
}
/** Selects a page of the public rooms. L is the type of the game's listing, and S that of its public settings. */
interface RoomQuery<L = unknown, S = unknown> extends PageOptions {
    /** All games by default. */
    game?: string;
    /** Keeps the rooms whose listing has these values, such as { phase: 'lobby' }. */
    listing?: Partial<NoInfer<L>> | undefined;
    /** Keeps the rooms whose public settings have these values. */
    settings?: Partial<NoInfer<S>> | undefined;
}
interface FollowOptions<L = unknown, S = unknown> extends RoomQuery<L, S> {
    /** Is told of each failed request. The next page is then reported even if it is unchanged. */
    onError?: (error: ServerError) => void;
}
/** A public room with a free seat. */
interface Room<L = unknown, S = unknown> {
    readonly code: string;
    readonly game: string;
    /** Name of the player who has been there longest: show it as text, never as HTML. */
    readonly host: string;
    readonly players: number;
    readonly seats: number;
    /** The settings that are shown to all; absent if there are none, or more than 256 bytes. */
    readonly settings?: S;
    /** What the game's function listing has returned; absent if it has none. */
    readonly listing?: L;
    /** Absent if the room's node has none. */
    readonly region?: string;
}
interface RoomPage<L = unknown, S = unknown> {
    readonly rooms: readonly Room<L, S>[];
    /** Absent after the last page. */
    readonly next?: string;
}
/** A match in which the player has a seat; join({ match }) leads back to it. */
interface OwnMatch {
    readonly match: string;
    /** If it is a room. */
    readonly code?: string;
    readonly game: string;
    readonly players: number;
    readonly seats: number;
}
/** A match in which the player had a seat when it ended. */
interface OwnResult<R = unknown> {
    readonly match: string;
    /** If it was a room. */
    readonly code?: string;
    readonly game: string;
    /** 'finished', or why there is no result: 'failed', 'shutdown' or 'lost'. */
    readonly outcome: string;
    /** When it ended, in RFC 3339. */
    readonly ended: string;
    /** The player's number in a finished match. */
    readonly player?: number;
    readonly team?: number;
    /** The game's result as plain JSON, without bigints; a base64 string if it is not JSON. */
    readonly result?: R;
}
/** Why enter has not followed the page's invite link. */
interface Fallback {
    /** The match of the link. */
    readonly matchId: string;
    /** As in ServerError.type. A match that has ended is not found after a while. */
    readonly type: 'not-found' | 'match-over' | 'match-locked' | 'player-removed';
    /** The reason, which a page may show as it is. */
    readonly text: string;
}
/**
 * The id of the match that an address invites to, by default the page's; undefined if it is no invite link. It asks no
 * server and takes no seat, so a page can ask for a name first, and then pass the id to Server.join.
 */
declare function invitation(href?: string): string | undefined;
interface ServerOptions {
    /** Where the player and their place in line are remembered; localStorage by default. */
    players?: Store;
    /** Each tab is a player of its own, so that one can try a game alone. Otherwise two tabs are one player, and the newer takes the seat. */
    playerPerTab?: boolean;
    /** Where the seat is; sessionStorage by default, so that each tab has its own. */
    seats?: Store;
    /**
     * The version of the game that this page was built for: the constant version of its generated types. A game refuses
     * versions below its Def.MinClient; see ServerError.outdated and Status.outdated.
     */
    clientVersion?: number;
    /**
     * Connects only through the base address, also after a failover, and never to the address of a node. It is for pages
     * that may reach nothing else, such as a Discord Activity. The base must be the folder that has v1/.
     */
    singleUrl?: boolean;
    fetch?: Fetch;
}
interface PlayOptions extends SeatOptions {
    /** Which game; the server's first by default. */
    game?: string;
    /**
     * Quickplay leads to a match with these settings, in a game with Def.QuickplaySettings. They are sent as JSON, and
     * the game's Def.Room must accept them. A match that is entered by its name has its own.
     */
    settings?: unknown;
}
interface EnterOptions extends PlayOptions {
    /** The name of a match, in a game with Def.Named. All who enter a name meet in one match. */
    matchName?: string;
    /** With matchName: fail with status 404 if there is no such match, instead of creating it. */
    existing?: boolean;
    /**
     * Names of games. If the player still has a seat in one, such as after a crash or on another device, enter leads
     * there instead; an earlier name wins. Pass it when the page opens, and not when the player chooses where to go.
     */
    rejoin?: readonly string[];
}
interface JoinOptions extends SeatOptions {
    /** Id of the match. */
    match: string;
}
/** A place in a match, for connect. */
interface Place extends Options {
    readonly matchId: string;
    /** Invites others into this match: the page's address with the match in it; '' outside of a page. */
    readonly link: string;
    /** What others type to join, if the match is a room. */
    readonly code?: string;
    /** The region of the match's node when the place was issued; absent if it has none. */
    readonly region?: string;
    /** The name that enter was called with. */
    readonly matchName?: string;
    /** See Profile.stableId. It is absent if a route of the game's own has not named the player. */
    readonly stableId?: string;
    /** The player's role, from a queue that has roles. */
    readonly role?: string;
    /** The value of each choice, from a queue that has choices. */
    readonly choices?: Readonly<Record<string, string>>;
    /** Present if enter has led somewhere else than the page's invite link. Tell the player its text. */
    readonly fallback?: Fallback;
    /** Why enter has returned to the tab's seat without the new name: what OnAuth has said, or what has failed. */
    readonly nameRefused?: string;
}
/**
 * All calls throw a ServerError, whose message may be shown, when the server refuses or does not answer. Those that get
 * a place, except queue, finish in the order in which they were made.
 *
 * While the servers are full, quickplay, enter and createRoom wait in line, and so do join and joinLink with onStatus.
 * A player has one place there, so a later call for a place ends the wait, which then throws the error of the type
 * full. An equal call takes the wait over instead: it gets the statuses, and both get its result. A call without
 * onStatus and signal throws that error after 15 s. The place is remembered for half an hour, unless the signal cancels
 * the call.
 */
declare class Server {
    /** The server's address, ending in a slash. On a portal, it is the one that was given to overtime zip. */
    readonly url: string;
    /**
     * The player's choice among regions(), for quickplay, rooms, named matches and queues. If it is empty, those calls
     * measure the regions when the server has several, and remember the result for ten minutes.
     */
    region: string;
    /** The server's address: that of the page, if it serves it. That also holds for a page packed by overtime zip. */
    constructor(base: string | URL, o?: ServerOptions);
    /**
     * Takes the version that a game has on the server now, by default its first game, as the page's clientVersion. It is
     * for a page without generated types that this server has just served, so call it when the page loads. On a
     * portal, it takes the version that the game had when the page was packed.
     */
    useServedVersion(game?: string): Promise<this>;
    /**
     * What a page does when it opens: into the match of an invite link, else back to the seat that the tab had in this
     * game, else into any match. It skips a match that is over, is locked or has kicked the player; only a player who
     * missed the end is led to the result, once. Place.fallback says why it has skipped an invitation. Calls at the same
     * time, as in React's StrictMode, get the same guest and seat. With matchName, it leads to the match of that name. A
     * seat that transfers have led to counts as one in the match where they began, but not for a name while a client of
     * this page plays on it. A seat from quickplay counts only with the same settings.
     *
     * In a game with Def.Renames, a name renames a player who has a seat. A client that plays on it need not reconnect.
     */
    enter(o?: EnterOptions): Promise<Place>;
    /** A place in a match that has room and the same settings, or in a new one. */
    quickplay(o?: PlayOptions): Promise<Place>;
    /**
     * A place in a room, in a match that quickplay made, or in one in which the player has a seat. If that match has
     * finished within the seat hold, connecting gives its result and then the end. With onStatus, it waits in line while
     * the match's node is full.
     */
    join(o: JoinOptions | JoinCodeOptions): Promise<Place>;
    /** A spectator's place in a match of a game with Def.Watchable, even if it is full, locked or from a queue. */
    watch(o: JoinOptions | JoinCodeOptions): Promise<Place>;
    /** Creates a room and returns the player's place in it, which has the code and the link for others. */
    createRoom(o?: RoomOptions): Promise<Place>;
    /**
     * A page of the public rooms that have a free seat. Name the types of the game's listing and of its public settings
     * to have them checked: rooms<Listing>({ listing: { phase: 'lobby' } }).
     */
    rooms<L = unknown, S = unknown>(o?: RoomQuery<L, S>): Promise<RoomPage<L, S>>;
    /**
     * Calls onChange with a page as rooms returns it, at first and within four seconds of each change. It polls, goes on
     * after failures, and rests while the tab is hidden. The function that it returns stops it, as does the signal.
     */
    followRooms<L = unknown, S = unknown>(o: FollowOptions<L, S>, onChange: (page: RoomPage<L, S>) => void): () => void;
    /**
     * Measures the latency to each region, for a menu that sets region. It takes up to two seconds, or more while the
     * game loads. The nearest is first, and the list is empty if the server has nothing to choose from.
     */
    regions(): Promise<RegionLatency[]>;
    /** The matches in which the player has a seat, also from a closed tab. A new visitor has none, and stays unknown. */
    matches(): Promise<OwnMatch[]>;
    /** The player's matches that have ended, the newest first. Each is listed for its seat hold. */
    results<R = unknown>(): Promise<OwnResult<R>[]>;
    /** Waits in a queue until it has a place. Aborting the signal, signOut and deleteProfile leave the queue. */
    queue(queue: string, o?: QueueOptions): Promise<Place>;
    /** What the server offers. */
    features(): Promise<Features>;
    /** Who has signed in here, if anybody. */
    get account(): Account | undefined;
    /** Signs in with a provider's token, or with the code of a Discord Activity. */
    signIn(provider: string, token: string, o?: SignInOptions): Promise<SignInResult>;
    /** Forgets the account and its seat, and aborts its queue; the player is a guest again. */
    signOut(): void;
    /** A page of a leaderboard, and the player's own entry. */
    board(name: string, o?: BoardOptions): Promise<Board>;
    /** The player's scores, ratings and saves. */
    profile(): Promise<Profile>;
    /**
     * The player's rating before and after a match from a queue, or why it has not changed. It waits until that is
     * decided, through up to a minute of transient failures.
     */
    rating(matchId: string, { signal }?: {
        signal?: AbortSignal;
    }): Promise<RatingChange>;
    /**
     * Reports another player of a match to the operators, during the match or after it. player is their number in the
     * roster, and reason a code of your choice, of up to 32 letters, digits and _ . -. It is safe to repeat. At the rate
     * limit it does not wait, but rejects with the type rate-limited.
     */
    report(matchId: string, player: number, reason: string, o?: ReportOptions): Promise<void>;
    /**
     * A link to the replay of a match in which the player has had a seat. It allows their own viewpoint, and with
     * Def.OpenReplays all others once the match has ended, or with Def.OpenRounds after each round. It rejects with the
     * type no-replay if there is none.
     * If your backend issues player tokens, pass one for that match as token.
     */
    replayLink(matchId: string, o?: {
        token?: string;
        signal?: AbortSignal;
    }): Promise<ReplayLink>;
    /**
     * Plays a replay, given its link or URL; or for this server its token, or a page's address with #replay=TOKEN. The
     * client is used like that of a live match, and has the controls as replay. It does not throw: a failure ends the
     * client, with a status that names the cause.
     */
    replay<G extends Kinds = AnyKinds>(link: ReplayLink | string, o?: ReplayOptions): Client<G>;
    /** Watches a running match of this server with a spectator's token from the admin API. */
    spectate<G extends Kinds = AnyKinds>(token: string): Client<G>;
    /** Deletes the player's scores, ratings and saves on the server, and forgets the player here. */
    deleteProfile(): Promise<void>;
    /**
     * A place from a handler of the game's own (Config.Handler), which answers a POST to this path with what Node.Place returned. The same player asks
     * every time, so that they have the same seat after a reload.
     */
    from(path: string, o?: Omit<SeatOptions, 'options'>): Promise<Place>;
    /**
     * Calls a route of the game's own (Config.Handler) as the player, who is a new guest if need be: with POST if there
     * is a body, else with GET. Body and result are JSON; the result of an empty response is undefined.
     */
    fetch<T = unknown>(path: string, body?: object, o?: Omit<SeatOptions, 'options'>): Promise<T>;
    /**
     * A place in the match of an invite link, by default the page's address. Undefined if that is no invite link, or if
     * its match is over, is locked or has kicked the player. A player who missed the end is led to the result, once. To
     * learn the reason, pass the result of invitation to join, which throws it.
     */
    joinLink(href?: string, o?: SeatOptions): Promise<Place | undefined>;
    /**
     * The seat that this tab had before it was loaded anew; undefined if it had none, gave it up, or the match is over.
     * The options are sent only if the seat and its token have expired, so that the client has to join again.
     */
    resume(o?: Pick<SeatOptions, 'options'>): Promise<Place | undefined>;
    /** Where a match is played now. */
    route(match: string): Promise<string>;
}
/** See local. A match that continues keeps the settings, seats and seed that it began with. */
interface LocalOptions {
    /** The match's settings; by default the game's. */
    settings?: unknown;
    /** How many bots play, besides those that the game asks for. By default none, or as many as before. */
    bots?: number;
    /** By default the game's. */
    seats?: number;
    /** A whole number from 0 up. The same seed gives the same random numbers, as on a server. */
    seed?: number;
    /** true: a new match replaces the stored one. The players keep their saves. */
    fresh?: boolean;
    /** The game's services by name, which take and return what JSON can hold. Calls to any other are refused. */
    services?: Readonly<Record<string, (request: never) => unknown>>;
    /** Is told what the player should know about the browser's storage. By default that goes to the console. */
    onTrouble?: (trouble: LocalTrouble) => void;
    /** Is told how much of the game's files has arrived, from 0 to 1, while the call waits for them. */
    onProgress?: (share: number) => void;
    /** The address of the folder overtime-local. By default it is at the root of the page's host, or in the zip file. */
    files?: string | URL;
}
interface LocalTrouble {
    /**
     * storage: it is full or blocked, and the match goes on without. unloadable: the stored match does not fit this
     * version of the game, so a new one has begun. replaced: another tab has the match now, and it has ended here.
     */
    readonly kind: 'storage' | 'unloadable' | 'replaced';
    /** In words for the player. */
    readonly text: string;
}
/** Somebody who plays on this device. */
interface LocalPlayer {
    /** Says whose seat and save they get: up to 64 ASCII characters. By default the name does, or the order of calls. */
    readonly id?: string;
    readonly name?: string;
    /** By default the game decides. */
    readonly team?: number;
}
/** A player who asks for a seat. */
interface LocalVisitor extends LocalPlayer {
    /** See SeatOptions.options. */
    readonly options?: object | undefined;
}
/** A match that runs in this browser. */
interface LocalMatch {
    /** Whether it is the stored match. */
    readonly continued: boolean;
    /** Who had a seat when it continued. Each of them can be passed to enter. */
    readonly players: readonly Required<LocalPlayer>[];
    /** The part of the match that never changes, as fetchMap returns it. */
    readonly map: unknown;
    /** Returns a place for connect: the player's seat, or a new one. */
    enter(player?: LocalVisitor): Promise<Place>;
    /** Pauses the match, or lets it go on. It is also paused while the tab is hidden, or nobody is connected. */
    pause(on: boolean): void;
    /** Stores the match, and ends it and its clients. The next call of local continues it. */
    close(): Promise<void>;
}
/**
 * Runs a match of the game in a Web Worker: the one that this browser has stored, or a new one. It closes the page's
 * earlier local match. It rejects if the game's files cannot be loaded, or an option is wrong.
 */
declare function local(o?: LocalOptions): Promise<LocalMatch>;
/** Downloads the game's files now, some megabytes, so that local works after the connection is gone. */
declare function preloadLocal(o?: Pick<LocalOptions, 'files'>): Promise<void>;
/** Whether the page has a server. It has none if overtime zip has packed it without one. */
declare const hasServer: () => boolean;
/** Where to play, and the right to. */
interface Ticket {
    /** WebSocket address. */
    readonly url: string;
    /** Player token. */
    readonly token: string;
    readonly matchId: string;
    readonly clientVersion?: number;
}
interface QuickplayOptions extends WaitOptions {
    /** Which game; the server's first by default. */
    game?: string;
    /** A guest's token from an earlier call; without one the server makes a guest. */
    token?: string;
    /** Name to show, if the server lets guests choose. */
    name?: string;
    /** See SeatOptions.options. */
    options?: object | undefined;
    /** See PlayOptions.settings. */
    settings?: unknown;
    /** The version of the game that this page was built for; see ServerOptions. */
    clientVersion?: number;
}
/** Asks a server (its base URL) for a place in any match, and waits in line if it is full. Throws a ServerError. */
declare function quickplay(base: string | URL, o?: QuickplayOptions): Promise<Ticket>;
/** Asks a server, any of a cluster, where a match is played. Throws a ServerError. */
declare function route(base: string | URL, matchId: string): Promise<string>;
/** Fetches the part of a match that never changes: JSON as its value, anything else as bytes; undefined if it has none. Throws a ServerError. */
declare function fetchMap(base: string | URL, hash: string): Promise<unknown>;
/**
 * Plays the replay that the page's address names with #replay=TOKEN, and shows its bar. It returns undefined if the
 * address names none. The token goes only to the given server. Leaving loads the page without the fragment.
 * With #watch=TOKEN, which has a spectator's token, it watches that running match, without a bar. Any other value
 * of watch is left to the page.
 */
declare function openReplay<G extends Kinds = AnyKinds>(server: Server, o?: ReplayOptions): Client<G> | undefined;
/**
 * Shows the controls and the status of a replay, in place of any earlier bar, until the client is closed. Its button
 * Leave closes the client and calls onLeave. It returns the element overtime-replay, which the page may style or move.
 * It throws for a live match.
 */
declare function showReplayBar<G extends Kinds>(client: Client<G>, onLeave?: () => void): HTMLElement;
/** Why a call failed. */
declare class CommandError extends Error {
    /**
     * - refused: the handler returned an error, or the command was malformed
     * - dropped: the command had no effect: its handler panicked, or too many commands were waiting
     * - ended: the client ended, lost its seat, was transferred or was offline for too long; the command may have been
     *   applied
     */
    readonly code: 'refused' | 'dropped' | 'ended';
    readonly name = "CommandError";
    constructor(message: string, 
    /**
     * - refused: the handler returned an error, or the command was malformed
     * - dropped: the command had no effect: its handler panicked, or too many commands were waiting
     * - ended: the client ended, lost its seat, was transferred or was offline for too long; the command may have been
     *   applied
     */
    code: 'refused' | 'dropped' | 'ended');
}
/** The shape of the interface Game that "overtime types" writes. */
interface GameTypes {
    state: object;
    commands: object;
    messages: object;
    input: object;
    result: unknown;
}
/** For pages without generated types. */
interface AnyGame {
    state: Readonly<Record<string, unknown>>;
    commands: Record<string, {
        argument: unknown;
        reply: unknown;
    }>;
    messages: Record<string, unknown>;
    input: Record<string, number | boolean>;
    result: unknown;
}
/** The argument of a command; it may be left out if it has no required field. */
type ArgumentOf<C> = C extends {
    argument: infer A;
} ? ({} extends A ? [argument?: A] : [argument: A]) : never;
type ReplyOf<C> = C extends {
    reply: infer R;
} ? R : never;
/** An element of a list or a map. */
type ElementOf<L> = L extends readonly (infer E)[] ? NonNullable<E> : L[keyof L];
/** The index in a list, or the key in a map. */
type KeyOf<L> = unknown extends L ? number | string : string extends keyof L ? string : number;
/** The fields of a state that are an orderedMap. */
type OrderedMaps<S> = {
    [K in keyof S]: S[K] extends ReadonlyMap<unknown, unknown> ? K : never;
}[keyof S];
/** A callback for the elements of such a field. */
type EntryCallback<M> = M extends ReadonlyMap<infer K, infer V> ? (element: V, key: K) => void : never;
/**
 * Any match that has some commands, for code that several games share. They are given as generated types have them:
 * WithCommands<Pick<Commands, 'drink' | 'drop'>>.
 */
type WithCommands<C> = {
    [K in keyof C]: (one: {
        send: (name: K, ...argument: ArgumentOf<C[K]>) => boolean;
        call: (name: K, ...argument: ArgumentOf<C[K]>) => Promise<ReplyOf<C[K]>>;
    }) => void;
}[keyof C] extends (all: infer All) => void ? All : never;
/**
 * Gives a client the types of its game: bind<Game>(connect(place)). Call it once, right after connect.
 *
 * If players are transferred between games, call it once for each, with the game's name. While the player is in another
 * game, a typed match has no state, hears nothing and sends nothing.
 */
declare function bind<G extends GameTypes = AnyGame>(client: Client, game?: string): TypedMatch<G>;
/** See bind. What a listener throws reaches the console and does no other harm. */
declare class TypedMatch<G extends GameTypes = AnyGame> {
    readonly client: Client;
    /** The result of the last round that ended; undefined before, and if the game gave none. */
    result: G['result'] | undefined;
    /** The client has the connection: status, roster, leave and so on. */
    constructor(client: Client, game?: string | undefined);
    /** The number of the player in the match; 0 until connected. */
    get player(): number;
    /** Whose view the state shows; see Client.viewpoint. */
    get viewpoint(): Viewpoint;
    /** The controls of a replay; null in a live match. A replay ignores input, and sends no commands. */
    get replay(): Replay | null;
    /** The date and time in the match, in ms since 1970; see Client.now. It is 0 while the player is in another game. */
    now(): number;
    /**
     * The newest state from the server; undefined before the first. It is never changed in place, and every part that
     * is the same as before is the same object as before.
     */
    get state(): G['state'] | undefined;
    /**
     * The state to draw now: interpolated, and predicted where the game says so. Call it once per animation frame. As in
     * state, every part that is the same as in the last call is the same object, so do not modify it.
     */
    frame(at?: number): G['state'] | undefined;
    /** How large the corrections of client-side prediction have been, for each list, since its module was loaded. */
    corrections(): CorrectionSizes[];
    /** Calls f with the state whenever it has changed, and soon if there is one already. Returns how to stop that. */
    subscribe(f: (state: G['state']) => void): () => void;
    /**
     * Calls f for each element that is in a list or map of the state, or enters it, with its index or key. If the page
     * draws with frame, f runs before frame returns the element. Returns how to stop that.
     */
    onAdd<K extends OrderedMaps<G['state']> & string>(map: K, f: EntryCallback<G['state'][K]>): () => void;
    onAdd<K extends keyof G['state'] & string>(list: K, f: (element: ElementOf<G['state'][K]>, key: KeyOf<G['state'][K]>) => void): () => void;
    /** Calls f with the last value and the last index or key of each element that leaves a list or map; see onAdd. */
    onRemove<K extends OrderedMaps<G['state']> & string>(map: K, f: EntryCallback<G['state'][K]>): () => void;
    onRemove<K extends keyof G['state'] & string>(list: K, f: (element: ElementOf<G['state'][K]>, key: KeyOf<G['state'][K]>) => void): () => void;
    /** Sends what f returns in every tick. With prediction f also runs for every frame: it must have no side effects. */
    input(f: () => G['input']): void;
    /**
     * Sends a command, which is applied exactly once and in order. A refusal goes to the console; use call to handle it.
     * Returns false if it was not sent, because the client has ended or is in another game, too many commands are
     * unacknowledged, or the argument has NaN or an infinity. Throws a RangeError if its JSON has more than about 1,000
     * bytes, or 16,000 in a game with large payloads.
     */
    send<K extends keyof G['commands'] & string>(name: K, ...argument: ArgumentOf<G['commands'][K]>): boolean;
    /** Sends a command and waits for its reply, also across a failover. Rejects with a CommandError. */
    call<K extends keyof G['commands'] & string>(name: K, ...argument: ArgumentOf<G['commands'][K]>): Promise<ReplyOf<G['commands'][K]>>;
    /**
     * Calls f for each message of a type, including those that came before any listener. Returns how to stop that.
     *
     * A message of SendPredicted comes as soon as frame has predicted it, and not again. confirmed then resolves to the
     * server's version of it, or to undefined if the server sends none. For all others, it resolves to the message.
     */
    on<K extends keyof G['messages'] & string>(type: K, f: (message: G['messages'][K], confirmed: Promise<G['messages'][K] | undefined>) => void): () => void;
    /** Calls f whenever a round ends. Returns how to stop that. */
    onResult(f: (result: G['result']) => void): () => void;
}
export { type Account, type Features, type SignInOptions, type SignInResult, showAnnouncements, type Board, type BoardEntry, type BoardOptions, type PageOptions, type Profile, type RatingChange, type ReportOptions, type QueueOptions, type QueueStatus, type ReadyCheck, type RegionLatency, type FollowOptions, type JoinCodeOptions, type OwnMatch, type OwnResult, type Room, type RoomOptions, type RoomPage, type RoomQuery, type SeatOptions, Backoff, type BackoffOptions, FrameError, type Row, Client, connect, type Action, actionFor, closeText, type AnyKinds, type End, type Events, type Kinds, type Moved, type Onward, type Options, type RowOf, type CorrectionSizes, type Foresight, type SentAhead, type Own, ServerError, type Fallback, invitation, type Store, type Field, type Kind, describeWait, type WaitOptions, local, preloadLocal, type LocalMatch, type LocalOptions, type LocalPlayer, type LocalTrouble, type LocalVisitor, hasServer, type Controls, type GameMessage, type Member, type Viewpoint, type Welcome, fetchMap, quickplay, route, type QuickplayOptions, type Ticket, type ReplayViewpoint, type Replay, type ReplayLink, type ReplayOptions, openReplay, showReplayBar, type EnterOptions, type JoinOptions, type Place, type PlayOptions, type ServerOptions, Server, type SocketLike, type Stats, type Next, type Phase, type Status, type Trouble, channelSort, type Entity, View, type OnRow, type OnRowChange, CommandError, type AnyGame, bind, type GameTypes, TypedMatch, type WithCommands };
