// Package cluster is one running node: it hosts matches of the games it is given, lets players in through one HTTP listener and
// operators through another, and keeps every match on two more nodes, so that it survives the death of any one of them. A game developer's
// own main is a few lines around [Run]; the command overtime is another such main.
//
// This package makes the parts of a node and connects them (wiring.go). The work is done below it, in cluster/internal:
//
//	playerapi   what players may ask over HTTP
//	lobby       tickets, seat reservations and idempotency keys, replicated with Raft
//	failover    keeps each match on three nodes: owner, standby and witness
//	scheduler   which nodes take a match
//	host        the matches that run here, and orders to them
//	routing     which node has which match, and where its players connect
//	results     what became of matches
//	peers       the other nodes: who they are, calls to them, whether they live
//
// What these do when a node dies is told step by step in [ARCHITECTURE.md]. A node that does not see most of the cluster does not say that a match
// is gone: it answers that it cannot know. Package playerapi documents the player listener, cluster/admin the other one.
//
// [ARCHITECTURE.md]: https://github.com/overtime-server/overtime/blob/main/.github/ARCHITECTURE.md#data-flows
package cluster
