//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"

	"github.com/overtime-server/overtime/game"
)

// A grant's From says out of whose save its value is taken. In a command, that is its player. Anywhere else, it is the
// one player whose save has lost something since the tick's last grant, or else does so in the rest of the handler.

// maxPayerChecks bounds the saves that one tick compares. Further grants have no From.
const maxPayerChecks = 1 << 15

// payments is valid for one Step.
type payments struct {
	// balances has saves as of the last change that is accounted for, as JSON or as the image of a live save. For all
	// other players, the stored save is that.
	balances map[uint32][]byte
	unpaid   []game.Grant // of the running handler
	payer    string       // of its last grant, who also pays for the next unless somebody else does
	checks   int
}

func (p *payments) setBalance(player uint32, save []byte) {
	if p.balances == nil {
		p.balances = map[uint32][]byte{}
	}
	p.balances[player] = save
}

// noteBalance precedes a change of a stored save.
func (m *match) noteBalance(player uint32) {
	if _, known := m.saves.balances[player]; !known {
		m.saves.setBalance(player, m.tick.Tick.Saved(player))
	}
}

// settleBalance accounts for the changes of a player's save so far.
func (m *match) settleBalance(player uint32) {
	delete(m.saves.balances, player)
	if live := m.loadedSave(player); live != nil {
		m.saves.scratch = Save(m.saves.scratch[:0], live)
		// Only an image that is stored may be left out, since a node that has just loaded the state has none.
		if last := m.saves.written[player]; last.err != nil || !bytes.Equal(m.saves.scratch, last.image) {
			m.saves.setBalance(player, bytes.Clone(m.saves.scratch))
		}
	}
}

// loadedSave is liveSave without its side effect, and nil while the struct lacks the stored save.
func (m *match) loadedSave(player uint32) any {
	if m.playerSave == nil || m.saves.absent[player] || player == m.saves.joining || !m.seated(player) {
		return nil
	}
	return m.playerSave.locate(m.state, player)
}

// hasPaid reports whether a player's save has lost something that is not accounted for, and accounts for it.
func (m *match) hasPaid(player uint32) bool {
	before, known := m.saves.balances[player]
	m.settleBalance(player)
	after, changed := m.saves.balances[player]
	if known == changed && bytes.Equal(before, after) {
		return false
	}
	if !known {
		before = m.tick.Tick.Saved(player)
	}
	if !changed {
		after = m.tick.Tick.Saved(player)
	}
	return shrinks(m.balance(before), m.balance(after))
}

// balance decodes an element of payments.balances. It returns nil for one that is not JSON.
func (m *match) balance(save []byte) (tree any) {
	if m.playerSave != nil {
		value, decode := newOf(m.playerSave.argument), decodeStored
		if bytes.HasPrefix(save, []byte(magic)) {
			decode = Load
		}
		if decode(save, value) != nil {
			return nil
		}
		save, _ = encodeStored(value)
	}
	_ = json.Unmarshal(save, &tree)
	return tree
}

// shrinks reports whether a JSON value has changed other than by higher numbers, and by more elements or members.
func shrinks(before, after any) bool {
	switch was := before.(type) {
	case nil:
	case float64:
		is, _ := after.(float64)
		return is < was
	case []any:
		is, _ := after.([]any)
		for i := range was {
			if i == len(is) || shrinks(was[i], is[i]) {
				return true
			}
		}
	case map[string]any:
		is, _ := after.(map[string]any)
		for name := range was {
			if value, kept := is[name]; !kept || shrinks(was[name], value) {
				return true
			}
		}
	default:
		return before != after
	}
	return false
}

// findPayer returns the ID of the player who has paid, or "". Of several, only the one whose event is running counts.
func (m *match) findPayer() string {
	if m.saves.checks += len(m.seats); m.saves.checks > maxPayerChecks {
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
	if count == 0 || count > 1 && payer != m.running.Player || !m.amended() {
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
	if m.tick.sender != 0 || !m.rules.Def.Saves || m.saves.blameless == nil { // the last is a migration
		g.From = m.tick.presentOrLeaving(m.tick.sender).ID
		return
	}
	if payer := m.findPayer(); payer != "" && !m.chargeGrants(payer) {
		g.From, m.saves.payer = payer, payer
	} else if g.From = m.saves.payer; g.From == "" {
		m.saves.unpaid = append(m.saves.unpaid, *g)
	}
}

// closePayments follows a handler.
func (m *match) closePayments() {
	if m.saves.payer = ""; len(m.saves.unpaid) > 0 {
		m.chargeGrants(m.findPayer())
	}
}
