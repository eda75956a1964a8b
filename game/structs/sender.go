//go:build !wasip1

package structs

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Grant.SendFrom and commands name the sender of a grant. This file is about the other grants, from journal.Format8 on.
// That a save has changed makes nobody their sender. When the handler has returned, the first of these rules applies:
//
//  1. A save has lost what the grant is worth, so that a refund would undo that loss. Its player is the sender.
//  2. The handler runs for a player, and has taken something from their save. They are the sender.
//  3. There is no sender, and so no refund. The grant depends on the saves that may have paid; see loop.Call.Payers.

// ledger has the grants that await those rules, and the losses around them. It is valid for one Step.
type ledger struct {
	unnamed []unnamedGrant
	debits  [][]*debit // those before each grant, and at last those after all

	// What earlier handlers of the Step have taken. A grant may depend on that.
	earlier []*debit
	spent   []saveChange // by commands and leaves; they become debits when a grant needs them

	worths map[string]worth
}

type unnamedGrant struct {
	game.Grant
	call    int // index into the host's calls, or with refused into deferred.Refused
	refused bool
	after   int // index into ledger.debits of the first that follow it
	payers  []string
}

func (g *unnamedGrant) open() bool { return g.From == "" && g.payers == nil }

// A debit is what a player's save has lost.
type debit struct {
	player uint32
	id     string
	loss   holdings // without what has paid for grants
	used   bool     // something has
}

// sendUnnamed sends a grant whose sender follows from the rest of the handler.
func (m *match) sendUnnamed(g game.Grant, refund bool) {
	s, pending := &m.saves, m.recorder().Calls
	x := unnamedGrant{Grant: g, call: pending.CallCount()}
	m.noteSent(g)
	m.sendGrant(g, refund)
	if pending.CallCount() == x.call {
		x.call, x.refused = len(m.deferred.Refused)-1, true
	}
	if m.mayCompareSaves() {
		m.collectDebits()
	}
	x.after = len(s.debits)
	s.unnamed = append(s.unnamed, x)
}

func (m *match) collectDebits() {
	var changes []saveChange
	for _, s := range m.seats {
		if c, ok := m.takeChange(s.Number); ok {
			changes = append(changes, c)
		}
	}
	m.saves.debits = append(m.saves.debits, m.debitsOf(changes))
}

func (m *match) debitsOf(changes []saveChange) (list []*debit) {
	for _, c := range changes {
		if loss := holdingsOf(m.balance(c.before)).beyond(holdingsOf(m.balance(c.after))); len(loss) > 0 {
			list = append(list, &debit{player: c.player, id: m.tick.presentOrLeaving(c.player).ID, loss: loss})
		}
	}
	return list
}

// nameSenders applies the rules to the unnamed grants.
func (m *match) nameSenders() {
	s := &m.saves
	if len(s.unnamed) == 0 {
		return
	}
	m.collectDebits()
	last := s.debits[len(s.debits)-1]
	paysLater := len(m.covering(&s.unnamed[len(s.unnamed)-1], last)) > 0 // the handler sends, and then takes
	for _, later := range [...]bool{paysLater, !paysLater} {
		for i := range s.unnamed {
			m.matchWorth(&s.unnamed[i], later)
		}
	}
	s.earlier, s.spent = append(s.earlier, m.debitsOf(s.spent)...), nil
	for i := range s.debits {
		s.debits[i] = unexplained(s.debits[i])
	}
	for i := range s.unnamed {
		g := &s.unnamed[i]
		if g.open() {
			m.matchNearest(g)
		}
		m.setSender(g)
	}
	s.earlier, s.unnamed, s.debits = append(s.earlier, slices.Concat(s.debits...)...), nil, nil
}

// covering returns those of some debits that a grant would undo.
func (m *match) covering(g *unnamedGrant, debits []*debit) (list []*debit) {
	for _, d := range debits {
		if len(m.worthOf(g.Grant).paidBy(d.loss)) > 0 {
			list = append(list, d)
		}
	}
	return list
}

// nearest returns the first result of pick that is not empty, going from a grant to the later or the earlier debits.
func (l *ledger) nearest(g *unnamedGrant, later bool, pick func([]*debit) []*debit) (list []*debit) {
	i, step := g.after-1, -1
	if later {
		i, step = g.after, 1
	}
	for ; i >= 0 && i < len(l.debits) && len(list) == 0; i += step {
		list = pick(l.debits[i])
	}
	return list
}

// matchWorth is rule 1. If it fits several players, the grant depends on them all.
func (m *match) matchWorth(g *unnamedGrant, later bool) {
	if !g.open() {
		return
	}
	list := m.saves.nearest(g, later, func(all []*debit) []*debit { return m.covering(g, all) })
	if i := slices.IndexFunc(list, m.isOfSubject); i >= 0 {
		list = list[i : i+1]
	}
	if len(list) != 1 {
		g.payers = playersOf(list)
		return
	}
	d := list[0]
	g.From, d.loss, d.used = d.id, d.loss.beyond(m.worthOf(g.Grant).paidBy(d.loss)), true
}

// matchNearest is rules 2 and 3.
func (m *match) matchNearest(g *unnamedGrant) {
	s, all := &m.saves, func(list []*debit) []*debit { return list }
	list := s.nearest(g, false, all)
	if len(list) == 0 || len(s.debits[len(s.debits)-1]) > 0 {
		list = slices.Concat(list, s.nearest(g, true, all))
	}
	if len(playersOf(list)) == 1 && m.isOfSubject(list[0]) {
		g.From = list[0].id
	} else {
		g.payers = playersOf(slices.Concat(list, m.covering(g, s.earlier)))
	}
}

func (m *match) isOfSubject(d *debit) bool { return d.player == m.subject }

// unexplained returns the debits that have paid for no grant, and have a loss of their own. A grant is paid from one
// save, so it does not depend on what several have lost alike, as to hunger: one stale seat would cost everybody
// theirs.
func unexplained(debits []*debit) []*debit {
	type loss struct {
		holding
		amount float64
	}
	saves := map[loss]int{}
	for _, d := range debits {
		for k, amount := range d.loss {
			saves[loss{k, amount}]++
		}
	}
	return slices.DeleteFunc(debits, func(d *debit) bool {
		for k, amount := range d.loss {
			if saves[loss{k, amount}] == 1 {
				return d.used
			}
		}
		return true
	})
}

func playersOf(debits []*debit) (ids []string) {
	for _, d := range debits {
		ids = append(ids, d.id)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// setSender completes the call of a grant.
func (m *match) setSender(g *unnamedGrant) {
	if !g.refused {
		m.recorder().Calls.SetSender(g.call, g.Call().Request, g.payers)
		return
	}
	r := &m.deferred.Refused[g.call]
	c := r.call()
	c.Request = g.Call().Request
	*r = m.newRefusal(r.kind(), c, r.Reason)
}
