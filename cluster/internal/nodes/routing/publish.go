package routing

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

// A node tells all others of a change at once only while that takes few packets. Otherwise it gathers its changes, for
// longer in a larger cluster. Meanwhile a match can be found at its homes, which are told at once and asked first.

const (
	delayPerNode = 10 * time.Millisecond // between two batches, so that a node sends about 100 of them a second
	maxDelay     = time.Second           // between two batches
	burstTime    = time.Second           // a node may be so far ahead of that pace
	urgentDelay  = 10 * time.Millisecond // gathers the records of a failover

	gossipAtOnce = 8 // bounds the records of one change that are gossiped besides being sent
)

// batch has the records that wait to be sent to all nodes. The zero value is ready.
type batch struct {
	mu      sync.Mutex                  // guards the following
	records map[string]directory.Record // by match; part of the directory, which bounds them
	rested  time.Time                   // when the batches so far are paid for
	due     time.Time                   // of timer; zero without records
	timer   *time.Timer
}

// batchDelay returns the time between two batches to some nodes.
func batchDelay(nodes int) time.Duration { return min(time.Duration(nodes)*delayPerNode, maxDelay) }

// BatchDelay returns for how long another node may hold back the record of a new match.
func (r *Router) BatchDelay() time.Duration {
	if nodes := len(r.peers.Others()); nodes > askedFirst {
		return batchDelay(nodes)
	}
	return 0
}

// spendLocked pays for a batch to some nodes. Urgent batches may come faster than that, but run up no debt.
func (b *batch) spendLocked(nodes int) {
	b.rested = time.Now().Add(min(max(0, time.Until(b.rested)), burstTime) + batchDelay(nodes))
}

// urgent reports whether all nodes need a record at once: the match has changed its owner, is lost, or has a name.
func urgent(rec *directory.Record) bool {
	named := len(rec.Match) > directory.NamePrefix && directory.IsPrefix(rec.Match[:directory.NamePrefix])
	return rec.Live() && rec.Epoch > 1 && rec.Since == rec.Epoch || rec.State == directory.Lost || named
}

// homeKey returns what decides on the homes of a match. Those of a room are found from its code.
func homeKey(match string) string {
	if len(match) > directory.RoomPrefix && directory.IsPrefix(match[:directory.RoomPrefix]) {
		return match[:directory.RoomPrefix]
	}
	return match
}

// publish tells everybody of records, in packets that may get lost. What they lose, push/pull repairs.
func (r *Router) publish(recs ...directory.Record) {
	if r.peers.Members() == nil || len(recs) == 0 {
		return
	}
	others := r.peers.Others()
	if len(others) <= askedFirst || !r.postpone(recs, len(others)) {
		r.sendAll(recs)
		r.gossip(recs)
		return
	}
	for _, rec := range recs {
		if rec.Live() && !urgent(&rec) && (rec.Seq == 1 || rec.Standby != "") { // where players are sent
			homes := place.Homes(homeKey(rec.Match), others)
			_ = r.peers.Members().SendTo(homes, directory.Append(nil, rec)) // it fails only when the node has stopped
		}
	}
}

// postpone adds records to the batch, unless they may be sent to so many nodes now.
func (r *Router) postpone(recs []directory.Record, nodes int) bool {
	b := &r.batch
	b.mu.Lock()
	defer b.mu.Unlock()
	due := b.rested.Add(-burstTime)
	if b.records == nil {
		if !due.After(time.Now()) {
			b.spendLocked(nodes)
			return false
		}
		b.records = map[string]directory.Record{}
	}
	for _, rec := range recs {
		if old, ok := b.records[rec.Match]; !ok || directory.Newer(&rec, &old) {
			b.records[rec.Match] = rec
		}
		if soon := time.Now().Add(urgentDelay); urgent(&rec) && soon.Before(due) {
			due = soon
		}
	}
	switch {
	case b.timer == nil:
		b.due, b.timer = due, time.AfterFunc(time.Until(due), r.Flush)
	case b.due.IsZero() || due.Before(b.due):
		b.due = due
		b.timer.Reset(time.Until(due))
	}
	return true
}

// Flush sends the records that have been gathered. A node calls it before it leaves.
func (r *Router) Flush() {
	b, nodes := &r.batch, len(r.peers.Others())
	b.mu.Lock()
	records := b.records
	if b.records, b.due = nil, (time.Time{}); records != nil {
		b.spendLocked(nodes)
	}
	b.mu.Unlock()
	if r.peers.Life().Err() == nil {
		r.sendAll(slices.Collect(maps.Values(records)))
	}
}

func (r *Router) sendAll(recs []directory.Record) {
	for _, b := range directory.Messages(directory.MaxMessage, recs...) {
		if err := r.peers.Members().SendAll(b); err != nil {
			r.log.Warn("cannot send match records", "err", err)
		}
	}
}

// gossip is slower than sendAll and nearly certain, but scarce: for many records, one digest costs less.
func (r *Router) gossip(recs []directory.Record) {
	if len(recs) > gossipAtOnce {
		return
	}
	for _, rec := range recs {
		if err := r.peers.Members().Gossip(gossipName(rec.Match), directory.Append(nil, rec)); err != nil {
			r.log.Warn("cannot gossip match record", "match", rec.Match, "err", err)
		}
	}
}

// gossipName makes a newer record of a match replace an older one in the queue.
func gossipName(match string) string { return match[:min(len(match), 48)] }
