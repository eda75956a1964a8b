// Package topics carries publications to the matches that hear them, on all nodes.
//
// A publisher only puts a publication into its node's queue. One goroutine takes it from there, queues it for every
// other node, and hands it to this node's matches. Nodes do not know what others hear, so nothing has to follow a match
// that moves. Each node has at most one call under way to a peer, whose batch is what has gathered during the last one.
// So publications never fill a link that the journals need. Nothing is repeated.
//
// Matches move between nodes, whose queues are not in step. Three rules keep deliveries single and in order:
//
//   - A match that continues gets nothing that may have been published before it did so; see [peer.offset].
//   - A node drops what a match has published in an earlier epoch than one that it has heard of.
//   - A node drops a batch that a later one has overtaken, which can happen after a call has timed out.
package topics
