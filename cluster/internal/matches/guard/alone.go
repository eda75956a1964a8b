package guard

// Two nodes have no majority without the owner, and neither has the last one of three. What they do is a policy.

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
	vs.goAlone(now)
}

func (vs *votes) goAlone(now int64) {
	vs.frozen = true
	v := Value{Base: vs.g.floor(), Owner: vs.g.cfg.Self}
	if !vs.g.owning {
		v.Base = vs.g.index
	}
	vs.g.decide(now, v)
}

// askAlone asks whether this member, which has lost all others, may continue alone (Config.Proven). That they have ended is not enough: they may have
// agreed on another list just before, with a member who lives and has more. From now on this member acknowledges nothing in this
// epoch, and shows nothing: another may be allowed to continue.
func (vs *votes) askAlone(now int64) {
	if vs.asked || !vs.mayGoAlone() {
		return
	}
	vs.asked = true
	if vs.g.owning {
		vs.sealed = true
		vs.g.do(Action{Kind: ActHold})
	} else {
		vs.frozen = true
	}
	if vs.g.violation&unrecorded != 0 {
		vs.claimed = vs.g.list.Epoch + 1
		vs.goAlone(now)
		return
	}
	vs.claim(now, vs.g.list.Next(Value{Owner: vs.g.cfg.Self}), vs.g.list)
}

// mayGoAlone says whether this member's log is good enough to continue with.
func (vs *votes) mayGoAlone() bool {
	return vs.g.owning && vs.g.list.Standby != "" || vs.g.Role() == RoleStandby && vs.promotable()
}

// othersEnded says whether the processes of all other members are known to have ended.
func (vs *votes) othersEnded() bool {
	for _, id := range vs.g.list.members() {
		if id != "" && id != vs.g.cfg.Self && vs.g.link(id) != linkGone {
			return false
		}
	}
	return true
}

// claim asks for a list to be put on record.
func (vs *votes) claim(now int64, next, from List) {
	vs.next, vs.from, vs.claims = next, from, 0
	vs.g.stop(timerLost) // from now on it has more time
	vs.reclaim(now)
}

// reclaim asks for it again: who had a newer list may have gone.
func (vs *votes) reclaim(now int64) {
	if vs.g.over || !vs.asked && !vs.waits {
		return
	}
	r := Record{Epoch: vs.next.Epoch, Since: vs.next.Since, Owner: vs.next.Owner, Standby: vs.next.Standby, Witness: vs.next.Witness}
	vs.g.do(Action{Kind: ActClaim, Record: r, Message: Message{List: vs.from}})
	vs.g.arm(timerClaim, now+vs.g.cfg.Claim<<min(vs.claims, 2))
	vs.claims++
}

// Claimed answers ActClaim: whether the list of epoch is on record now. If not, another node owns the match, or none can any more.
func (g *Guard) Claimed(now int64, epoch uint32, yes bool) {
	switch {
	case !yes || g.over:
	case g.asked && epoch == g.list.Epoch+1:
		g.claimed = epoch
		g.goAlone(now)
	case g.waits && epoch == g.list.Epoch:
		g.claimed = epoch
		g.start(now)
	}
	g.settle(now)
}
