// Package replica replicates a match from its owner to the receivers that may have to continue it: the standby, and
// learners. A learner is a future standby or the target of a migration.
//
// The package only consumes and produces bytes; it has no goroutine, clock or connection. Package failover sends the
// messages, and uses package guard to decide who gets them.
//
// # The owner
//
// A [Source] implements loop.Replica. It turns each tick's journal record into a message for every receiver, with the
// epoch, the tick, and the state hashes before and after it. It keeps the last checkpoint, a bounded tail of messages
// that receivers may still need, and the hashes of the last [Hashes] ticks.
//
// A new or returning receiver reports its last tick and hash. If the source knows that hash and the tail continues from
// there, the receiver gets the tail. Otherwise it gets a snapshot first.
//
// Ticks of an idle match, which players do not see, are deferred and then sent in a batch of ordinary messages; see
// [Source.Defer].
//
// # The receiver
//
// A [Standby] applies each record to its own loop.Core, and acknowledges it only if the state hash matches. It keeps
// a copy of the last verified state, so a record that diverges or makes the game logic panic loses nothing that was
// acknowledged. For a batch of records, only the last hash is compared; see [Standby.ReceiveBatch]. [Standby.Promote]
// returns the core, with which the node continues the match as its owner. [Source.Demote] is the reverse: an
// owner that has handed the match over keeps its last state as a Standby.
//
// # Games that are not deterministic
//
// If a hash differs, the receiver reports the tick and requests state differences. The source then switches to them
// permanently: it sends a new snapshot, and for each later tick the difference from the previous saved state (package
// statediff), which the same hash verifies. A game without Def.Exact is replicated in that way from its first tick.
//
// # Expensive game logic
//
// [Source.UseDifferences] makes the same switch without a snapshot, so that the logic runs only on the owner. A
// receiver drops its core with the first difference, and builds one when it is promoted. [Source.UseRecords] is the
// way back. The caller tells receivers of the [Mode], and gives it to the next owner with [Handover.ResumeMode].
//
// # Other versions of the game
//
// A node with another version of the game cannot replay the records. If that version can load the match's states, the
// node requests state differences, stores the bytes, and periodically checks that it can still load them. Promote then
// loads them, and the match continues under the node's version. Its header and hashes change, so every other receiver
// starts again from a snapshot. Until that arrives, a receiver keeps its state together with the version that saved it,
// so that it can still take over. If the node leaves without taking over, the source returns to records.
//
// # Messages
//
//	owner                                    receiver
//	Begin {epoch, term, tick, hash}    ->
//	                                     <-  Ack {epoch, term, tick, hash}, or Need {snapshot} if it has no state
//	Record or Diff from tick+1, or     ->
//	a snapshot                         ->
//	                                     <-  Ack {epoch, tick, hash} for each; Need {diff} if a hash differs
//
// A receiver accepts only messages of its current epoch, and a Begin of a later epoch advances that. An acknowledgement
// counts only if both its epoch and its state hash match the owner's; the safety of package guard depends on that.
// After [Standby.Freeze], a standby accepts and acknowledges nothing until the Begin of a later epoch.
package replica
