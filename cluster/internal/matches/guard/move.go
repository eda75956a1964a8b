package guard

type moveStage uint8

const (
	moveNone  moveStage = iota
	moveLearn           // the target gets a copy
	moveReady           // the driver was told
	moveAt              // last tick fixed; the ballot is prepared ahead
	moveStill           // the match stands still after it
)

// move is a planned change of the owner: hand-over if the target is the standby, else migration.
type move struct {
	target string
	stage  moveStage
	k      uint32
}

// Move starts moving the match to a node: it learns, then ActMoveReady or ActMoveFailed follows. The standby takes over in
// place; any other node becomes the owner directly, or, when the match has no standby or no witness, the standby
// first. False: not now (not the owner, a move is under way, the standby is lost or still catching up), or target is this
// node.
func (g *Guard) Move(now int64, target string) bool {
	l := &g.list
	switch {
	case !g.owning || g.over || g.move.stage != moveNone || g.shrinks || !validID(target) || target == g.cfg.Self:
		return false
	case g.pairs, target == l.Witness && g.lost(target):
		return false
	case l.Standby != "" && (!g.counts && !g.inherits || g.lost(l.Standby) || g.sealed):
		return false
	}
	if target != l.Standby && target != g.newS.id {
		if target == g.newW.id {
			g.giveUp(&g.newW)
		}
		g.giveUp(&g.newS)
		g.enlist(now, &g.newS, target)
	}
	g.move = move{target: target, stage: moveLearn}
	g.settle(now)
	return true
}

// MoveAt fixes the last tick here, after ActMoveReady: ActFreeze follows. k lies ahead of the last index logged; if
// it does not, it is taken as the next one.
func (g *Guard) MoveAt(now int64, k uint32) {
	if g.move.stage == moveReady && g.owning {
		g.move.stage, g.move.k = moveAt, max(k, g.index+1)
		g.do(Action{Kind: ActFreeze, Index: g.move.k})
	}
	g.settle(now)
}

// Frozen says that the match stands still after entry k, which was Logged.
func (g *Guard) Frozen(now int64, k uint32) {
	if g.move.stage == moveAt && g.index >= g.move.k {
		g.move.stage, g.move.k = moveStill, g.index
		g.arm(timerMove, now+g.cfg.Move)
	}
	g.settle(now)
}

// CancelMove gives a move up, unless it was proposed already.
func (g *Guard) CancelMove(now int64) {
	if g.owning && !g.sealed {
		g.failMove()
	}
	g.settle(now)
}

// failMove: the match continues here.
func (tr *transfer) failMove() {
	if tr.move.stage == moveNone {
		return
	}
	m := tr.move
	tr.move = move{}
	tr.g.stop(timerMove)
	if m.stage >= moveAt {
		tr.g.do(Action{Kind: ActThaw})
	}
	tr.g.do(Action{Kind: ActMoveFailed, Peer: m.target})
	if m.target == tr.g.newS.id {
		tr.g.giveUp(&tr.g.newS)
	}
}

// moves says whether id is the target of a move.
func (tr *transfer) moves(id string) bool { return tr.move.stage != moveNone && tr.move.target == id }

// direct says whether the target becomes the owner as a learner.
func (tr *transfer) direct() bool { return tr.g.list.voted() && tr.move.target == tr.g.newS.id }

// tendMove reports a target that has caught up, and gives up when the standby is lost or asks: that comes first.
func (tr *transfer) tendMove(now int64) {
	m := &tr.move
	if m.stage == moveNone || !tr.g.owning {
		return
	}
	if l := tr.g.list.Standby; l != "" && (tr.g.lost(l) || tr.stalled || tr.g.rival) && !tr.g.sealed {
		tr.failMove()
		return
	}
	if m.stage != moveLearn || !tr.counts || tr.ack+tr.g.cfg.Lag < tr.index {
		return
	}
	if m.target == tr.g.list.Standby || tr.direct() && tr.g.learned() {
		m.stage = moveReady
		tr.g.do(Action{Kind: ActMoveReady, Peer: m.target})
	}
}

// moveDue: nothing is stepped after K, and standby and target hold K.
func (tr *transfer) moveDue() bool {
	m := &tr.move
	still := m.stage == moveStill && !tr.g.lost(m.target) && (tr.ack >= m.k || tr.g.violation&startsEarly != 0)
	return still && (m.target == tr.g.list.Standby || tr.g.newS.index >= m.k || tr.g.violation&startsEarly != 0)
}

// moveValue is [T S W], or [S O W] and [W S O] if the target is a member.
func (tr *transfer) moveValue(v Value) Value {
	v.Owner = tr.move.target
	switch tr.move.target {
	case v.Standby:
		v.Standby = tr.g.cfg.Self
	case v.Witness:
		v.Witness = tr.g.cfg.Self
	}
	if tr.g.violation&startsEarly == 0 {
		v.Base = max(v.Base, tr.move.k)
	}
	return v
}
