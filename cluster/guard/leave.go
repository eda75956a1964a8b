package guard

// Shrink makes the owner continue without its standby and its witness, by a vote in which they still take part. It is
// for members that are about to leave: once two of three have gone, the list can never change again. The owner then
// asks for candidates as usual. Shrink is ignored during a move. Owner.
func (g *Guard) Shrink(now int64) {
	if g.owning && !g.over && g.list.voted() && g.move.stage == moveNone {
		g.shrinks = true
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
// over, or the owner has not confirmed the list that this node decided. A query.
func (g *Guard) Pending() bool {
	return !g.over && (g.frozen || g.unheard(g.list.Owner) >= 0)
}
