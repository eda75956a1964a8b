// Package lobby is the state of matchmaking: tickets, seat reservations, idempotency keys, players' offences and kept
// places, and the queue configuration.
//
// [State] is the replicated state machine. It changes only by a [Command], which carries the leader's time, and it
// holds no float and runs no matchmaking, so nodes of any architecture and version agree on it.
//
// [Matcher] and [Seats] decide which tickets play together, whose turn it is when the servers are full, and which open
// match a player goes to. They live on the leader only, which builds them from the State when it is elected and commits
// what they decide.
//
// The package is pure: it has no goroutine, lock or clock. Package controller drives it.
package lobby
