package loop

import (
	"encoding/json"

	"github.com/overtime-server/overtime/game/internal/running"
)

// largeJSON is the size in bytes from which saving a state as JSON costs more than the rest of a small match's tick.
const largeJSON = 10_000

// reportLargeJSON points to the binary encoder, once for all matches that share a Stats.
func (m *Match) reportLargeJSON() {
	state := m.core.State().rope.Bytes // JSON has no pieces
	state = state[m.core.worldAt:]
	if len(state) < largeJSON || m.cfg.Stats.sawLarge.Load() || m.cfg.Stats.sawLarge.Swap(true) || !json.Valid(state) {
		return
	}
	m.cfg.Log.Warn("large state is saved as JSON in every tick: structs.Save and structs.Load are many times faster",
		"match", m.cfg.ID, "game", m.cfg.Game.Name, "bytes", len(state))
}

// reportLargeMap points to structs.Collection, likewise.
func (m *Match) reportLargeMap() {
	w, ok := running.Of(m.core.world)
	if !ok {
		return
	}
	if field, entries := w.LargeMap(); field != "" && !m.cfg.Stats.sawMap.Load() && !m.cfg.Stats.sawMap.Swap(true) {
		m.cfg.Log.Warn("large map is sorted in every tick: a structs.Collection costs only what changes",
			"match", m.cfg.ID, "game", m.cfg.Game.Name, "field", field, "entries", entries)
	}
}
