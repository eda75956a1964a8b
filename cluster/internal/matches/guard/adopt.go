package guard

// candidate is a node that an owner has enlisted, or is about to, for a seat in a later list.
type candidate struct {
	id       string
	enlisted bool   // has a record of this match: may be named
	index    uint32 // as a learner: acknowledged so far
	holds    bool   // as a learner: it has acknowledged a copy
	close    bool   // as a learner: it has caught up; see trackCandidate
}

// candidates are those of an owner, or this node's own candidacy.
type candidates struct {
	g *Guard // static

	newS   candidate // next standby
	newW   candidate // next witness
	askedS bool      // ActNeed was said
	askedW bool

	learner bool // this node is a candidate of list.Owner
	copies  bool // and wants a copy of the match
}

// Offer answers ActNeed: nodes to adopt, "" for none. It also replaces a standby or a witness as planned. Nodes that are
// members or candidates already are ignored, so is a standby while a move is under way. But the witness may be offered
// as the standby, and the two then change seats. Owner.
func (g *Guard) Offer(now int64, standby, witness string) {
	eligible := g.free(standby) || g.list.voted() && standby == g.list.Witness && !g.lost(standby)
	if g.owning && !g.over && g.newS.id == "" && g.move.stage == moveNone && eligible {
		g.enlist(now, &g.newS, standby)
	}
	if g.owning && !g.over && g.newW.id == "" && g.move.stage <= moveLearn && g.free(witness) {
		g.enlist(now, &g.newW, witness)
	}
	g.settle(now)
}

// Candidates returns who is about to become standby and witness, "" for none. Owner.
func (g *Guard) Candidates() (standby, witness string) { return g.newS.id, g.newW.id }

// Spare gives up the candidate for the witness, since no other node could be the standby: ActNeed comes again, for both. Owner.
func (g *Guard) Spare(now int64) {
	if g.owning && !g.over && g.newS.id == "" && g.list.Standby == "" && g.move.stage == moveNone {
		g.giveUp(&g.newW)
	}
	g.settle(now)
}

// free says whether id may become a candidate.
func (cs *candidates) free(id string) bool {
	return validID(id) && !cs.g.list.Has(id) && id != cs.newS.id && id != cs.newW.id
}

func (cs *candidates) enlist(now int64, c *candidate, id string) {
	*c = candidate{id: id}
	if p := cs.g.peer(id); p != nil && p.state == linkRefused {
		p.state = linkUnknown
	}
	cs.g.dirty = true
	cs.g.arm(timerLearn, now+cs.g.cfg.Learn)
	cs.g.arm(timerEnlist, now+cs.g.cfg.Enlist+cs.g.allowance)
	cs.g.send(id, Message{Kind: KindEnlist, List: cs.g.list, Learn: c == &cs.newS})
	cs.g.armOnce(timerNeed, now+cs.g.cfg.Need)
}

// learned says whether the next standby has a copy that is close enough.
func (cs *candidates) learned() bool {
	c := &cs.newS
	return c.id != "" && c.enlisted && c.holds && (c.index > 0 || cs.g.index == 0) && c.index+cs.g.cfg.Lag >= cs.g.index
}

func (cs *candidates) onEnlisted(now int64, from string) {
	for _, c := range []*candidate{&cs.newS, &cs.newW} {
		if c.id == from && !c.enlisted {
			c.enlisted = true
			cs.g.arm(timerLearn, now+cs.g.cfg.Learn)
		}
	}
}

// tendCandidates gives up those that are lost, and a standby that stalls.
func (cs *candidates) tendCandidates(now int64) {
	cs.g.tendStandby(now)
	for _, c := range []*candidate{&cs.newS, &cs.newW} {
		if c.id != "" && cs.g.lost(c.id) && !(cs.g.sealed && cs.g.moves(c.id)) {
			cs.giveUp(c)
		}
	}
	cs.g.trackCandidate()
	if cs.g.owning && cs.newS.id == "" {
		cs.g.stop(timerLearn)
	}
}

func (cs *candidates) giveUp(c *candidate) {
	if c.id == "" {
		return
	}
	cs.g.send(c.id, Message{Kind: KindDismiss})
	if !cs.g.list.Has(c.id) {
		cs.g.answered(c.id)
	}
	id := c.id
	*c, cs.g.dirty = candidate{}, true
	cs.g.unfeed(id)
	if cs.g.moves(id) {
		cs.g.failMove()
	}
}

func (tr *transfer) unfeed(id string) {
	for i, f := range tr.fed {
		if f == id && id != tr.g.list.Standby {
			tr.fed = append(tr.fed[:i], tr.fed[i+1:]...)
			tr.g.do(Action{Kind: ActUnfeed, Peer: id})
			return
		}
	}
}

// giveUpEnlisting: a candidate did not answer. It must not hold up the other one, whose progress says nothing about it.
func (cs *candidates) giveUpEnlisting() {
	for _, c := range []*candidate{&cs.newS, &cs.newW} {
		if !c.enlisted {
			cs.giveUp(c)
		}
	}
}

// giveUpLearning: no progress for too long. On the other side: neither fed nor named, so this candidate was forgotten.
func (cs *candidates) giveUpLearning(now int64) {
	if cs.learner {
		cs.g.leave(now, Released)
		return
	}
	if cs.newS.id != "" && !cs.learned() {
		cs.giveUp(&cs.newS)
	}
}

// seek asks for the candidates that the list lacks, once now and then again while it lacks them. Candidates that have not
// answered are asked once more, too.
func (cs *candidates) seek(now int64) {
	s, w := cs.lacks()
	waits := cs.newS.id != "" && !cs.newS.enlisted || cs.newW.id != "" && !cs.newW.enlisted
	news := s && !cs.askedS || w && !cs.askedW
	cs.askedS, cs.askedW = s, w
	if !s && !w && !waits {
		cs.g.stop(timerNeed)
		return
	}
	if cs.g.armed(timerNeed) && !news {
		return
	}
	cs.g.arm(timerNeed, now+cs.g.cfg.Need)
	if s || w {
		cs.g.do(Action{Kind: ActNeed, Standby: s, Witness: w})
	}
	for _, c := range []*candidate{&cs.newS, &cs.newW} {
		if c.id != "" && !c.enlisted {
			cs.g.send(c.id, Message{Kind: KindEnlist, List: cs.g.list, Learn: c == &cs.newS})
		}
	}
}

func (cs *candidates) lacks() (standby, witness bool) {
	if !cs.g.owning || cs.g.over || cs.g.move.stage > moveLearn {
		return false, false
	}
	l := &cs.g.list
	standby = (l.Standby == "" || cs.g.keepsUnable()) && cs.newS.id == ""
	witness = (l.Witness == "" || cs.g.lost(l.Witness)) && cs.newW.id == ""
	return standby, witness
}

// onEnlist: this node is wanted as a candidate. Only an owner enlists, and only nodes that its list does not name: a member that
// had forgotten its votes could not come back this way. The witness may be asked to take a copy, if it has the list and
// its votes already.
func (cs *candidates) onEnlist(now int64, from string, m *Message) {
	witness := m.Learn && m.List == cs.g.list && m.List.Witness == cs.g.cfg.Self && !cs.g.mute
	if !m.List.sound() || m.List.Epoch != m.Epoch || m.List.Owner != from || m.List.Has(cs.g.cfg.Self) && !witness {
		return
	}
	cs.g.hear(now, from, m.List)
	if cs.g.list != m.List {
		return
	}
	cs.learner, cs.copies, cs.g.dirty = true, m.Learn, true
	cs.g.stop(timerKeep)
	cs.g.arm(timerLearn, now+cs.g.cfg.LostAfter)
	cs.g.send(from, Message{Kind: KindEnlisted})
	if m.Learn {
		cs.g.arm(timerAt, now) // it asks even if it follows already: it may have been dismissed without hearing of it
		cs.g.follow(now)
	}
}

// onDismiss: this candidate is not needed any more.
func (cs *candidates) onDismiss(now int64, from string, m *Message) {
	if cs.learner && from == cs.g.list.Owner && m.Epoch >= cs.g.list.Epoch {
		cs.g.leave(now, Released)
	}
}
