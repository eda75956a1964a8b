// Package matchmaker turns tickets into matches. It is pure: no goroutine, no clock, no lock, no randomness; time comes in
// as an argument, and the same calls give the same matches. One owner calls a Queue: the leader of the lobby.
// Creating matches, HTTP, and copies on other nodes are the business of other packages.
//
// # A ticket's life
//
//	Add -> Waiting -> (Cycle) Proposed -> (Confirm) Assigned
//	          |  <---- (Reject, hold ran out) ----'
//	          '-> Expired (its queue's timeout), or Forget
//
// Cycle proposes; a proposal holds its tickets while the match is created. Confirm assigns them. Reject puts them back with the
// age they had. A ticket is in one proposal at most, a player in one live ticket at most.
//
// # Which match
//
// Tickets are asked in the order in which they came. Each is given the match with the smallest skill spread that can be
// made around it (form.go): every member agrees with it in game, size and the attributes of the rules; all share a region
// where no player's latency is above what they accept by now; the skills of the parties (their means) differ by no more than the
// window of the one that waits longest, so that a fresh ticket cannot refuse one that waits for long: no ticket starves behind
// others. A ticket for which there is none leaves the rest to younger ones: none of those matches could hold it. Parties
// stay in one team; teams are then balanced (balance.go). Tickets first fill running matches that asked for players.
//
// With roles or even parties, counting party sizes is not enough: pick.go then takes the nearest tickets that complete
// the teams, and casting.go gives the players their roles. Choices work like regions: a match shares one combination.
//
// Explain counts with the predicate that Cycle uses (predicate.go), and then makes the very search of Cycle.
package matchmaker
