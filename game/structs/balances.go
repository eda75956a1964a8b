//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// This file follows what a tick takes from the saves, for the grants that name no sender; see sender.go.

// maxPayerChecks bounds the saves that one tick compares. Its further grants are judged together at its end, and have
// no sender before journal.Format8.
const maxPayerChecks = 1 << 15

// payments is valid for one Step.
type payments struct {
	// balances has saves as of the last change that is accounted for, as JSON or as the image of a live save. For all
	// other players, the stored save is that.
	balances map[uint32][]byte
	named    []uint32 // the senders that the running handler has named
	checks   int

	ledger
	guesses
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

// saveChange has two elements of payments.balances, which may still be equal as values.
type saveChange struct {
	player        uint32
	before, after []byte
}

// takeChange returns the change of a player's save that is not accounted for, if any, and accounts for it.
func (m *match) takeChange(player uint32) (saveChange, bool) {
	before, known := m.saves.balances[player]
	m.settleBalance(player)
	after, changed := m.saves.balances[player]
	if known == changed && bytes.Equal(before, after) {
		return saveChange{}, false
	}
	if !known {
		before = m.tick.Tick.Saved(player)
	}
	if !changed {
		after = m.tick.Tick.Saved(player)
	}
	return saveChange{player, before, after}, true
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

// mayCompareSaves counts a comparison of all saves, and reports whether the tick can afford it.
func (m *match) mayCompareSaves() bool {
	m.saves.checks += len(m.seats)
	return m.saves.checks <= maxPayerChecks
}

// settleEvent follows the handler of a player's event, whose changes of their save make them no sender of later grants.
func (m *match) settleEvent(e *game.Event) {
	if !m.has(behavior.GrantPayments) || e.Kind == game.EventJoin {
		m.settleBalance(e.Player)
	} else {
		m.noteSpent(e.Player)
	}
}

// noteSpent accounts for the changes of a save, on which a grant without a sender still depends.
func (m *match) noteSpent(player uint32) {
	if c, ok := m.takeChange(player); ok {
		m.saves.spent = append(m.saves.spent, c)
	}
}

// noteNamed keeps what a sender pays in the running handler from counting for other grants.
func (m *match) noteNamed(player uint32) {
	if s := &m.saves; m.has(behavior.GrantPayments) && player != 0 && !slices.Contains(s.named, player) {
		s.named = append(s.named, player)
	}
}

// closePayments follows a handler.
func (m *match) closePayments() {
	s := &m.saves
	s.payer = ""
	if len(s.unpaid) > 0 {
		m.chargeGrants(m.findPayer())
	}
	if len(s.unnamed) > 0 && m.mayCompareSaves() { // or else at the end of the Step
		m.nameSenders()
	}
	for _, player := range s.named {
		m.noteSpent(player)
	}
	s.named = nil
}
