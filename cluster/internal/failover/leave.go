package failover

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/guard"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// shutdownTime is the most that Leave reserves of the grace period for the rest of a stop.
	shutdownTime = 5 * time.Second
	// replaceTime is how long owners get to replace a member that leaves, if three nodes stay.
	replaceTime = 3 * time.Second
)

// Leave prepares the stop of a node whose scheduler drains. It migrates the node's matches, and waits until no match of
// another node depends on this one. It keeps trying until shortly before the deadline of ctx, unless no node stays.
// Matches that are still here then are left to their standbys; the caller ends those that have none.
func (f *Failover) Leave(ctx context.Context) {
	if f.peers.Alone() {
		return
	}
	limit := drainTime
	if at, ok := ctx.Deadline(); ok {
		grace := time.Until(at)
		limit = grace - min(shutdownTime, grace*4/10)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	began, before := time.Now(), f.host.Count()
	failed := f.moveAll(ctx, func() bool {
		if len(f.peers.Staying()) == 0 {
			return true
		}
		check := exitCheck{
			stays:   f.scheduler.Stayers(ctx),
			replace: time.Since(began) < replaceTime && len(f.peers.Available()) >= 3,
		}
		if f.needed(ctx, check) { // standbys stay active, because other matches may keep this node for a long time
			return false
		}
		check.final = true
		return !f.needed(ctx, check)
	})
	if f.cfg.Park != nil && len(f.peers.Staying()) == 0 {
		f.parkAll(ctx)
	}
	f.log.Info("drain finished", "matches", before, "left", f.host.Count(), "took", time.Since(began))
	for _, h := range f.host.All() {
		f.abandon(h, failed[h])
	}
}

// abandon gives up a match that could not be migrated, for the reason why.
func (f *Failover) abandon(h *host.Match, why error) {
	r := f.Record(h.ID())
	if r == nil {
		r = &guard.Record{}
	}
	attrs := []any{"match", h.ID(), "standby", r.Standby, "protected", r.Protected, "err", why}
	if len(f.peers.Staying()) == 0 {
		f.log.Warn("match not migrated: no other node remains", attrs...)
	} else {
		f.log.Error("match abandoned: it could not be migrated before shutdown", attrs...)
	}
	switch {
	case r.Standby == "":
	case r.Need == guard.NeedAnswer || r.Need == guard.NeedMajority: // cut off: the others continue it, or have given it up
		h.Retire(loop.OverMoved, "the server lost contact with its cluster")
	case !r.Protected: // its last tick would wait for an answer that does not come
		h.Retire(loop.OverShutdown, "the node is shutting down")
	default:
		h.MoveTo(f.peers.DirectURL(r.Standby))
		h.Retire(loop.OverMoved, "the match continues on another server")
	}
}

// exitCheck asks a group whether its match survives the exit of this node.
type exitCheck struct {
	stays   map[string]bool // nodes that have just confirmed that they stay
	replace bool            // wait until the owner has replaced this node, so that the match stays protected
	final   bool            // the node exits if no group objects, so a standby must not take over any more
	needed  chan bool       // takes the answer; has room for it
}

// needed reports whether some match would be lost if this node exited now.
func (f *Failover) needed(ctx context.Context, check exitCheck) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // a group that is just ending does not answer
	defer cancel()
	groups, asked := f.list(), 0
	check.needed = make(chan bool, len(groups))
	for _, g := range groups {
		if g.inbox.put(event{kind: eventExitCheck, check: &check}) {
			asked++
		}
	}
	for range asked {
		select {
		case needed := <-check.needed:
			if needed {
				return true
			}
		case <-ctx.Done():
			return true
		}
	}
	return false
}

func (g *group) checkExit(c *exitCheck) {
	needed := g.needsThisNode(c)
	g.guard.Abstain(g.now(), c.final && !needed)
	c.needed <- needed
}

// needsThisNode reports whether the match depends on this node. It does not if the owner and a quorum of its list stay.
func (g *group) needsThisNode(c *exitCheck) bool {
	l, role := g.guard.List(), g.guard.Role()
	exited := func(id string) bool { return id == "" || g.f.peers.Status(id) == peers.Exited }
	other := l.Witness // the third member
	if role == guard.RoleWitness {
		other = l.Standby
	}
	switch {
	case g.finished, role == guard.RoleNone, role == guard.RoleOwner: // moveAll sees to owners
		return false
	case role == guard.RoleLearner:
		return !c.stays[l.Owner] && !exited(l.Owner) // the match may be on its way here
	case exited(l.Owner):
		return !exited(other) // the two that are left vote on a failover
	}
	return c.replace || g.guard.Pending() || !c.stays[l.Owner] || other != "" && !c.stays[other]
}
