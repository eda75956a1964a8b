// Package loop runs matches: it owns time, players and inputs, so that a game's rules own only their world.
//
// [Core] is the pure part: a match as a function from one journal record to the next state, in integer ticks, with no clock and no
// goroutine. [Match] is the thin goroutine around one Core: it schedules ticks from their intended time, takes what
// connections left in its inbox, turns it into a record, applies the record and hands the outcome to a [Sink].
//
// # Life of a match
//
// waiting (nobody has taken a seat yet), running (the rules are stepped), ended (a round has a result). After the pause that
// the configuration sets, the next round starts with the same players, or the match is over. The first Step of every
// round sees an EventJoin for everybody present. While no round runs, the rules are not stepped: samples of
// that time are answered and have no effect, commands and admin events wait for the first Step of the next one.
//
// # Rules that fail
//
// A tick in which the game panics is undone, and run again without the events that caused it (isolate.go). The record
// says so, and a standby and a replay do the same. If no event caused it, the match ends, or a world removes its
// players and stops (failure.go). Rules that are too slow slow the match: every tick that runs is shown.
//
// # Formats
//
// What the state of a match holds is said by the format in its journal's header ([journal.Format]). What is new since the first release is in
// later.go, and a match of the first format does without it. [Core.Raise] changes a match to the latest format.
//
// # Commands and messages
//
// A message waits in its player's outbox until it is acknowledged (backlog.go). A command is applied only when its
// reply has room there (commands.go). A [Frame] has the messages up to its tick, and none of a later one.
//
// # Inputs
//
// A sample names the tick it is meant for and waits for it in a buffer. One that comes after its tick is applied at the next one, never later than 250 ms.
// Every tick earns a player one credit (at most 8 are kept, or 250 ms' worth) and every sample costs one. At most two
// are consumed in one tick, and merged into one tick's worth of time, so that nobody buys more simulated time than wall
// time. When there is none, the last one is repeated for 8 ticks, and then the input is neutral. Each sample is
// answered: applied, merged, late or refused; the row of kind "overtime.ack" says up to which.
//
// # Quiet ticks
//
// A [QuietSink] may drop state frames in which nothing has changed, and a [DeferringReplica] then passes the records on
// in batches (quiet.go).
//
// # A standby
//
// With a [Replica] every record is handed out before anything of its tick leaves, and what leaves waits for [Match.Release]: nobody is
// shown a tick, an answer, a message or an end that a successor would not know. Ticks do not wait, unless they take longer than their time anyway.
// Two frames can wait while the match goes on; of more the oldest goes to the sink as Shed. A standby that is further behind is of no use:
// players would see nothing, so its owner drops it and releases [Solo]. A standby applies the same records to a Core of its own, and [Continue] makes a match of it: players,
// tokens, samples, commands and messages go on exactly once. [Match.Freeze], [Match.Thaw] and [Match.Retire] hand a match over
// between two ticks.
package loop
