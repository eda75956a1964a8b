// Package locator says which nodes have something about a key, such as a seat of a player, so that a request need not
// ask all nodes.
//
// Each key has one home, by its hash. Nodes tell the homes which keys they have (announce.go), and a lookup asks the
// key's home (lookup.go, home.go). The answer may name too many nodes, and lacks one only for the moment that its
// announcement is under way. Nothing is stored or replicated: when a node joins or leaves, all announce their keys
// again.
//
// Whatever is not known for sure falls back to asking. A home names every node that it has not heard from for the
// current list of nodes, and every node whose announcements it may have missed lately.
// If the home does not answer or has another list, all nodes are asked. So are the nodes of a small cluster, where that
// costs less.
package locator
