//go:build !wasip1

package structs

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// Grant.SendFrom and commands name the sender of a grant. This file is about the other grants, from journal.Format8 on.
// That a save has changed makes nobody their sender. When the handler has returned, the first of these rules applies:
//
//  1. A save has lost what the grant is worth, so that a refund would undo that loss. Its player is the sender.
//  2. The handler runs for a player, and has taken something from their save. They are the sender.
//  3. There is no sender, and so no refund. The grant depends on the saves that may have paid; see payers.go.
//
// With behavior.PartialPayments, rule 1 also fits the only save that has lost some of that worth, since an income may
// hide the rest. That is weaker evidence: it counts only for a grant that would otherwise reach rule 3, and the grant
// still depends on the other saves that may have paid.
//
// With behavior.SubstantialPayments, a loss of less than the whole worth fits rule 1 only if it is at least a third of
// the grant's largest amount; see grantSize. Otherwise 1 gold of rent would earn the refund of 500.

// ledger has the grants that await those rules, and the losses around them. It is valid for one Step.
type ledger struct {
	unnamed []unnamedGrant
	debits  [][]*debit // those before each grant, and at last those after all
	worths  map[string]worth

	// For closeLedger.
	commanded []unnamedGrant // sent by commands, whose player is the sender
	unproven  []unnamedGrant // without a sender, or with one who has lost only a part of their worth
	losers    []*debit       // of handlers that have returned
	spent     []saveChange   // by commands, leaves and named senders
}

type unnamedGrant struct {
	game.Grant
	call    int // index into the host's calls, or with refused into deferred.Refused
	refused bool
	after   int  // index into ledger.debits of the first that follow it
	matched bool // a rule fits at least one player
	refunds bool // it has Refund, or a GrantOutcome handler that may make one

	paid holdings // what its sender has lost for it, by rule 1
}

// A debit is what a player's save has lost.
type debit struct {
	player uint32
	id     string
	whole  holdings
	loss   holdings // without what has paid for grants
}

// sendUnnamed sends a grant whose sender follows from the rest of the handler.
func (m *match) sendUnnamed(g game.Grant, refund bool) {
	s, pending := &m.saves, m.recorder().Calls
	x := unnamedGrant{Grant: g, call: pending.CallCount()}
	x.refunds = refund || m.handler(onGrantOutcome, g.Kind) != nil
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

// sendCommanded sends a grant of a command, which may take its value from another player's save.
func (m *match) sendCommanded(g game.Grant, refund bool) {
	pending := m.recorder().Calls
	call := pending.CallCount()
	m.noteSent(g)
	m.sendGrant(g, refund)
	if pending.CallCount() > call && len(m.seats) > 1 && pending.SharesSaves() {
		m.saves.commanded = append(m.saves.commanded, unnamedGrant{Grant: g, call: call})
	}
}

func (m *match) collectDebits() {
	for _, player := range m.saves.named {
		m.noteSpent(player)
	}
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
			list = append(list, &debit{player: c.player, id: m.tick.presentOrLeaving(c.player).ID,
				whole: loss, loss: loss})
		}
	}
	return list
}

// nameSenders applies rules 1 and 2 to the unnamed grants.
func (m *match) nameSenders() {
	s := &m.saves
	if len(s.unnamed) == 0 {
		return
	}
	m.collectDebits()
	fields, part := worth.paidBy, worth.partlyPaidBy
	if m.has(behavior.SubstantialPayments) {
		fields, part = worth.substantiallyPaidBy, worth.substantiallyPartlyPaidBy
	}
	m.matchWorths(fields)
	all := slices.Concat(s.debits...)
	own := slices.IndexFunc(all, m.isOfSubject)
	subjectPays := own >= 0 && (m.running.Player == m.subject || len(playersOf(all)) == 1) // a timer may serve anybody
	proven := make([]bool, len(s.unnamed))
	for i := range s.unnamed {
		g := &s.unnamed[i]
		if !g.matched && subjectPays {
			g.From, g.matched = all[own].id, true
		}
		proven[i] = g.From != ""
	}
	if m.has(behavior.PartialPayments) && !m.hasRivalPayers(part) {
		m.matchWorths(part)
	}
	for i, g := range s.unnamed {
		if g.From != "" {
			m.setSender(&g)
		}
		if g.refunds && len(g.paid) > 0 && (!proven[i] || m.worthOf(g.Grant).exceeds(g.paid)) {
			m.recorder().PartlyPaid++
		}
		if !proven[i] && !g.refused {
			s.unproven = append(s.unproven, g)
		}
	}
	s.losers, s.unnamed, s.debits = append(s.losers, all...), nil, nil
}

// A payment returns the part of a save's loss that counts as paid for a worth.
type payment func(w worth, loss holdings) holdings

// matchWorths applies rule 1 to the grants that no rule has fitted yet.
func (m *match) matchWorths(paid payment) {
	s := &m.saves
	last := s.debits[len(s.debits)-1]
	paysLater := len(m.covering(&s.unnamed[len(s.unnamed)-1], last, paid)) > 0 // the handler sends, and then takes
	for _, later := range [...]bool{paysLater, !paysLater} {
		for i := range s.unnamed {
			m.matchWorth(&s.unnamed[i], later, paid)
		}
	}
}

// hasRivalPayers reports whether different saves have lost some of a worth before the first grant and after the last.
// Nothing then tells whether the handler takes first or sends first, as when it charges each player in turn.
func (m *match) hasRivalPayers(paid payment) bool {
	s := &m.saves
	before := m.covering(&s.unnamed[0], s.debits[0], paid)
	after := m.covering(&s.unnamed[len(s.unnamed)-1], s.debits[len(s.debits)-1], paid)
	return len(before) > 0 && len(after) > 0 && len(playersOf(append(before, after...))) > 1
}

// covering returns those of some debits that pay for a grant.
func (m *match) covering(g *unnamedGrant, debits []*debit, paid payment) (list []*debit) {
	for _, d := range debits {
		if len(paid(m.worthOf(g.Grant), d.loss)) > 0 {
			list = append(list, d)
		}
	}
	return list
}

// matchWorth is rule 1. It goes from the grant to the later debits, or to the earlier ones.
func (m *match) matchWorth(g *unnamedGrant, later bool, paid payment) {
	if g.matched {
		return
	}
	at, step := g.after-1, -1
	if later {
		at, step = g.after, 1
	}
	var list []*debit
	for ; at >= 0 && at < len(m.saves.debits) && len(list) == 0; at += step {
		list = m.covering(g, m.saves.debits[at], paid)
	}
	if i := slices.IndexFunc(list, m.isOfSubject); i >= 0 {
		list = list[i : i+1]
	}
	g.matched = len(list) > 0
	if len(list) != 1 {
		return
	}
	d := list[0]
	g.From, g.paid = d.id, paid(m.worthOf(g.Grant), d.loss)
	d.loss = d.loss.beyond(g.paid)
}

func (m *match) isOfSubject(d *debit) bool { return d.player == m.subject }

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
		m.recorder().Calls.SetSender(g.call, g.Call().Request, nil)
		return
	}
	r := &m.deferred.Refused[g.call]
	c := r.call()
	c.Request = g.Call().Request
	*r = m.newRefusal(r.kind(), c, r.Reason)
}
