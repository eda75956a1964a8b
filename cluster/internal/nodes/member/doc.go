// Package member tracks cluster membership by gossip. It wraps memberlist (SWIM with the Lifeguard extensions), and
// turns its callbacks into an immutable [View] of the cluster.
//
// A view can be wrong, so it must never decide ownership or anything else that has to be safe. The two sides of a
// network partition declare each other dead, and a paused process resumes as if it still owned its matches. Failure
// detection is slow on purpose: a pause of up to about 2 s is tolerated, and all nodes know of a dead one within about
// 5 s. Package link detects failures sooner.
//
// # Additions to memberlist
//
//   - The view is built from callbacks only. They run under memberlist's lock, so they just copy into a bounded inbox.
//     One goroutine of [Members] builds the view and calls the callbacks of [Config]. memberlist's Members and
//     LocalNode are never called, because they return pointers to data that it keeps modifying.
//   - A node is a process, with a random id. A restarted process is a new node, which memberlist admits immediately.
//   - Partitions heal. About every 2 s a node tries an address at which it knows no live node, and every 15 s it
//     resolves the names of the seed nodes again.
//   - A node's [Load] travels in small numbered messages and in push/pull. It is not part of [Meta], because one change
//     of that costs the cluster about a thousand packets. Most updates are sent directly to each node; every tenth, and
//     the start or end of a drain, is gossiped.
//   - Receivers relay each gossiped message once. memberlist sends our broadcasts only from the node that queued them.
//   - A node announces that it is leaving, because memberlist's callback does not distinguish that from a failure.
//
// # Security
//
// Every packet is encrypted and authenticated with Config.Keys. Whoever has such a key controls the cluster.
package member
