package guard

// request is a standby's prepare or propose that the witness answers after it has probed the owner.
type request struct {
	from string
	m    Message
}

// onRequest takes prepare and propose, from a proposer whose list this node may not know yet.
func (vs *votes) onRequest(now int64, from string, m *Message) {
	if m.List.sound() && m.List.Epoch == m.Epoch && m.Epoch > vs.g.list.Epoch {
		vs.g.learn(now, m.List)
	}
	if vs.g.stale(from, m) || m.List != vs.g.list || vs.g.over || !vs.g.list.voted() || !vs.mayAsk(from, m.Ballot) {
		return
	}
	switch me := vs.g.list.seat(vs.g.cfg.Self); {
	case me < 0:
		return
	case me == 0:
		vs.rival = true // from now on nothing is acknowledged in this epoch
		if m.Suspect && vs.g.owning {
			return // it is alive: the next list comes from here
		}
	case me == 2 && m.Suspect && !vs.g.gone(vs.g.list.Owner) && m.Ballot != vs.promised: // once for each ballot
		if m.Ballot >= vs.request.m.Ballot {
			vs.request = request{from, *m}
		}
		if !vs.g.armed(timerProbe) {
			vs.g.send(vs.g.list.Owner, Message{Kind: KindProbe})
			vs.g.arm(timerProbe, now+vs.g.cfg.Probe)
		}
		return
	}
	vs.accept(now, from, m)
}

// mayAsk: the owner has the even ballots, the standby the odd ones.
func (vs *votes) mayAsk(from string, ballot uint32) bool {
	return ballot >= 1 && ballot <= maxBallot && (ballot%2 == 0 && from == vs.g.list.Owner || ballot%2 == 1 && from == vs.g.list.Standby)
}

// maxBallot bounds what a peer can make this node count up to.
const maxBallot = 1 << 30

// onAlive: the owner is there, so the standby's request is dropped. It comes again as long as the standby is of its mind.
func (vs *votes) onAlive(from string, m *Message) {
	if m.Epoch == vs.g.list.Epoch && from == vs.g.list.Owner {
		vs.request = request{}
		vs.g.stop(timerProbe)
	}
}

// grant: the owner is silent to the witness as well.
func (vs *votes) grant(now int64) {
	r := vs.request
	vs.request = request{}
	vs.g.stop(timerProbe)
	if r.from != "" {
		vs.accept(now, r.from, &r.m)
	}
}

// accept is the acceptor of the Synod: promise only upwards, vote unless promised higher.
func (vs *votes) accept(now int64, from string, m *Message) {
	if vs.mute {
		return
	}
	if m.Ballot < vs.promised {
		vs.g.send(from, Message{Kind: KindNack, Ballot: m.Ballot, Voted: vs.promised})
		return
	}
	// An own ballot is overtaken, though its votes may still come in. An owner gives a standby that asked the time to decide.
	if m.Ballot > vs.promised && (vs.prop.phase != idle || vs.g.owning) {
		vs.g.arm(timerBallot, now+vs.g.backoff())
	}
	vs.promised = m.Ballot
	if m.Kind == KindPrepare {
		vs.g.send(from, Message{Kind: KindPromise, Ballot: m.Ballot, Voted: vs.voted, Value: vs.vote})
		return
	}
	if !m.Value.sound() {
		return
	}
	vs.voted, vs.vote = m.Ballot, m.Value
	if vs.g.violation&forgetsVote != 0 {
		vs.voted, vs.vote, vs.promised = 0, Value{}, 0
	}
	vs.g.send(from, Message{Kind: KindVote, Ballot: m.Ballot})
}
