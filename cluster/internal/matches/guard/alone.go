package guard

// Two nodes have no majority without the owner, and neither has the last one of three. What they do is a policy,
// unless the owner's disk comes back (pair.go).

// promotePair lets the standby of two continue. Neither silence nor EOF proves that the owner died: one that hears nothing for a moment ends
// the connection itself, and continues alone.
func (vs *votes) promotePair(now int64) {
	if vs.g.cfg.Pair == Available && vs.g.link(vs.g.list.Owner) == linkGone && vs.promotable() && !vs.abstains {
		vs.takeAlone(now)
	}
}

// takeAlone continues without a majority, at the risk of a second owner.
func (vs *votes) takeAlone(now int64) {
	vs.unsafe = true
	vs.frozen = true
	v := Value{Base: vs.g.floor(), Owner: vs.g.cfg.Self}
	if !vs.g.owning {
		v.Base = vs.g.index
	}
	vs.g.decide(now, v)
}
