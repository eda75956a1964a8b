package guard

import (
	"fmt"
	"slices"
	"strings"
)

// histRef is a history that is copied when it is written to.
type histRef struct {
	*hist
	own bool
}

func (r *histRef) edit() *hist {
	if !r.own {
		c := *r.hist
		r.hist, r.own = &c, true
	}
	return r.hist
}

// check is I1, and keeps the logs of the terms.
func (m *model) check(h *histRef, dead uint8, n *modelNode, was uint32) {
	l := n.g.list
	if l.Epoch > 0 && l.Epoch != was {
		if old := h.lists[l.Epoch]; old.Epoch > 0 && old != l && !missedHandover(&h.lists[l.Epoch-1], &old, &l, dead) {
			m.failure = fmt.Sprintf("I1: two lists of epoch %d: %+v, %+v", l.Epoch, old, l)
		}
		if h.lists[l.Epoch] != l {
			h.edit().lists[l.Epoch] = l
		}
	}
	if n.g.owning && len(n.log) > len(h.term[n.g.term]) {
		h.edit().term[n.g.term] = n.log
	}
}

// missedHandover is the one exception to I1: the owner of two has ended after a handover, and its standby has inherited
// the match before it heard of that. Both lists have the same owner, and no other living member.
func missedHandover(before, handed, inherited *List, dead uint8) bool {
	ended := before.Owner != "" && dead>>(before.Owner[1]-'0')&1 == 1
	return ended && !before.voted() && handed.Owner == before.Standby && handed.Standby == before.Owner &&
		inherited.Owner == handed.Owner && inherited.Standby == ""
}

// started is I2 for a new term.
func (m *model) started(h *histRef, n *modelNode) {
	e := n.g.list.Epoch
	c := h.edit()
	c.start[e], c.term[e] = n.log, n.log
	for i := range e {
		if !strings.HasPrefix(n.log, h.acked[i]) {
			m.failure = fmt.Sprintf("I2: %s owns epoch %d with log %q, but players saw %q in epoch %d", n.g.cfg.Self, e, n.log, h.acked[i], i)
		}
	}
}

// only checks that nobody else who lives owns the match, where none can have been given up while it lives.
func (m *model) only(w *world, i uint8) {
	for j := range m.opt.nodes {
		if other := m.nodes[w.n[j]]; m.opt.steady && j != int(i) && w.dead>>j&1 == 0 && other.g.owning {
			m.failure = fmt.Sprintf("%s and %s own the match", m.ids[i], other.g.cfg.Self)
		}
	}
}

// foreseen checks that a new owner is among the heirs of the last one, if that has ended or heard nothing. The file of
// a match without a witness relies on it.
func (m *model) foreseen(w *world, i uint8, h *hist) {
	before := h.lists[m.nodes[w.n[i]].g.list.Epoch-1]
	for j := range m.opt.nodes {
		g := m.nodes[w.n[j]].g
		if j != int(i) && g.owning && g.term == before.Since && !slices.Contains(g.Heirs(), m.ids[i]) {
			m.failure = fmt.Sprintf("%s succeeds %s, whose heirs are %q", m.ids[i], g.cfg.Self, g.Heirs())
		}
	}
}

// released is I2 for an answer, also one that comes late.
func (m *model) released(h *histRef, n *modelNode, i uint32) {
	e := n.g.list.Epoch
	if int(i) > len(n.log) {
		m.failure = fmt.Sprintf("%s releases %d of %q", n.g.cfg.Self, i, n.log)
		return
	}
	log := n.log[:i]
	if !strings.HasPrefix(log, h.acked[e]) {
		m.failure = fmt.Sprintf("I2: %s shows %q in epoch %d after %q", n.g.cfg.Self, log, e, h.acked[e])
	}
	if h.acked[e] != log {
		h.edit().acked[e] = log
	}
	for k := e + 1; k < maxEpochs; k++ {
		if h.start[k] != "-" && !strings.HasPrefix(h.start[k], log) {
			m.failure = fmt.Sprintf("I2: %s shows %q in epoch %d, but the owner of epoch %d started with %q", n.g.cfg.Self, log, e, k, h.start[k])
		}
	}
}

// prune drops messages that cannot matter any more: the receiver would only answer with what is in the set already, or with
// an answer that is added here.
func (m *model) prune(w world, set []uint32) []uint32 {
	for i := 0; i < len(set); {
		x := &m.msgs.All[set[i]]
		to, from := m.nodes[w.n[x.to]].g, m.nodes[w.n[x.from]].g
		dead, answer := m.spent(x, to)
		if w.dead>>x.to&1 == 1 {
			dead, answer = true, Message{}
		}
		if !dead {
			i++
			continue
		}
		set[i] = set[len(set)-1]
		set = set[:len(set)-1]
		if answer.Kind != 0 && from.list.Epoch <= answer.Epoch {
			a := modelMsg{x.to, x.from, answer}
			if gone, _ := m.spent(&a, from); !gone {
				set = append(set, m.msgs.Of(a))
			}
		}
	}
	return set
}

func (m *model) spent(x *modelMsg, to *Guard) (dead bool, answer Message) {
	c := &x.m
	if c.Kind == KindDecided {
		return c.Epoch <= to.list.Epoch, answer
	}
	if c.Kind == KindJack && to.violation&staleAcks != 0 {
		return !to.owning || to.term != c.Tenure || to.counts && c.Index <= to.ack, answer
	}
	if c.Epoch < to.list.Epoch {
		switch c.Kind {
		case KindPrepare, KindPropose, KindProbe:
			answer = Message{Kind: KindDecided, Epoch: to.list.Epoch, List: to.list}
		}
		return true, answer
	}
	if c.Epoch > to.list.Epoch {
		return false, answer
	}
	nack := Message{Kind: KindNack, Epoch: c.Epoch, Ballot: c.Ballot, Voted: to.promised}
	p := &to.prop
	switch c.Kind {
	case KindPrepare:
		if to.violation&forgetsVote != 0 {
			return false, answer
		}
		if c.Ballot < to.promised {
			return true, nack
		}
		return c.Ballot == to.promised, answer
	case KindPropose:
		if to.violation&forgetsVote != 0 {
			return false, answer
		}
		if c.Ballot < to.promised {
			return true, nack
		}
		return c.Ballot == to.voted, answer
	case KindPromise:
		seat := to.list.seat(m.ids[x.from])
		return p.ballot > c.Ballot || p.ballot == c.Ballot && (p.phase == proposing || p.phase != idle && p.promises>>seat&1 == 1), answer
	case KindVote, KindNack:
		return p.ballot > c.Ballot || c.Kind == KindNack && to.promised >= c.Voted && to.armed(timerBallot), answer
	case KindJack:
		return !to.owning || to.counts && c.Index <= to.ack || to.list.Standby != m.ids[x.from], answer
	}
	return false, answer
}
