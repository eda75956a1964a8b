// Package consensus replicates a state machine with etcd's Raft, in a group that forms and repairs itself.
//
// Up to five nodes, spread over regions and zones, are voters and hold the state. All other nodes only track who leads.
// A single node is a group of one. A restarted process is a new node with a new id, so the log lives in memory.
//
// Raft leaves the forming of a group to an operator. Here four rules do it (formation.go, handover.go):
//
//  1. The leader reconciles the voters with membership. A leaving leader transfers leadership first.
//  2. A group without a quorum is replaced by a new generation, founded by the node with the most recent log.
//  3. The highest generation wins. A node of an older group joins it and imports what the founder lacked.
//  4. A node that leaves while there is no leader hands its state to a node that stays.
//
// Raft's guarantees hold within a generation. Across generations every command that a surviving node holds is kept,
// but two generations that served on both sides of a partition may have accepted conflicting commands.
//
// [Node] is the pure core: it has no goroutine, clock or socket. [Group] drives a Node from one goroutine.
package consensus
