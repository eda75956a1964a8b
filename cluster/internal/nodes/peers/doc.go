// Package peers is what a node knows of the other nodes: who they are, how to call them, and whether they live. It joins
// membership (package member), which is slow and nearly certain, with links (package link), which notice at once that a
// connection ended, and gives one answer for both: [Peers.Status].
//
// It is the lowest package of a node. What packages above want to hear of are the callbacks of [Config]; what other nodes
// may call is declared as a [Method], and its handler is given to [Peers.Serve]. Work that belongs to the node and not
// to a request runs on [Peers.Go] and ends with it.
package peers
