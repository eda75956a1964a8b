package guard

// The owner of two members decides alone, and its standby may not hear of that. With Config.Marks the owner stores each
// such decision before it acts. So after its process has ended, whoever has its disk can tell the standby how the list
// went on, or that it did not.

// decideAlone changes a list of one or two. A handover needs no mark: the owner releases nothing after it, and a
// standby that has missed it becomes the owner by Inherit all the same.
func (g *Guard) decideAlone(now int64, v Value) {
	unmarked := !g.cfg.Marks || g.list.Standby == "" || v.Owner == g.list.Standby
	if unmarked || g.violation&marksOnlyAlone != 0 && v.Standby != "" {
		g.decide(now, v)
		return
	}
	g.sealed, g.vote = true, v
	g.do(Action{Kind: ActHold})
	g.do(Action{Kind: ActMark, Peer: g.list.Standby, Message: Message{Epoch: g.list.Epoch, Value: v}})
}

// marking reports whether this owner waits for Marked. It cannot take its decision back.
func (g *Guard) marking() bool { return g.owning && g.sealed && !g.list.voted() }

// Marked says that the mark which ActMark asked for in an epoch has been synced. Owner.
func (g *Guard) Marked(now int64, epoch uint32) {
	if g.marking() && epoch == g.list.Epoch {
		g.decide(now, g.vote)
	}
	g.settle(now)
}

// Orphaned reports whether this node is the standby of two, has lost its owner, and could continue the match. A query.
func (g *Guard) Orphaned() bool {
	link := g.link(g.list.Owner)
	return g.Role() == RoleStandby && !g.list.voted() && link >= linkEOF && link != linkRefused && g.promotable()
}

// SetPatience says for how many ms beyond LostAfter an Orphaned standby waits for Inherit. It causes no actions.
func (g *Guard) SetPatience(ms int64) { g.patience = ms }

// Inherit says that the process of an epoch's owner has ended, and what it had marked in that epoch: the zero Value for
// nothing. Only a process that holds the lock on the owner's marks can know both. It is ignored unless this node is
// Orphaned.
func (g *Guard) Inherit(now int64, epoch uint32, marked Value) {
	switch {
	case epoch != g.list.Epoch || !g.Orphaned():
	case marked.sound():
		g.decide(now, marked)
	case marked == Value{} && !g.abstains:
		g.arm(timerAwait, now+g.cfg.Learn) // the process that has told can stand by
		g.decide(now, Value{Base: g.index, Owner: g.cfg.Self})
	}
	g.settle(now)
}
