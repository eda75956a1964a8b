package guard

// This file has the rules that keep a second copy of everything released while the members change by plan.

// AwaitStandby says whether the owner should wait for a new standby instead of continuing alone. While it waits, it
// releases nothing without a standby, and keeps one that is Unable, whose copy can still take over. The wait ends when
// a standby counts, or after Config.Learn. End it earlier if there is no candidate. Owner.
func (g *Guard) AwaitStandby(now int64, wait bool) {
	g.keep(timerAwait, wait && g.owning && !g.over && !g.counts, now+g.cfg.Learn)
	g.settle(now)
}

// keepsUnable reports whether a standby that cannot follow keeps its seat until another one is ready.
func (g *Guard) keepsUnable() bool {
	return g.armed(timerAwait) && g.stalled && g.list.voted() && !g.lost(g.list.Standby) && !g.rival
}

// releaseDue releases what has all the copies that it needs.
func (g *Guard) releaseDue() {
	switch {
	case !g.owning:
	case g.list.Standby == "" && !g.armed(timerAwait):
		g.release(g.index)
	case g.counts && g.replacesStandby() && g.violation&namesEarly == 0:
		g.release(min(g.ack, g.newS.index)) // so that the candidate reaches the base of the next list
	case g.counts:
		g.release(g.ack)
	}
}

// replacesStandby reports whether a candidate is about to take the seat of a standby that works.
func (g *Guard) replacesStandby() bool {
	return g.newS.close && g.move.stage < moveAt && !g.direct()
}

// trackCandidate notes whether the next standby has caught up. Once it has, it may fall twice as far behind while
// releases wait for it.
func (g *Guard) trackCandidate() {
	c := &g.newS
	c.close = g.learned() || c.close && c.index+2*g.cfg.Lag >= g.index
}

// withNewStandby gives the candidate the standby's seat. If it is the witness, the two change seats.
func (g *Guard) withNewStandby(v Value) Value {
	if g.newS.id == v.Witness {
		v.Witness = v.Standby
	}
	v.Standby = g.newS.id
	return v
}

// inheritsCopy reports whether the standby of this node's next list can take over before it has acknowledged anything
// in it.
func (g *Guard) inheritsCopy(next *List) bool {
	switch {
	case next.Owner != g.cfg.Self || next.Standby == "":
		return false
	case next.Since == next.Epoch: // a move, which has waited for the standby
		return true
	}
	return g.list.voted() && g.counts && next.Epoch == g.list.Epoch+1 && !g.lost(g.list.Standby) &&
		!g.lost(g.list.Witness) && (next.Standby == g.list.Standby || g.newS.index >= next.Base)
}

// relay passes a new list on, as the standby of the old one. If its owner has died before it told the successors, only
// this node would have called a vote.
func (g *Guard) relay(now int64, old *List) {
	if old.Standby != g.cfg.Self || g.violation&noRelay != 0 {
		return
	}
	for _, id := range [...]string{g.list.Owner, g.list.Standby} {
		if id != old.Owner {
			g.spread(now, id)
		}
	}
}

// Abdicate says that the match could not be started after ActOwn. The standby then takes it over. It reports false, and
// does nothing, if there is no standby or the next list is settled already. Owner.
func (g *Guard) Abdicate(now int64) bool {
	if !g.owning || g.over || g.list.Standby == "" || g.marking() {
		return false
	}
	if g.list.voted() {
		g.stepDown(false)
		g.term, g.index, g.hash = 0, 0, 0
		g.sendMembers(Message{Kind: KindRefuse}, 0)
	} else {
		g.decide(now, Value{Base: g.floor(), Owner: g.list.Standby})
	}
	g.settle(now)
	return true
}
