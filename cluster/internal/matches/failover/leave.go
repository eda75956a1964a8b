package failover

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	// shutdownTime is the most that Leave reserves of the grace period for the rest of a stop.
	shutdownTime = 5 * time.Second
	// voteTime is the most of that which matches get to vote their standby and witness out.
	voteTime = 2 * time.Second
	// handOnTime is what a node needs to migrate a match that has just come to depend on it alone. A short
	// stop sets aside only a third of its time for that, because it also has to take over from nodes that have died.
	handOnTime = 2 * time.Second
)

// Leave prepares the stop of a node whose scheduler drains. It migrates the node's matches, and waits until no match of
// another node depends on this one, and until players have followed their matches. It keeps trying until shortly before
// the deadline of ctx, unless no node stays.
// A match that cannot be migrated is left to its standby if that stays. Otherwise it is parked or ended, after a vote.
func (f *Failover) Leave(ctx context.Context) {
	if f.peers.Alone() {
		return
	}
	f.leaving.Store(true)
	limit, reserve := drainTime, shutdownTime
	if at, ok := ctx.Deadline(); ok {
		reserve = min(shutdownTime, time.Until(at)*4/10)
		limit = time.Until(at) - reserve
	}
	ctx, cancel := context.WithTimeout(ctx, limit+min(voteTime, reserve/2))
	defer cancel()
	moving, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer f.abstainAfter(limit - min(handOnTime, limit/3))()
	began, before := time.Now(), f.host.Count()
	var redirectUntil time.Time
	mayExit := func(failed map[*host.Match]error) bool {
		check := exitCheck{
			unmovable: func(h *host.Match) bool { return failed[h] != nil || moving.Err() != nil },
			stays:     f.scheduler.Stayers(ctx),
		}
		needed, seats := f.needed(ctx, check)
		if needed { // standbys stay active, because other matches may keep this node for a long time
			return false
		}
		if redirectUntil.IsZero() {
			redirectUntil = time.Now().Add(redirectTime)
		}
		if moving.Err() == nil && time.Now().Before(redirectUntil) && f.playersMayCome(moving) {
			return false
		}
		if moving.Err() == nil && !f.resign(moving, seats) {
			return false
		}
		check.final = true
		needed, _ = f.needed(ctx, check)
		return !needed
	}
	failed := f.moveAll(moving, mayExit)
	for moving.Err() != nil && ctx.Err() == nil && !mayExit(nil) {
		time.Sleep(moveAgain)
	}
	f.log.Info("drain finished", "matches", before, "not_migrated", len(failed), "took", time.Since(began))
	for h, why := range failed {
		f.logUnmigrated(h, why)
	}
	for _, h := range f.host.All() {
		if p, _ := h.Protection(); p.Witness != "" { // the other two may continue it
			h.MoveTo(f.peers.DirectURL(p.Standby))
			h.Leave(host.GivenUp)
		}
	}
}

// abstainAfter makes all groups abstain after a delay, or when the returned function is called. From then on, a member
// that was silent and comes back cannot make this node the only one with a match that it has no time to migrate.
func (f *Failover) abstainAfter(delay time.Duration) (now func()) {
	abstain := func() {
		f.late.Store(true)
		for _, g := range f.list() {
			g.inbox.put(event{kind: eventLate})
		}
	}
	timer := time.AfterFunc(delay, abstain)
	return func() {
		timer.Stop()
		abstain()
	}
}

// tendAbstention tells the guard whether to abstain. It need not if the other copy of the match is gone.
func (g *group) tendAbstention() {
	l := g.guard.List()
	other := l.Owner
	if other == g.f.self {
		other = l.Standby
	}
	g.guard.Abstain(g.now(), g.dispensable || g.f.late.Load() && g.f.peers.Status(other) != peers.Exited)
}

func (f *Failover) logUnmigrated(h *host.Match, why error) {
	p, _ := h.Protection()
	attrs := []any{"match", h.ID(), "standby", p.Standby, "protected", p.Protected, "err", why}
	switch {
	case h.Revives():
		f.log.Info("match not migrated: it continues from the store", attrs...)
	case f.host.Durable():
		f.log.Info("match not migrated: its state stays in the data folder", attrs...)
	case len(f.peers.Staying()) == 0:
		f.log.Warn("match not migrated: no other node remains", attrs...)
	default:
		f.log.Error("match not migrated before shutdown", attrs...)
	}
}

// release takes the next step towards stopping a match that cannot be migrated, and reports whether none is left. A
// match is parked or ended only once no other node can continue it.
func (g *group) release(c *exitCheck) (done bool) {
	g.pacer.waits, g.pacer.over = false, true // a frozen match cannot step to its end, and would get no result
	l := g.guard.List()
	switch {
	case l.Witness != "" && g.guard.Record().Protected && c.stays[l.Standby]:
		return true
	case g.move != nil:
		return false
	case g.leftToStandby():
		return true
	}
	g.releasing = true
	g.guard.AwaitStandby(g.now(), false)
	exited := func(id string) bool { return g.f.peers.Status(id) == peers.Exited }
	switch deserted := exited(l.Standby) && exited(l.Witness); {
	case deserted && (g.f.host.Stores() || g.running.Lasts()): // no vote is possible, so Leave gives it up
		return true
	case l.Witness != "" && !deserted: // the other two could outvote this node, until they have agreed to leave
		g.guard.Shrink(g.now())
		return false
	case l.Witness == "" && l.Standby != "" && g.f.cfg.Marks != nil: // a standby that missed the end could inherit
		g.guard.Shrink(g.now())
		return false
	case g.f.host.Parks(g.running):
		g.running.Leave(host.Parked)
		g.f.log.Info("match parked", "match", g.match, "epoch", l.Epoch)
	case l.Standby == "":
		return true // it ends with the node's Edge, at a tick of its own
	default: // its last tick would wait for a standby that is leaving
		g.running.Leave(host.Ended)
	}
	g.finished = true
	g.guard.End(g.now())
	return true
}

// leftToStandby reports whether a match of this node must keep its standby and its witness. They stay and can continue
// it, even if they are silent now, whereas it would end here without them.
func (g *group) leftToStandby() bool {
	l := g.guard.List()
	return g.f.late.Load() && g.running != nil && !g.f.host.Parks(g.running) &&
		g.f.staying(l.Standby) && g.f.staying(l.Witness)
}

// staying reports whether a node has neither exited nor begun to leave. It may be silent.
func (f *Failover) staying(node string) bool {
	return slices.ContainsFunc(f.peers.Staying(), func(x member.Node) bool { return x.ID == node })
}

// exitCheck asks a group whether its match survives the exit of this node.
type exitCheck struct {
	stays     map[string]bool        // nodes that have just confirmed that they stay
	unmovable func(*host.Match) bool // the attempts to migrate a match are over; called by the groups
	final     bool                   // the node exits if no group objects, so a standby must not take over any more
	answers   chan exitAnswer        // has room for that of each group
}

type exitAnswer struct {
	needed bool
	seat   seat // zero unless the owner is expected to vote this node out
}

// needed reports whether some match would be lost if this node exited now. If not, it returns the seats from
// which the node has yet to resign.
func (f *Failover) needed(ctx context.Context, check exitCheck) (needed bool, seats []seat) {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // a group that is just ending does not answer
	defer cancel()
	groups, asked := f.list(), 0
	check.answers = make(chan exitAnswer, len(groups))
	for _, g := range groups {
		if g.inbox.put(event{kind: eventExitCheck, check: &check}) {
			asked++
		}
	}
	for range asked {
		select {
		case answer := <-check.answers:
			if answer.needed {
				return true, nil
			}
			if answer.seat.owner != "" {
				seats = append(seats, answer.seat)
			}
		case <-ctx.Done():
			return true, nil
		}
	}
	return false, seats
}

func (g *group) checkExit(c *exitCheck) {
	needed := g.needsThisNode(c)
	g.dispensable = c.final && !needed
	g.tendAbstention()
	answer := exitAnswer{needed: needed}
	l, role := g.guard.List(), g.guard.Role()
	member := role == guard.RoleStandby || role == guard.RoleWitness
	if member && !g.finished && c.stays[l.Owner] {
		answer.seat = seat{l.Owner, role == guard.RoleStandby}
	}
	c.answers <- answer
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
	case g.finished:
		return false
	case role == guard.RoleNone:
		return g.guard.Pending()
	case role == guard.RoleOwner:
		return g.running != nil && (!c.unmovable(g.running) || !g.release(c))
	case role == guard.RoleLearner:
		return !c.stays[l.Owner] && !exited(l.Owner) // the match may be on its way here
	case g.marksWait != waitBriefly && g.guard.Orphaned(): // the owner's folder may be back in time
		return true
	case exited(l.Owner):
		return !exited(other) // the two that are left vote on a failover
	}
	return g.guard.Pending() || !c.stays[l.Owner] || other != "" && !c.stays[other]
}
