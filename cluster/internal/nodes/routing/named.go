package routing

import (
	"maps"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
)

// takeOverTime is how long a node that others name as the owner of a match has to start it. It is longer than a guard
// waits for a quorum.
const takeOverTime = 20 * time.Second

// naming is a record that names this node as the owner of a match that it has not taken over yet.
type naming struct {
	rec   directory.Record
	since time.Time
}

// deferOwn sets a record aside that names this node as the owner, while the node may be about to take the match over.
// The directory would answer it by ending the match.
func (r *Router) deferOwn(rec directory.Record) bool {
	if rec.Owner != r.self || !rec.Live() || !r.local.MayOwn(rec.Match) {
		return false
	}
	if r.local.Runs(rec.Match, 0) {
		return true
	}
	if known, ok := r.dir.Get(rec.Match); ok && (!directory.Newer(&rec, &known) || known.Owner == r.self) {
		return true // it is old, or package failover finds that the match is missing
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if first, ok := r.named[rec.Match]; !ok || first.rec.Epoch < rec.Epoch {
		r.named[rec.Match] = naming{rec, time.Now()}
	}
	return true
}

// settleNamed ends the matches that were handed to this node and that it will not run. Only their owner can say so, and
// until it does, all nodes send the players here.
func (r *Router) settleNamed() {
	r.mu.Lock()
	all := maps.Clone(r.named)
	r.mu.Unlock()
	for match, n := range all {
		known, ok := r.dir.Get(match)
		switch mayOwn := r.local.MayOwn(match); {
		case r.local.Runs(match, 0), ok && !directory.Newer(&n.rec, &known), r.Stored(match):
		case mayOwn && time.Since(n.since) < takeOverTime, r.peers.Isolated():
			continue
		default:
			r.log.Warn("match lost: it was handed to this node, which has not taken it over",
				"match", match, "epoch", n.rec.Epoch, "waited", time.Since(n.since).Round(time.Second))
			r.apply([]directory.Record{n.rec})
		}
		r.mu.Lock()
		if r.named[match] == n {
			delete(r.named, match)
		}
		r.mu.Unlock()
	}
}
