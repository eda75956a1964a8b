package guard

// Shrink makes the owner continue without its standby and its witness, by a vote in which they still take part. It is
// for members that are about to leave: once two of three have gone, the list can never change again. The owner then
// asks for candidates as usual. Shrink is ignored during a move. Owner.
func (g *Guard) Shrink(now int64) {
	if g.owning && !g.over && g.list.Standby != "" && g.move.stage == moveNone {
		g.shrinks = true
	}
	g.settle(now)
}

// DropWitness makes the owner continue with its standby and without a witness, for one that is lost or about to leave
// and has no successor. The owner of two survives the loss of its standby. It is ignored during a move. Owner.
func (g *Guard) DropWitness(now int64) {
	if g.owning && !g.over && g.list.voted() && g.move.stage == moveNone {
		g.pairs = true
	}
	g.settle(now)
}

// Abstain says whether a member refrains from becoming the only one with the match, because its node is about to exit.
// A standby does not take the match over, and the owner of a list of three drops its standby only by Shrink. Both still
// vote, and finish a proposal that they have made.
func (g *Guard) Abstain(now int64, yes bool) {
	g.abstains = yes
	g.settle(now)
}

// Pending reports whether the match may depend on something that only this node knows: it has asked to take the match
// over, or the owner has not confirmed the list that this node decided. After it has left the list, that is whether
// a reachable owner or standby has yet to confirm it. A query.
func (g *Guard) Pending() bool {
	if !g.list.Has(g.cfg.Self) {
		owes := func(id string) bool { return g.unheard(id) >= 0 && !g.lost(id) }
		return !g.over && (owes(g.list.Owner) || owes(g.list.Standby))
	}
	return !g.over && (g.frozen || g.unheard(g.list.Owner) >= 0)
}
