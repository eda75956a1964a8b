// Package controller runs the lobby on a node: it connects package lobby, the state machine, with package consensus,
// which replicates it, and with the matches of the cluster.
//
// Every node has a [Controller]. Its exported methods forward a request to the leader, and retry while there is none,
// so every request may arrive twice (client.go). A term is the time for which a node leads (term.go). In it the node
// answers those requests, runs the matchmaker and creates matches (tickets.go, matchmaking.go, quickplay.go, keys.go).
// What the leader asks of the node that runs a match is in local.go, and what that node reports about the players in
// turnout.go.
package controller
