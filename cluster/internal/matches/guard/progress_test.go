package guard

import (
	"fmt"
	"math/bits"
)

// progress is I4: from here on everything arrives and timers fire in their order; then the owner logs one
// more entry, and players must be answered.
func (m *model) progress(w world) string {
	opt := m.opt
	defer func() { m.opt = opt }()
	m.opt.ballots, m.opt.epochs, m.opt.inputs = 40, maxEpochs-3, 100
	asked, length := uint32(0), uint32(0)
	for round := range 40 {
		w = m.fair(w, round)
		var top *modelNode
		at := 0
		for i := range m.opt.nodes {
			if n := m.nodes[w.n[i]]; n.g.owning && (top == nil || n.g.list.Epoch > top.g.list.Epoch) {
				top, at = n, i
			}
		}
		if top == nil || top.g.move.stage == moveStill {
			continue
		}
		if asked == top.g.term && top.g.released >= length {
			return ""
		}
		if asked != top.g.term {
			w, _ = m.move(w, label{uint8(at), mkInput(inAppend, 0)})
			asked, length = top.g.term, uint32(len(m.nodes[w.n[at]].log))
		}
	}
	s := "no progress:"
	for i := range m.opt.nodes {
		g := m.nodes[w.n[i]].g
		s += fmt.Sprintf("\n%s: e%d %v owning %v frozen %v sealed %v rival %v term %d index %d phase %d", g.cfg.Self, g.list.Epoch,
			g.list.members(), g.owning, g.frozen, g.sealed, g.rival, g.term, g.index, g.prop.phase)
	}
	return s
}

// fair is one round: every message arrives, every copy is brought up to date, every timer fires; of two losers of a ballot
// one starts anew before the other.
func (m *model) fair(w world, round int) world {
	step := func(i int, in input) {
		if n, ok := m.move(w, label{uint8(i), in}); ok {
			w = n
		}
	}
	dead := m.name(uint32(bits.TrailingZeros8(w.dead)))
	for range 3 {
		for _, id := range m.sets.All[w.msgs] {
			step(int(m.msgs.All[id].to), mkInput(inDeliver, id))
		}
		for i := range m.opt.nodes {
			if dead != "" && m.ids[i] != dead {
				step(i, mkInput(inGone, uint32(dead[1]-'0')))
			}
			if in, ok := m.nextOfMarks(w, m.nodes[w.n[i]].g); ok {
				step(i, in)
			}
			n := m.nodes[w.n[i]]
			if log, ok := m.nextTake(n, &m.hists.All[w.hist]); ok && n.g.list.Owner != dead {
				step(i, mkInput(inTake, m.logs.Of(log)))
			}
		}
	}
	for _, t := range []timer{timerRetry, timerProbe, timerMove, timerBallot, timerStall, timerAwait} {
		for i := range m.opt.nodes {
			if m.nodes[w.n[i]].g.armed(t) && (t != timerBallot || i%2 == round*5/3%2) {
				step(i, mkInput(inFire, uint32(t)))
			}
		}
	}
	return w
}
