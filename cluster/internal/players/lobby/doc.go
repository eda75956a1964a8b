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
// In the line, a position is where somebody stands, and capacity is what they wait for. A room is a private match, and
// a place is a URL with a token.
//
// Invariants of the line, which hold after each method of a Matcher; [Matcher.CheckLine] checks them:
//   - A player has at most one entry, and so has a ticket. The line has no entry that its indexes lack, or the reverse.
//   - A ticket in line has not ended, and its queue counts it as parked.
//   - Entries are in the order in which they are due, or the line is marked as unsorted. A pass sorts it first.
//   - Apart from parties' tickets, only those who join a running match lead the line, and at most maxGroup for each.
//   - The position that is shown is never behind the counted one, which is at most maxHalt beyond its double.
//   - Each entry accepts some region. The need of one that is present is noted, so no pass ends before it while one of
//     its lanes is open.
//   - A lane is closed exactly if those who prefer some region have closed it.
//   - A position that was used up is given back at most once.
//
// The package is pure: it has no goroutine, lock or clock. Package controller drives it.
package lobby
