package guard

// transfer is how far this node's log of the match goes, and what of it went to others.
type transfer struct {
	g *Guard // static

	term, index uint32 // the log is of this term (0: none), up to index
	hash        uint64 // of the state there

	// As owner.
	released uint32   // highest index that players may have seen, in this term
	counts   bool     // the standby holds the base and acknowledged in this epoch
	inherits bool     // the standby holds the base from the epoch before; see inheritsCopy
	ack      uint32   // highest index acknowledged by the standby in this epoch
	stalled  bool     // the standby acknowledged nothing for too long
	fed      []string // peers that get the journal
	move     move     // to another owner

	// As standby or learner.
	acked   uint32 // highest index acknowledged in this epoch
	patron  string // owner and term that ActFollow named last
	follows uint32
}

// Take says whether to accept journal or a snapshot of from's term now: not before this node follows from, and not after it asked
// for the match itself. A query.
func (g *Guard) Take(from string, term uint32) bool {
	if g.over || g.owning || from != g.list.Owner || term != g.list.Since {
		return false
	}
	return g.list.Standby == g.cfg.Self && !g.frozen || g.learner && g.copies
}

// Held says what is stored: this follower's copy is now that of the given term's log up to index, with this state hash: after
// records were applied, after a snapshot was swapped in, or after the owner's feed began at exactly this copy (same
// index and hash). Ignored when Take says no.
func (g *Guard) Held(now int64, term, index uint32, hash uint64) {
	if !g.Take(g.list.Owner, term) {
		return
	}
	g.term, g.index, g.hash = term, index, hash
	g.stop(timerAt)
	if g.learner {
		g.arm(timerLearn, now+g.cfg.LostAfter)
	}
	g.acknowledge()
	g.settle(now)
}

// acknowledge tells the owner how far the copy goes: as standby only what counts.
func (tr *transfer) acknowledge() {
	if tr.term != tr.g.list.Since || tr.g.frozen {
		return
	}
	if tr.g.list.Standby == tr.g.cfg.Self {
		if tr.index < tr.g.list.Base || tr.index < tr.acked {
			return
		}
		tr.acked = tr.index
	}
	tr.g.send(tr.g.list.Owner, Message{Kind: KindJack, Tenure: tr.term, Index: tr.index})
}

// Dropped says that this node no longer holds a copy, and wants one if it still follows.
func (g *Guard) Dropped(now int64) {
	if g.owning {
		return
	}
	g.term, g.index, g.hash = 0, 0, 0
	if g.patron != "" && !g.over {
		g.sendAt(now)
	}
	g.settle(now)
}

// follow makes this node a standby or learner under the list's owner. A copy of the owner's term stays good and is
// acknowledged in this epoch; any other is kept until it is matched or replaced.
func (tr *transfer) follow(now int64) {
	l := &tr.g.list
	if tr.patron != l.Owner || tr.follows != l.Since {
		tr.patron, tr.follows = l.Owner, l.Since
		tr.g.do(Action{Kind: ActFollow, Peer: l.Owner, Index: l.Since})
		tr.sendAt(now)
	} else if tr.g.armed(timerAt) {
		tr.sendAt(now) // the one before named an older epoch, or counts no more
	}
	if tr.g.violation&keepsOldLog != 0 && tr.term != 0 {
		tr.term = l.Since
	}
	tr.acknowledge()
}

// sendAt asks for the journal from where this copy ends.
func (tr *transfer) sendAt(now int64) {
	if tr.patron == "" || tr.g.owning {
		return
	}
	tr.g.send(tr.patron, Message{Kind: KindAt, Tenure: tr.term, Index: tr.index, Hash: tr.hash})
	tr.g.arm(timerAt, now+tr.g.cfg.Contact)
}

// drop ends what this node keeps of the match.
func (tr *transfer) drop(why Why) {
	if tr.g.violation&keepsOldLog != 0 {
		return
	}
	if tr.patron != "" || tr.term != 0 {
		tr.g.do(Action{Kind: ActDrop, Why: why})
	}
	tr.term, tr.index, tr.hash = 0, 0, 0
	tr.patron, tr.follows = "", 0
	tr.g.stop(timerAt)
}

// leave: no part in the match from now on, but the record stays.
func (g *Guard) leave(now int64, why Why) {
	g.learner, g.copies, g.dirty = false, false, true
	g.drop(why)
	g.stop(timerLearn)
	g.arm(timerKeep, now+g.cfg.Keep)
}
