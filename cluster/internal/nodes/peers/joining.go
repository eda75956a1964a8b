package peers

import (
	"errors"
	"time"
)

const (
	WarnAfter   = 5 * time.Second  // that a node may look for the others before that is logged
	warnEvery   = time.Minute      // between two such lines
	SettleAfter = 15 * time.Second // after which a node begins alone, where it may
)

// Why a node is not ready.
var (
	ErrStarting = errors.New("the node is starting")
	ErrStopping = errors.New("the node is draining or shutting down")
)

// Unjoined says that this node has not found the others yet; nil if it has, or is in no cluster.
func (p *Peers) Unjoined() error {
	if p.Joined() {
		return nil
	}
	text := "no other node has responded yet"
	if t := p.members.Trouble(); t != "" {
		text += " (" + t + ")"
	}
	return errors.New(text)
}

// Joining watches how long this node looks for the others. It belongs to one goroutine.
type Joining struct {
	Peers *Peers
	Join  []string // whom it was given
	Alone bool     // it may begin alone, as --two-nodes available says

	since, warned time.Time
	refusals      uint64    // of nodes of an incompatible release, at the last Look
	refused       time.Time // when there were more of them
}

// Look is called once a second until the node stops.
func (j *Joining) Look(now time.Time) {
	log := j.Peers.cfg.Log
	err := j.Peers.Unjoined()
	if err == nil {
		if !j.warned.IsZero() {
			log.Info("node is ready: joined the cluster")
		}
		j.since, j.warned = time.Time{}, time.Time{}
		return
	}
	if j.since.IsZero() {
		j.since = now
	}
	waited := now.Sub(j.since)
	if count := j.Peers.members.Stats().RefusedWire; count != j.refusals {
		j.refusals, j.refused = count, now
	}
	// While nodes are refused they run, so this one is not alone.
	if waited >= SettleAfter && j.Alone && now.Sub(j.refused) >= SettleAfter {
		log.Warn("no other node found: starting alone because of --two-nodes available", "err", err, "join", j.Join)
		j.Peers.members.Settle()
		j.since, j.warned = time.Time{}, time.Time{}
		return
	}
	if waited >= WarnAfter && now.Sub(j.warned) >= warnEvery {
		log.Warn("node is not ready: waiting for a seed node, to avoid forming a second cluster",
			"err", err, "join", j.Join)
		j.warned = now
	}
}
