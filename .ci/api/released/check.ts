// Compiles if the client's exports can be used wherever those of the last release were. A missing name, a new required
// option, a result without a field and a new value in a union are errors here.

import * as now from '../../../netcode/web/src/index.js';
import * as react from '../../../netcode/web/src/react.js';
import type * as vite from '../../../netcode/web/build/netcode/web/src/vite.js';
import type * as old from './web.js';

/** Values: what is exported now stands in for what was. */
export const values = [
  same<typeof old.Backoff>(now.Backoff),
  same<typeof old.FrameError>(now.FrameError),
  same<typeof old.Client>(now.Client),
  same<typeof old.connect>(now.connect),
  same<typeof old.actionFor>(now.actionFor),
  same<typeof old.closeText>(now.closeText),
  same<typeof old.fetchMap>(now.fetchMap),
  same<typeof old.quickplay>(now.quickplay),
  same<typeof old.route>(now.route),
  same<typeof old.channelSort>(now.channelSort),
  same<typeof old.View>(now.View),
  same<typeof old.Server>(now.Server),
  same<typeof old.ServerError>(now.ServerError),
  same<typeof old.CommandError>(now.CommandError),
  same<typeof old.TypedMatch>(now.TypedMatch),
  same<typeof old.describeWait>(now.describeWait),
  same<typeof old.invitation>(now.invitation),
  same<typeof old.local>(now.local),
  same<typeof old.preloadLocal>(now.preloadLocal),
  same<typeof old.hasServer>(now.hasServer),
  same<ShowAnnouncements>(now.showAnnouncements),
  same<Bind>(now.bind),
  same<OpenReplay>(now.openReplay),
  same<ShowReplayBar>(now.showReplayBar),
  same<UseMatch>(react.useMatch),
  same<UseMessage>(react.useMessage),
  same<UseRoster>(react.useRoster),
  same<UseHeldSeats>(react.useHeldSeats),
];

// These take a class with private members, which only the current client can have created.
type Bind = <G extends old.GameTypes = old.AnyGame>(client: now.Client) => old.TypedMatch<G>;
type OpenReplay = <G extends old.Kinds = old.AnyKinds>(
  server: now.Server,
  o?: old.ReplayOptions,
) => old.Client<G> | undefined;
type ShowReplayBar = <G extends old.Kinds>(client: now.Client<G>, onLeave?: () => void) => HTMLElement;
type ShowAnnouncements = <G extends old.Kinds>(client: now.Client<G>) => () => void;
type UseMatch = <G extends old.GameTypes = old.AnyGame>(
  enter: (o: { signal: AbortSignal }) => old.Options | now.Client | Promise<old.Options | now.Client>,
  deps?: readonly unknown[],
) => old.MatchHandle<G>;
type UseRoster = <G extends old.GameTypes>(match: now.TypedMatch<G> | undefined) => readonly old.Member[];
type UseHeldSeats = (server: now.Server) => readonly old.OwnMatch[];
type UseMessage = <G extends old.GameTypes, K extends keyof G['messages'] & string>(
  match: now.TypedMatch<G> | undefined,
  type: K,
  handler: (message: G['messages'][K], confirmed: Promise<G['messages'][K] | undefined>) => void,
) => void;

type Commands = old.AnyGame['commands'];

interface Ball {
  x: number;
}

function same<T>(x: T): T {
  return x;
}

/** What a program gives to the client: what was enough is enough. */
export const given = {
  backoff: (x: old.BackoffOptions): now.BackoffOptions => x,
  options: (x: old.Options): now.Options => x,
  quickplay: (x: old.QuickplayOptions): now.QuickplayOptions => x,
  controls: (x: old.Controls): now.Controls => x,
  socket: (x: old.SocketLike): now.SocketLike => x,
  store: (x: old.Store): now.Store => x,
  server: (x: old.ServerOptions): now.ServerOptions => x,
  play: (x: old.PlayOptions): now.PlayOptions => x,
  join: (x: old.JoinOptions): now.JoinOptions => x,
  kinds: (x: old.Kinds): now.Kinds => x,
  own: (x: old.Own<Ball>): now.Own<Ball> => x,
  onRow: (x: old.OnRow<Ball>): now.OnRow<Ball> => x,
  onRowChange: (x: old.OnRowChange<Ball>): now.OnRowChange<Ball> => x,
  signInOptions: (x: old.SignInOptions): now.SignInOptions => x,
  pageOptions: (x: old.PageOptions): now.PageOptions => x,
  joinCodeOptions: (x: old.JoinCodeOptions): now.JoinCodeOptions => x,
  queueOptions: (x: old.QueueOptions): now.QueueOptions => x,
  roomOptions: (x: old.RoomOptions): now.RoomOptions => x,
  gameTypes: (x: old.GameTypes): now.GameTypes => x,
  boardOptions: (x: old.BoardOptions): now.BoardOptions => x,
  enterOptions: (x: old.EnterOptions): now.EnterOptions => x,
  pluginOptions: (x: old.PluginOptions): vite.PluginOptions => x,
  reportOptions: (x: old.ReportOptions): now.ReportOptions => x,
  waitOptions: (x: old.WaitOptions): now.WaitOptions => x,
  fallback: (x: old.Fallback): now.Fallback => x,
  replayOptions: (x: old.ReplayOptions): now.ReplayOptions => x,
  localOptions: (x: old.LocalOptions): now.LocalOptions => x,
  localPlayer: (x: old.LocalPlayer): now.LocalPlayer => x,
};

/** What a program gets from the client: all that was there is there, and nothing that it does not know. */
export const got = {
  action: (x: now.Action): old.Action => x,
  end: (x: now.End): old.End => x,
  entity: (x: now.Entity): old.Entity => x,
  events: (x: now.Events): old.Events => x,
  field: (x: now.Field): old.Field => x,
  kind: (x: now.Kind): old.Kind => x,
  member: (x: now.Member): old.Member => x,
  message: (x: now.GameMessage): old.GameMessage => x,
  phase: (x: now.Phase): old.Phase => x,
  row: (x: now.Row): old.Row => x,
  stats: (x: now.Stats): old.Stats => x,
  ticket: (x: now.Ticket): old.Ticket => x,
  welcome: (x: now.Welcome): old.Welcome => x,
  anyKinds: (x: now.AnyKinds): old.AnyKinds => x,
  foresight: (x: now.Foresight): old.Foresight => x,
  next: (x: now.Next): old.Next => x,
  place: (x: now.Place): old.Place => x,
  rowOf: (x: now.RowOf<{ ball: Ball }, 'ball'>): old.RowOf<{ ball: Ball }, 'ball'> => x,
  status: (x: now.Status): old.Status => x,
  trouble: (x: now.Trouble): old.Trouble => x,
  account: (x: now.Account): old.Account => x,
  features: (x: now.Features): old.Features => x,
  board: (x: now.Board): old.Board => x,
  boardEntry: (x: now.BoardEntry): old.BoardEntry => x,
  profile: (x: now.Profile): old.Profile => x,
  ownMatch: (x: now.OwnMatch): old.OwnMatch => x,
  queueStatus: (x: now.QueueStatus): old.QueueStatus => x,
  room: (x: now.Room): old.Room => x,
  roomPage: (x: now.RoomPage): old.RoomPage => x,
  anyGame: (x: now.AnyGame): old.AnyGame => x,
  matchHandle: (x: react.MatchHandle<now.AnyGame>): old.MatchHandle<old.AnyGame> => x,
  signInResult: (x: now.SignInResult): old.SignInResult => x,
  ownResult: (x: now.OwnResult): old.OwnResult => x,
  moved: (x: now.Moved): old.Moved => x,
  onward: (x: now.Onward): old.Onward => x,
  correctionSizes: (x: now.CorrectionSizes): old.CorrectionSizes => x,
  sentAhead: (x: now.SentAhead): old.SentAhead => x,
  plugin: (x: typeof vite.default): typeof old.default => x,
  withCommands: (x: now.WithCommands<Commands>): old.WithCommands<Commands> => x,
  ratingChange: (x: now.RatingChange): old.RatingChange => x,
  readyCheck: (x: now.ReadyCheck): old.ReadyCheck => x,
  regionLatency: (x: now.RegionLatency): old.RegionLatency => x,
  viewpoint: (x: now.Viewpoint): old.Viewpoint => x,
  replay: (x: now.Replay): old.Replay => x,
  replayLink: (x: now.ReplayLink): old.ReplayLink => x,
  replayViewpoint: (x: now.ReplayViewpoint): old.ReplayViewpoint => x,
  localMatch: (x: now.LocalMatch): old.LocalMatch => x,
  localTrouble: (x: now.LocalTrouble): old.LocalTrouble => x,
};

type Missing<Old, Now> = Exclude<keyof Old, keyof Now>;
type Lost<T> = { [K in keyof T]: T[K] extends (x: infer Old) => infer Now ? Missing<Old, Now> : never }[keyof T];
type Dropped<T> = { [K in keyof T]: T[K] extends (x: infer Now) => infer Old ? Missing<Old, Now> : never }[keyof T];

/** Optional members stay too. Otherwise the next release's record would lack them, and they could return changed. */
export const removed = (name: Lost<typeof given> | Dropped<typeof got>): never => name;
