//go:build !wasip1

package structs

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game/internal/cause"
)

// A seat that has given its save up to another match must not change it. Each handler's change is taken back, and
// checkSaves decides whether its event happens at all.

// yieldedPlayers returns those whose seats have given their saves up.
func (m *match) yieldedPlayers() []uint32 {
	if r := m.recorder(); r != nil {
		return r.Yielded
	}
	return nil
}

func (m *match) isYielded(player uint32) bool { return slices.Contains(m.yieldedPlayers(), player) }

// pinYielded notes the live saves of those seats at the start of a Step.
func (m *match) pinYielded() {
	m.saves.yielded = nil
	if m.causes == nil {
		return
	}
	for _, player := range m.causes.Yielded {
		m.pin(player)
	}
}

// pin notes what a player's live save is, if it has to stay so.
func (m *match) pin(player uint32) {
	if !m.isYielded(player) {
		return
	}
	if live := m.liveSave(player); live != nil {
		if m.saves.yielded == nil {
			m.saves.yielded = map[uint32][]byte{}
		}
		m.saves.yielded[player] = Save(nil, live)
	}
}

// revertYielded takes back a change of a player's live save, if it is pinned.
func (m *match) revertYielded(player uint32) {
	before, pinned := m.saves.yielded[player]
	if !pinned {
		return
	}
	live := m.liveSave(player)
	if live == nil || bytes.Equal(Save(nil, live), before) {
		return
	}
	changed, _ := m.tick.encodeSave(player, live) // a refusedWrite may have none
	m.refuseYielded(player, changed)
	m.script.settle() // or its copy would bring the change back
	m.script.loaded()
	if err := Load(before, m.liveSave(player)); err != nil {
		panic(err) // Save has made it of this type
	}
}

func (m *match) refuseYielded(player uint32, save []byte) {
	f := cause.SaveFault{Player: player, Reason: cause.SaveYielded, Text: cause.SaveYielded.Error()}
	m.saves.refused = append(m.saves.refused, refusedWrite{SaveFault: f, save: string(save)})
}
