package queued

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Queued struct{ Wins int }

var _ = structs.Rules[Queued]{
	Def:   game.Def{Name: "queued", Lineup: true},
	Join:  func(_ *Queued, t *structs.Tick, p game.Player) { t.SetTeam(p.Number, 1+p.Number%2) }, // want team
	Leave: func(m *Queued, t *structs.Tick, n uint32) { _ = structs.SetSaved(t, n, m.Wins) },
}

type Respectful struct{ Wins int }

var _ = structs.Rules[Respectful]{
	Def: game.Def{Name: "respectful", Lineup: true, Worlds: true},
	Join: func(m *Respectful, t *structs.Tick, p game.Player) {
		t.SetTeam(p.Number, max(p.Team, 1))
		m.store(t, p.Number)
	},
	Leave: (*Respectful).store,
}

func (m *Respectful) store(t *structs.Tick, n uint32) { _ = structs.SetSaved(t, n, m.Wins) }
