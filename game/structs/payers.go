//go:build !wasip1

package structs

import "slices"

// This file finds the saves that may have paid for a grant without being its sender's; see loop.Call.Payers. The grant
// fails if another match has one of them. So a save that is missing here lets a second tab duplicate value, and one too
// many lets it cost other players their grants.

// closeLedger ends a Step.
func (m *match) closeLedger() {
	s := &m.saves
	m.nameSenders()
	if len(s.senderless)+len(s.commanded) == 0 {
		return
	}
	spent := m.debitsOf(s.spent)
	unpaid := slices.DeleteFunc(s.commanded, func(g unnamedGrant) bool {
		return slices.ContainsFunc(spent, func(d *debit) bool { return d.id == g.From && m.covers(d, &g) })
	})
	if len(s.senderless)+len(unpaid) == 0 {
		return
	}
	known := len(s.spent)
	m.collectDebits()
	all := slices.Concat(s.losers, s.debits[0], spent, m.debitsOf(s.spent[known:]))
	for _, g := range unpaid { // as in a trade, which takes from both sides
		if payers := playersOf(m.covering(&g, all)); len(payers) > 0 {
			m.recorder().Calls.SetSender(g.call, g.Call().Request, payers)
		}
	}
	m.setPayers(s.senderless, all)
}

// setPayers makes grants depend on the saves that have lost anything, except for bystanders. A bystander is not the
// recipient, has lost nothing of what the grant gives, and nothing that others have not lost too, as food to hunger.
func (m *match) setPayers(grants []unnamedGrant, debits []*debit) {
	losers, alone := playersOf(debits), soleLosers(debits)
	byValue := map[[2]string][]string{}
	for _, g := range grants {
		key := [2]string{g.Kind, string(g.Data)}
		payers, known := byValue[key]
		if !known && len(debits) > 0 {
			w := m.worthOf(g.Grant)
			payers = playersOf(slices.DeleteFunc(slices.Clone(debits), func(d *debit) bool {
				return !alone[d.player] && !w.overlaps(d.whole)
			}))
			byValue[key] = payers
		}
		_, lost := slices.BinarySearch(losers, g.To)
		if at, listed := slices.BinarySearch(payers, g.To); lost && !listed {
			payers = slices.Insert(slices.Clone(payers), at, g.To)
		}
		m.recorder().Calls.SetSender(g.call, g.Call().Request, payers)
	}
}

// soleLosers returns the players who have lost from a field of their save from which nobody else has.
func soleLosers(debits []*debit) map[uint32]bool {
	byField := map[string]uint32{} // 0: several
	for _, d := range debits {
		for k := range d.whole {
			if player, seen := byField[k.field]; !seen {
				byField[k.field] = d.player
			} else if player != d.player {
				byField[k.field] = 0
			}
		}
	}
	alone := map[uint32]bool{}
	for _, player := range byField {
		alone[player] = player != 0
	}
	return alone
}
