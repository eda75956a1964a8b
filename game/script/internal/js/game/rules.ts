import type { Grant } from './grants.ts';
import type { Command, Handler, InputHandler, OptionsHandler, Refusal, Service } from './handlers.ts';
import { within } from './scope.ts';
import type { Bot, Player, Rand, Tick } from './tick.ts';
import type { Topic, TopicKey } from './topics.ts';
import type { Origin, Transfer } from './transfers.ts';
import { type AnyType, shapeOf, type Type } from './types.ts';

/** The properties of a game. */
export interface Def {
  /** 1 to 32 lower-case letters, digits and hyphens. */
  name: string;
  /** From 1. Increase it with every release that changes the logic. */
  version: number;
  /** The other versions whose running matches this one continues. */
  loads?: number[];
  /** The oldest version that may take matches back in a rollback. */
  minRollback?: number;
  /** The oldest version whose clients may play. */
  minClient?: number;
  /** Ticks per second. The default is 30. */
  hz?: number;
  /** Ticks per state frame, from 1 to 16. */
  every?: number;
  /** The default number of players in a match. */
  seats?: number;
  /** Raises the number of seats that a match may have. */
  mostSeats?: number;
  /** The number of rounds in a match. Without it, they continue while there are players. */
  rounds?: number;
  /** Seconds between two rounds. The default is 8, and -1 is none. */
  pause?: number;
  /** Keeps the game running between rounds. */
  intermission?: boolean;
  /** Seconds for which a disconnected player keeps their seat. */
  seatHold?: number;
  /** Lets a match start and continue without players. */
  unattended?: boolean;
  /** Lets players ask quickplay for a match with certain settings. It needs `room`, which checks them. */
  quickplaySettings?: boolean;
  /** Lets anybody watch who knows a match's id or room code. */
  watchable?: boolean;
  /** Gives a spectator who has a team that team's viewpoint. */
  teamViews?: boolean;
  /** Keeps a player's team from all but their teammates. */
  secretTeams?: boolean;
  /** Allows the viewpoint that sees the whole map, and what `reveal` lists. */
  overview?: boolean;
  /** Allows the viewpoint that has what any player sees around them. */
  sightView?: boolean;
  /** Records every match for replays. */
  replays?: boolean;
  /** Lets players watch a finished match from every viewpoint. */
  openReplays?: boolean;
  /** Does the same for each finished round. */
  openRounds?: boolean;
  /** Says that the logic is deterministic, so that a standby node can run it too. The default is true. */
  exact?: boolean;
  /** Sizes the cells of a list that is shown as `'near'`, and says how far players see. */
  near?: { cell: number; reach: number; most?: number };
  /** Milliseconds, up to 1,000, for which `t.saw` can look back. The default is 400. */
  rewind?: number;
  /** Makes named matches worlds, which sleep when they are empty, and wake with their state. It needs `named`. */
  worlds?: boolean;
  /** Lets players wait in line for a seat in a full world; see `worldFull`. */
  worldLine?: boolean;
  /** Lets a seated player change their name by entering again with another one; see `renamed`. */
  renames?: boolean;
  /** Enables `t.now` and `t.at`. */
  clock?: boolean;
  /** Enables `t.lineup`, `t.callOffRound` and `t.callOffMatch`. */
  lineup?: boolean;
  /** @deprecated Every player has one id. This concerns only old accounts; see docs/operations/upgrading.md. */
  stableIDs?: boolean;
  /** Enables `playerSave`. Players can then join only while the store is available. */
  saves?: boolean;
  /** The name under which saves are stored. The default is `name`. */
  saveName?: string;
  /** Raises the size limit of a save from 16 KiB to 64 KiB. */
  largeSaves?: boolean;
  /** Raises the size limit of a command from 1 KiB to 16 KiB. */
  largePayloads?: boolean;
}

/** What a round starts from. */
export interface Setup {
  /** Random numbers for this round. */
  readonly rand: Rand;
  /** Ticks per second. */
  readonly hz: number;
  /** The number of players that the match can hold. */
  readonly seats: number;
  /** From 1. */
  readonly round: number;
  /** The name of a named match. It is `''` in any other, and in prediction. */
  readonly name: string;
  /** The other version whose state is about to be loaded, or 0. */
  readonly saved: number;
}

/** Somebody who asks for a seat, or to watch. */
export interface Visitor extends Omit<Player, 'number'> {
  /** The seats that are neither taken nor reserved for somebody else. */
  readonly free: number;
  /** The date, with `def.clock`. */
  readonly now: number;
  /** The name of the transfer with which they come, or `''`. */
  readonly transfer: string;
  /** The match that has sent it, or `null`. */
  readonly from: Origin | null;
}

/** Whose view of a match somebody gets. At most one field is set. Without any, it is their own. */
export interface Viewpoint {
  /** The number of a player: all that this player is sent, with what is near them. */
  player?: number;
  /** What the players of a team know together, with `def.teamViews`; or {@link anyTeam}. */
  team?: number;
  /** The whole map, with `def.overview`. */
  overview?: boolean;
}

/** As the team of a {@link Viewpoint}, it shows what any player sees around them. It needs `def.sightView`. */
export const anyTeam = 2 ** 32 - 1;

/** One line of the scoreboard. */
export interface Score {
  /** Leave it out for a team's score. */
  player?: number;
  /** The team, if there is one. */
  team?: number;
  /** An integer. */
  points: number;
}

/** The functions that make the elements of `handlers`. */
export type ListedRole =
  | 'timer' | 'answer' | 'sees' | 'playerSave' | 'migration'
  | 'outcome' | 'arrival' | 'receive' | 'grantOutcome' | 'handle' | 'published';

/** Any commands of a game with the state `S`. */
export type Commands<S> = Record<string, Command<S>>;

/**
 * The rules of a game with the state `S`. In each tick, `join`, `leave` and commands run first, then answers,
 * transfers, grants, publications and timers, then `input` for each player, and then `step`. All of them must be
 * deterministic, and none may be `async`.
 */
export interface Rules<S, C = Commands<S>, I = object, O = object> {
  /** The game's name, version and other properties. */
  def: Def;
  /** Applies the settings of a match before `start`; see `settings`. */
  settings?: Handler<S, 'settings'>;
  /** Turns a player's request for a room or for quickplay into settings; see `room`. */
  room?: Handler<S, 'room'>;
  /** Declares what players may bring with their request for a seat; see `options`. */
  options?: OptionsHandler<O>;
  /**
   * Returns what the list of public rooms shows to anybody, such as the map and the phase, in up to 256 bytes of JSON.
   * It runs at least once a second while somebody plays in such a room. Its changes to the state are discarded.
   */
  listing?(state: S): object;
  /**
   * Lets players and transfers enter matches by name. It checks a name, which any player may have typed, and returns a
   * refusal, nothing, or the settings of that match that differ from the defaults. It depends on the name alone.
   */
  named?(name: string): Refusal | object | void;
  /** Initializes the state for a round. It also runs before a saved state is loaded. */
  start?(state: S, setup: Setup): Refusal | void;
  /** Brings a saved state up to date. It must not change one that is. */
  loaded?(state: S): void;
  /** Decides who gets a seat or may watch. Its changes to the state are discarded. */
  door?(state: S, visitor: Visitor, options: NoInfer<O>): Refusal | void;
  /** Runs when a player takes a seat, and for everybody at the start of a round. */
  join?(state: S, t: Tick, player: Player, options: NoInfer<O>): void;
  /** Runs after `join`, once the player's save has been loaded. */
  joined?(state: S, t: Tick, player: Player, options: NoInfer<O>): void;
  /** Runs when a player has changed their name, with `def.renames`. Update the state's copies of the name here. */
  renamed?(state: S, t: Tick, player: Player): void;
  /** Runs when a player leaves, but not while their seat is held. */
  leave?(state: S, t: Tick, player: number): void;
  /** What players can send, by name; see `command`, `request` and `awaiting`. */
  commands?: C & Commands<S>;
  /** All other handlers; see {@link ListedRole}. */
  handlers?: Handler<S, ListedRole>[];
  /**
   * Returns what the match hears: up to 8,192 keys of topics that have a `published` handler. The server asks after a
   * load, after each tick with events, and once a second. Its changes to the state are discarded.
   */
  topics?(state: S): readonly TopicKey[];
  /** Applies each player's input; see `input`. */
  input?: InputHandler<S, I>;
  /** Advances the state by one tick. */
  step?(state: S, t: Tick): void;
  /** Lets matches sleep. It returns the first tick at which `step` would change anything by itself, or 0. */
  nextDeadline?(state: S): number;
  /** Moves the deadlines that the state holds as ticks, while an operator has paused the match. */
  postpone?(state: S, ticks: number): void;
  /** Returns the scoreboard, best first, for the admin API, leaderboards and ratings. */
  scores?(state: S): Score[];
  /**
   * Decides whose view a player or spectator is sent, such as a teammate's while they are dead. Return `granted`, which
   * is what their token gives them, to leave it as it is. Its changes to the state are discarded.
   */
  viewpoint?(state: S, player: Player, granted: Viewpoint): Viewpoint;
  /** Returns how many bots the server should keep in the match. */
  bots?(state: S): number;
  /** Controls a bot. It runs once for each state frame, with the part of the state that the bot's player receives. */
  bot?(view: S, bot: Bot): void;
  /** The types that the game passes to `t.send`. */
  messages?: AnyType[];
  /** The type that the game passes to `t.end` and `t.finish`. */
  result?: AnyType;
  /** The structs whose `own` and `team` fields the overview shows. */
  reveal?: AnyType[];
  /** The services that the game calls without a handler for their answers. */
  services?: Service<unknown, unknown>[];
  /** The transfers that the game sends without a handler for them. */
  transfers?: Transfer<unknown>[];
  /** The grants that the game sends without a handler for them. */
  grants?: Grant<unknown>[];
  /** The topics that the game publishes to without a handler for them. */
  publishes?: Topic<unknown>[];
  /** The values that the generated types of clients get, by name, such as `{ bagSize, goalWidth }`. */
  constants?: Record<string, number | string | boolean>;
  /** Milliseconds, up to 200, after which a predicting client shows the effect of its player's input. */
  inputDelay?: number;
}

/** A game. The default export of `game.ts` is one, or a list of them, of which the first is the server's default. */
export interface Game<S, C = Commands<S>, I = object> {
  /** The type of its state. */
  readonly state: Type<S>;
  /** Its rules. */
  readonly rules: Rules<S, C, I>;
  /** For the server: where it is declared. */
  readonly site: Error;
  /** Gives `current` and references their state. @internal */
  readonly within?: typeof within;
}

/** Declares a game. Each match has one value of the type `state`. */
export function rules<S, C = Commands<S>, I = object, O extends object = object>(
  state: Type<S>,
  declared: Rules<NoInfer<S>, C, I, O>,
): Game<S, C, I> {
  if (shapeOf(state, 'the state').kind !== 'struct') throw new TypeError('the state must be a struct');
  return { state, rules: declared, site: new Error(), within };
}
