package guard

import "slices"

// Logged says that the owner's match has ticked: entry index is stepped and journaled. A repetition or an older index is ignored.
func (g *Guard) Logged(now int64, index uint32) {
	if !g.owning || index <= g.index {
		return
	}
	g.index = index
	if g.violation&noGate != 0 {
		g.release(index)
	}
	g.settle(now)
}

// release is the gate: what players may see in this epoch.
func (tr *transfer) release(i uint32) {
	i = min(i, tr.index)
	if !tr.g.owning || tr.g.sealed && tr.g.violation&noSeal == 0 || i <= tr.released {
		return
	}
	tr.released = i
	tr.g.do(Action{Kind: ActRelease, Index: i})
}

// floor is the base of a list that this owner proposes.
func (tr *transfer) floor() uint32 {
	return max(tr.g.list.Base, tr.released)
}

// onAck takes an acknowledgement: of the standby in this very epoch, or of a learner.
func (tr *transfer) onAck(now int64, from string, m *Message) {
	if !tr.g.owning || m.Tenure != tr.term || m.Index > tr.index {
		return
	}
	if c := &tr.g.newS; from == c.id && c.enlisted && (m.Index > c.index || !c.holds) {
		c.index, c.holds = m.Index, true
		tr.g.arm(timerLearn, now+tr.g.cfg.Learn)
	}
	if from != tr.g.list.Standby || m.Epoch != tr.g.list.Epoch && tr.g.violation&staleAcks == 0 || m.Index < tr.g.list.Base {
		return
	}
	if m.Index > tr.ack || !tr.counts {
		tr.ack, tr.counts, tr.stalled = m.Index, true, false
		tr.g.stop(timerStall)
		tr.g.stop(timerAwait)
	}
}

// onAt: a follower wants the journal.
func (tr *transfer) onAt(now int64, from string, m *Message) {
	if tr.g.stale(from, m) || !tr.g.owning || from != tr.g.list.Standby && from != tr.g.newS.id {
		return
	}
	if from == tr.g.newS.id {
		tr.g.newS.enlisted = true
		tr.g.arm(timerLearn, now+tr.g.cfg.Learn)
	}
	if from == tr.g.list.Standby && (m.Tenure == 0 || m.Index < tr.g.list.Base) {
		tr.inherits = false
	}
	if !slices.Contains(tr.fed, from) {
		tr.fed = append(tr.fed, from)
	}
	at := *m
	at.Epoch = tr.term
	tr.g.do(Action{Kind: ActFeed, Peer: from, Message: at})
}

// want is the next list that this owner wants, if there is a reason for one.
func (g *Guard) want() (v Value, ok bool) {
	l := &g.list
	v = Value{Base: g.floor(), Owner: l.Owner, Standby: l.Standby, Witness: l.Witness}
	lostS := g.lost(l.Standby) || g.stalled
	switch {
	case l.Standby == "" || !l.voted() && lostS:
		if !g.learned() || g.newW.id != "" && !g.newW.enlisted {
			return Value{Base: v.Base, Owner: l.Owner}, l.Standby != "" || g.renews
		}
		v.Standby, v.Witness = g.newS.id, g.newW.id
	case g.moveDue():
		return g.moveValue(v), true
	case lostS && g.learned() && !g.shrinks:
		v = g.withNewStandby(v)
	case lostS && !g.abstains && !g.keepsUnable(), g.shrinks:
		v.Standby, v.Witness = "", ""
	case l.voted() && (g.rival || g.sealed), g.renews: // the same list once more
	case lostS || !g.counts || g.move.stage >= moveAt: // one planned change at a time
		return v, false
	case g.replacesStandby() && (g.newS.index >= v.Base || g.violation&namesEarly != 0):
		v = g.withNewStandby(v)
		if !l.voted() && g.newW.enlisted {
			v.Witness = g.newW.id
		}
	case g.newW.enlisted && g.newW.id != "":
		v.Witness = g.newW.id
	case g.pairs:
		v.Witness = ""
	default:
		return v, false
	}
	return v, true
}

// tendStandby runs the owner's patience with a standby that acknowledges nothing.
func (tr *transfer) tendStandby(now int64) {
	owes := tr.g.owning && tr.g.list.Standby != "" && (tr.index > tr.ack || !tr.counts)
	patience := tr.g.cfg.Stall
	if l := &tr.g.list; !tr.counts && l.Since == l.Epoch { // after a move, both nodes may have to load the state
		patience = max(patience, tr.g.cfg.Learn)
	}
	tr.g.keep(timerStall, owes && !tr.stalled, now+patience+tr.g.allowance)
}

// SetAllowance adds milliseconds to Config.Stall and Config.Enlist, for the waits that begin from now on. It causes no
// actions.
func (g *Guard) SetAllowance(ms int64) { g.allowance = ms }
