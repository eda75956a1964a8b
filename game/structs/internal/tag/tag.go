// Package tag is package game/tag on package structs, for the benchmarks.
package tag

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const side, speed, reach, safeTicks = 4095, 24, 128, 30

type match struct {
	It      uint32 `show:"all"`
	Safe    uint32
	Players []player `show:"predict,past"`
}

type player struct {
	Number uint32 `show:"player"`
	X, Y   int32  `show:"linear"`
	Points int32  `show:"all"`
}

type stick struct{ X, Y int16 }

// Game returns the definition.
func Game() game.Def {
	return structs.Rules[match]{
		Def:   game.Def{Name: "tag", Version: 1, Exact: true},
		Join:  (*match).join,
		Leave: (*match).leave,
		Input: structs.Input((*match).move),
		Step:  (*match).step,
	}.Game()
}

func (m *match) join(t *structs.Tick, p game.Player) {
	m.Players = append(m.Players, player{Number: p.Number, X: int32(t.Rand.IntN(side)), Y: int32(t.Rand.IntN(side))})
}

func (m *match) leave(_ *structs.Tick, number uint32) {
	m.Players = slices.DeleteFunc(m.Players, func(p player) bool { return p.Number == number })
}

func (m *match) move(_ *structs.Tick, number uint32, in stick) {
	if p := m.find(number); p != nil {
		p.X = game.Clamp(p.X+int32(in.X)*speed/32767, 0, side)
		p.Y = game.Clamp(p.Y+int32(in.Y)*speed/32767, 0, side)
	}
}

func (m *match) step(t *structs.Tick) {
	it := m.find(m.It)
	for _, p := range m.Players {
		if it == nil {
			m.It = p.Number
			return
		}
		p = structs.Saw(t, m.It, p)
		if p.Number != m.It && t.N > m.Safe && game.Length(p.X-it.X, p.Y-it.Y) < reach {
			it.Points++
			m.It, m.Safe = p.Number, t.N+safeTicks
			return
		}
	}
}

func (m *match) find(number uint32) *player {
	if i := slices.IndexFunc(m.Players, func(p player) bool { return p.Number == number }); i >= 0 {
		return &m.Players[i]
	}
	return nil
}
