package guard

import "math/bits"

// votes are what a member promised and voted for, and its own proposal. Forgetting the first four fields would break safety.
type votes struct {
	g *Guard // static

	promised, voted uint32 // highest ballot promised, highest voted in, of this epoch
	vote            Value  // what it voted for
	mute            bool   // votes of this epoch were forgotten with a tombstone: cast none

	sealed  bool     // owner: proposed or marks a value of its own in this epoch, and releases nothing more in it
	rival   bool     // owner: the standby asks in this epoch, and acknowledges nothing more in it
	frozen  bool     // standby: asked in this epoch, and acknowledges and takes nothing more in it
	shrinks bool     // owner: wants to be alone in the next epoch, see Shrink
	pairs   bool     // owner: wants no witness in the next epoch, see DropWitness
	prop    proposal // its own
	request request  // witness: to answer later

	abstains bool // proposes no list of itself alone, see Abstain
	renews   bool // owner: wants a next epoch, see Renew

	// Without a majority, see alone.go.
	unsafe  bool  // continued by policy, without a vote
	awaited int64 // ms of Config.Await, or of the patience, that are used up
}

type phase uint8

const (
	idle      phase = iota
	preparing       // waits for promises
	prepared        // has two promises; proposes when it has a reason
	proposing       // waits for votes
)

// proposal is this node's ballot in the vote on the next epoch.
type proposal struct {
	phase    phase
	waited   bool // the third promise was waited for
	ballot   uint32
	promises uint8 // mask of seats
	votes    uint8
	voted    [3]uint32 // of the promises: highest ballot voted in, and for what
	vote     [3]Value
	value    Value
}

// pursue starts, continues or ends a ballot, or decides alone, if there is a reason.
func (g *Guard) pursue(now int64) {
	switch {
	case g.over || g.mute:
	case g.owning:
		v, ok := g.want()
		if !g.list.voted() {
			if ok && !g.marking() {
				g.decideAlone(now, v)
			}
		} else if ok || g.move.stage == moveAt || g.prop.phase != idle {
			g.ballot(now, v, ok)
		}
	case g.Role() == RoleStandby:
		if !g.list.voted() {
			g.promotePair(now)
		} else if g.asks() || g.prop.phase != idle {
			g.ballot(now, Value{Base: g.index, Owner: g.cfg.Self}, g.asks())
		}
	}
}

// asks says whether the standby stands for election: it asked already, or the owner is gone and its own log counts.
func (vs *votes) asks() bool {
	if !vs.promotable() || vs.abstains {
		return false
	}
	return vs.frozen || vs.g.gone(vs.g.list.Owner) || vs.g.suspect && vs.g.lost(vs.g.list.Owner)
}

// promotable: the log reaches the base, and whatever was acknowledged, in the owner's term or in the one before it if the
// owner is new.
func (vs *votes) promotable() bool {
	l := &vs.g.list
	if vs.g.violation&noBase != 0 {
		return true
	}
	mine := vs.g.term == l.Since || vs.g.term == l.Prev && l.Since == l.Epoch
	return mine && vs.g.term != 0 && vs.g.index >= l.Base && vs.g.index >= vs.g.acked
}

// ballot moves the proposal on. v is what this node wants; ok is false if it only prepares ahead.
func (vs *votes) ballot(now int64, v Value, ok bool) {
	if vs.prop.phase == idle && !vs.g.armed(timerBallot) {
		vs.begin(now, v)
	}
	switch p := &vs.prop; p.phase {
	case preparing:
		if vs.enough() {
			p.phase = prepared
			vs.ballot(now, v, ok)
		}
	case prepared:
		if vs.promised == p.ballot {
			vs.choose(now, v, ok)
		} else {
			vs.g.armOnce(timerBallot, now+vs.g.backoff())
		}
	}
}

// begin takes the next ballot of this node's side.
func (vs *votes) begin(now int64, v Value) {
	owner := vs.g.list.Owner == vs.g.cfg.Self
	if !owner {
		vs.frozen = true
		// Nothing lower can exist, so ballot 1 needs no promises. But a proposal cannot be taken back. One that waits
		// for a frozen witness could make this node the owner after it has exited, in place of an owner that lives.
		if vs.promised == 0 && vs.g.gone(vs.g.list.Owner) && !vs.g.lost(vs.g.list.Witness) {
			vs.promised, vs.prop.ballot = 1, 1
			vs.propose(now, v)
			return
		}
	}
	b := vs.promised + 1
	if owner != (b%2 == 0) {
		b++
	}
	me := vs.g.list.seat(vs.g.cfg.Self)
	vs.prop = proposal{phase: preparing, ballot: b, promises: 1 << me}
	vs.prop.voted[me], vs.prop.vote[me] = vs.voted, vs.vote
	vs.promised = b
	vs.retry(now)
}

func (vs *votes) enough() bool {
	return bits.OnesCount8(vs.prop.promises) >= vs.quorum()
}

func (vs *votes) quorum() int {
	if vs.g.violation&noVote != 0 {
		return 1
	}
	return 2
}

// choose picks what to propose. Any two promises are a quorum; if two come from members that have not voted, the choice is
// free, else the vote of the highest ballot is carried on. With one that has voted, the third is waited for if it may come.
func (vs *votes) choose(now int64, v Value, ok bool) {
	p := &vs.prop
	free, best, all := 0, -1, true
	for i, id := range vs.g.list.members() {
		switch {
		case p.promises>>i&1 == 0:
			all = all && vs.g.lost(id)
		case p.voted[i] == 0 || vs.g.violation&ignoresVotes != 0:
			free++
		case best < 0 || p.voted[i] > p.voted[best]:
			best = i
		}
	}
	switch {
	case free >= vs.quorum():
		if !ok {
			return // prepared ahead
		}
		if vs.g.owning && vs.g.violation&noSeal == 0 {
			vs.sealed = true
			vs.g.do(Action{Kind: ActHold})
			v.Base = max(v.Base, vs.g.floor())
		}
		vs.propose(now, v)
	case all || p.waited:
		vs.propose(now, p.vote[best])
	}
}

// propose votes for v itself before anybody hears of it.
func (vs *votes) propose(now int64, v Value) {
	p := &vs.prop
	p.phase, p.value, p.votes = proposing, v, 1<<vs.g.list.seat(vs.g.cfg.Self)
	vs.voted, vs.vote = p.ballot, v
	if vs.g.violation&actsEarly != 0 && vs.g.owning && v.Owner == vs.g.cfg.Self && v.Standby == "" {
		vs.sealed = false
		vs.g.release(vs.g.index)
	}
	if vs.g.violation&noVote != 0 {
		vs.g.decide(now, v)
		return
	}
	vs.retry(now)
}

// retry sends the current request to those that have not answered.
func (vs *votes) retry(now int64) {
	p := &vs.prop
	m := Message{Kind: KindPrepare, Ballot: p.ballot, List: vs.g.list}
	m.Suspect = vs.g.list.Owner != vs.g.cfg.Self && !vs.g.gone(vs.g.list.Owner)
	switch p.phase {
	case preparing, prepared:
		p.waited = p.waited || p.phase == prepared
		vs.g.sendMembers(m, p.promises)
	case proposing:
		m.Kind, m.Value = KindPropose, p.value
		vs.g.sendMembers(m, p.votes)
	default:
		return
	}
	vs.g.arm(timerRetry, now+vs.g.cfg.Retry)
}

func (vs *votes) onPromise(now int64, from string, m *Message) {
	p, i := &vs.prop, vs.g.list.seat(from)
	if m.Epoch != vs.g.list.Epoch || i < 0 || m.Ballot != p.ballot || m.Voted >= m.Ballot ||
		p.phase != preparing && p.phase != prepared || m.Voted > 0 && !m.Value.sound() {
		return
	}
	p.promises |= 1 << i
	p.voted[i], p.vote[i] = m.Voted, m.Value
}

func (vs *votes) onVote(now int64, from string, m *Message) {
	p, i := &vs.prop, vs.g.list.seat(from)
	if m.Epoch != vs.g.list.Epoch || i < 0 || p.phase != proposing || m.Ballot != p.ballot {
		return
	}
	p.votes |= 1 << i
	if bits.OnesCount8(p.votes) >= vs.quorum() {
		vs.g.decide(now, p.value)
	}
}

// onNack: the ballot is lost. The next one waits, and is above all that were heard of.
func (vs *votes) onNack(now int64, from string, m *Message) {
	if m.Epoch != vs.g.list.Epoch || vs.g.list.seat(from) < 0 || vs.prop.phase == idle || m.Ballot != vs.prop.ballot ||
		m.Voted <= m.Ballot || m.Voted > maxBallot {
		return
	}
	vs.promised = max(vs.promised, m.Voted)
	vs.g.armOnce(timerBallot, now+vs.g.backoff())
}
