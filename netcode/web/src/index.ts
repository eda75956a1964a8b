// The Overtime client: joins a match over WebSocket, keeps its state, sends controls, comes back by itself.
//
//   import { connect, quickplay } from 'overtime-client';
//
//   const match = connect(await quickplay('http://127.0.0.1:8080'));
//   match.controls(() => ({ axes: [stick.x, stick.y], buttons: fire ? 1 : 0 }));
//   match.on('message', (m) => console.log(m.kind, m.data));
//   requestAnimationFrame(function draw() {
//     const at = match.moment();
//     for (const p of match.each('player', at)) paint(p.x, p.y);
//     requestAnimationFrame(draw);
//   });

export type { Account, Features, SignInOptions, SignInResult } from './client/account.js';
export { showAnnouncements } from './client/announcements.js';
export type {
  Board, BoardEntry, BoardOptions, PageOptions, Profile, RatingChange, ReportOptions,
} from './client/progress.js';
export type { QueueOptions, QueueStatus, ReadyCheck } from './client/queue.js';
export type { RegionLatency } from './client/regions.js';
export type {
  FollowOptions, JoinCodeOptions, OwnMatch, OwnResult, Room, RoomOptions, RoomPage, RoomQuery, SeatOptions,
} from './client/rooms.js';
export { Backoff, type BackoffOptions } from './client/backoff.js';
export { FrameError, type Row } from './client/channel.js';
export { Client, connect } from './client/client.js';
export { type Action, actionFor, closeText } from './client/close.js';
export type { AnyKinds, End, Events, Kinds, Moved, Onward, Options, RowOf } from './client/options.js';
export type { CorrectionSizes, Foresight, SentAhead } from './client/foresight.js';
export type { Own } from './client/predict.js';
export { ServerError } from './client/http.js';
export { type Fallback, invitation } from './client/invite.js';
export type { Store } from './client/keep.js';
export type { Field, Kind } from './client/kinds.js';
export { describeWait, type WaitOptions } from './client/line.js';
export { local, preloadLocal } from './client/local.js';
export type { LocalMatch, LocalOptions, LocalPlayer, LocalTrouble, LocalVisitor } from './client/local.js';
export { hasServer } from './client/portal.js';
export type { Controls, GameMessage, Member, Viewpoint, Welcome } from './client/messages.js';
export { fetchMap, quickplay, route, type QuickplayOptions, type Ticket } from './client/quickplay.js';
export type { ReplayViewpoint } from './client/playhead.js';
export type { Replay, ReplayLink, ReplayOptions } from './client/replay.js';
export { openReplay, showReplayBar } from './client/replaybar.js';
export type { EnterOptions, JoinOptions, Place, PlayOptions, ServerOptions } from './client/server.js';
export { Server } from './client/server.js';
export type { SocketLike } from './client/socket.js';
export type { Stats } from './client/stats.js';
export type { Next, Phase, Status, Trouble } from './client/status.js';
export { channelSort, type Entity, View } from './client/view.js';
export type { OnRow, OnRowChange } from './client/watch.js';
export { CommandError } from './structs/calls.js';
export { type AnyGame, bind, type GameTypes, TypedMatch, type WithCommands } from './structs/match.js';
