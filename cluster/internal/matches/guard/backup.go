package guard

// Whole returns the list as of which this node's copy has all that was shown; the zero List if it may lack something. Only with Config.Proven. A
// candidate's copy of an owner alone counts too: nobody else may have one. It lacks what that owner has shown since, if it has.
func (g *Guard) Whole() List {
	l := &g.list
	switch {
	case !g.cfg.Proven || g.over:
	case g.waits:
		return g.from
	case g.owning, l.Standby == g.cfg.Self && g.promotable():
		return *l
	case g.learner && l.Standby == "" && g.term == l.Since && g.index >= l.Base:
		return *l
	}
	return List{}
}

// backup has a copy kept that is about to lose its part in the match, unless this node goes on with it.
func (g *Guard) backup(next *List) {
	stays := next.Owner == g.cfg.Self || next.Owner == g.list.Owner && next.Standby == g.cfg.Self
	if l := g.Whole(); l != (List{}) && !stays {
		g.do(Action{Kind: ActBackup, Message: Message{List: l}})
	}
}
