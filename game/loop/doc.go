// Package loop runs matches. It manages time, players and input, so that game logic only has to manage its own state.
//
// [Core] is the pure part: a function from a state and one journal record to the next state. It counts in ticks, and
// has no clock or goroutine. [Match] is the goroutine around one Core. For each tick it drains the inbox that
// connections fill, builds a record, applies it, and passes the output to a [Sink]. Ticks are scheduled from their
// intended times, so delays do not accumulate.
//
// # Lifecycle
//
// A match is [Waiting] until somebody takes a seat, [Running] during a round, and [Ended] once the round has a result.
// After the configured pause, the next round starts with the same players, or the match is over. The first Step of each
// round gets an EventJoin for everybody who is present.
//
// Outside a round, the game is not stepped unless it has Def.Intermission. Input is then acknowledged and has no
// effect, and commands and admin events wait for the first Step of the next round.
//
// # Panics and slow ticks
//
// A tick in which the game panics is rolled back, and run again without the events that caused the panic (isolate.go).
// The record lists those, so standbys and replays skip them too. So it does for handlers that have changed something
// and then refused (refusals.go). If no event is the cause, the tick runs without the game's Step (steps.go). If that
// does not help or goes on for long, the match ends; a world instead removes its players and stops (failure.go).
//
// Game logic that cannot keep up slows the match down: players see every tick that runs.
//
// # Formats
//
// The [journal.Format] in a match's header determines what its saved state contains. A match of an earlier format lacks
// the features of later ones. [Core.Raise] upgrades a match to a later format.
//
// # Commands and messages
//
// A reliable message stays in its player's outbox until it is acknowledged (backlog.go). A command is applied only when
// the outbox has room for its reply (commands.go). A [Frame] has the messages up to its tick, and no later ones.
//
// # Input
//
// Each input sample names its target tick, and waits for it in a jitter buffer. A late sample is applied in the next
// tick, unless it is more than 250 ms late.
//
// A token bucket keeps players from getting more simulated time than real time. Each tick adds one credit, up to 8 or
// 250 ms' worth if that is more, and each applied sample costs one. A tick applies at most two samples, which together
// count as one tick of time. If there is none, the last one is repeated for 8 ticks, and then the input is neutral.
// Once a backlog has lacked credits for 250 ms, its older samples are dropped as late, unless they change a button.
//
// Every sample is acknowledged as applied, merged, late or refused. The player's row of kind [KindAck] has the sequence
// number of the last one.
//
// # Idle matches
//
// A [QuietSink] may skip state frames in which nothing has changed. A [DeferringReplica] then forwards the records of
// those ticks in batches (quiet.go).
//
// # Replication
//
// With a [Replica], each record goes to the replica first, and the tick's output waits for [Match.Release]. So no
// player sees a state, a reply, a message or the end of the match that the next owner would not have.
//
// The match keeps ticking meanwhile, unless its ticks already take longer than the tick interval. Up to two earlier
// frames can wait; beyond that, the sink gets the oldest with Frame.Shed set. A standby that lags further would keep
// players from seeing anything, so the owner drops it and releases [Solo].
//
// A standby applies the same records to its own Core, and [Continue] turns that into a running match. Players and their
// tokens stay valid, and input, commands and messages still take effect exactly once. [Match.Freeze], [Match.Thaw] and
// [Match.Retire] let a match migrate between two ticks.
package loop
