//go:build !wasip1

package structs

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// Before journal.Format8, the sender of a grant outside a command is the one player whose save has lost something since
// the tick's last grant, or else does so in the rest of the handler. Such matches must have the same hashes on v0.6.0.

// guesses is valid for one Step.
type guesses struct {
	unpaid []game.Grant // of the running handler
	payer  string       // of its last grant, who also pays for the next unless somebody else does
}

// hasPaid reports whether a player's save has lost something that is not accounted for, and accounts for it.
func (m *match) hasPaid(player uint32) bool {
	c, ok := m.takeChange(player)
	return ok && shrinks(m.balance(c.before), m.balance(c.after))
}

// findPayer returns the ID of the player who has paid, or "". Of several, only the one whose event is running counts.
func (m *match) findPayer() string {
	if !m.mayCompareSaves() {
		return ""
	}
	var payer, count uint32
	for _, s := range m.seats {
		if m.hasPaid(s.Number) {
			if count++; payer == 0 || s.Number == m.running.Player {
				payer = s.Number
			}
		}
	}
	if count == 0 || count > 1 && payer != m.running.Player || !m.amended(behavior.GuessedSenders) {
		return ""
	}
	return m.tick.presentOrLeaving(payer).ID
}

// chargeGrants sets the From of the running handler's grants that have none, and reports whether there were any.
func (m *match) chargeGrants(payer string) bool {
	unpaid := m.saves.unpaid
	m.saves.unpaid = nil
	if tracker := m.recorder(); tracker != nil && payer != "" {
		for _, g := range unpaid {
			sent := g.Call()
			g.From = payer
			tracker.Calls.ReplaceRequest(sent.Request, g.Call().Request)
		}
	}
	return len(unpaid) > 0
}

// setPayer sets the From of a grant that is about to be sent, or notes that the handler may yet take its value.
func (m *match) setPayer(g *game.Grant) {
	if payer := m.findPayer(); payer != "" && !m.chargeGrants(payer) {
		g.From, m.saves.payer = payer, payer
	} else if g.From = m.saves.payer; g.From == "" {
		m.saves.unpaid = append(m.saves.unpaid, *g)
	}
}
