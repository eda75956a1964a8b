package gametest_test

import (
	"math"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// These games trip checks that only warn, so their tests pass without Strict.

type mineField struct {
	Players []sapper `show:"predict"`
	Started bool     `show:"all"`
	Mines   []laidMine
	Bonus   int32
}

type sapper struct {
	Number uint32  `show:"player"`
	X      float64 `show:"linear,scale=10"`
	Score  int32   `show:"all"`
}

type laidMine struct {
	By uint32
	X  float64
}

type minerInput struct{ X float64 }

func (m *mineField) move(_ *structs.Tick, number uint32, in minerInput) {
	for i := range m.Players {
		if p := &m.Players[i]; p.Number == number {
			p.X = min(max(p.X+8*in.X, -500), 500)
		}
	}
}

func (m *mineField) lay(_ *structs.Tick, number uint32, _ struct{}) error {
	for _, p := range m.Players {
		if p.Number == number && len(m.Mines) < 50 {
			m.Mines = append(m.Mines, laidMine{number, p.X})
		}
	}
	return nil
}

func (m *mineField) start(*structs.Tick, uint32, struct{}) error {
	m.Started, m.Bonus = true, 3
	return nil
}

func (m *mineField) explode(*structs.Tick) {
	for i := range m.Players {
		p, before := &m.Players[i], len(m.Mines)
		m.Mines = slices.DeleteFunc(m.Mines, func(x laidMine) bool { return x.By != p.Number && math.Abs(x.X-p.X) < 10 })
		p.Score -= int32(before - len(m.Mines))
	}
}

// push draws everybody towards the first player, once the game has started.
func (m *mineField) push(*structs.Tick) {
	for i := 1; m.Started && i < len(m.Players); i++ {
		m.Players[i].X += math.Round((m.Players[0].X - m.Players[i].X) / 10)
	}
}

func (m *mineField) score(*structs.Tick) {
	for i := range m.Players {
		m.Players[i].Score += m.Bonus
	}
}

func fieldRules(step func(*mineField, *structs.Tick), command structs.Handler[mineField]) structs.Rules[mineField] {
	return structs.Rules[mineField]{
		Def: game.Def{Name: "field", Version: 1, Seats: 8, Exact: true},
		Join: func(m *mineField, _ *structs.Tick, p game.Player) {
			m.Players = append(m.Players, sapper{Number: p.Number})
		},
		Leave: func(m *mineField, _ *structs.Tick, number uint32) {
			m.Players = slices.DeleteFunc(m.Players, func(p sapper) bool { return p.Number == number })
		},
		Input:    structs.Input((*mineField).move),
		Step:     step,
		Commands: []structs.Handler[mineField]{command},
	}
}

func minesRules() structs.Rules[mineField] {
	return fieldRules((*mineField).explode, structs.Command("lay", (*mineField).lay))
}

func TestWithoutStrictHiddenMines(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	gametest.Check(t, minesRules().Game(), gametest.Options{})
}

func TestWithoutStrictPushingAfterTheStart(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	rules := fieldRules((*mineField).push, structs.Command("start", (*mineField).start))
	gametest.Check(t, rules.Game(), gametest.Options{})
}

func TestWithoutStrictHiddenBonus(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	rules := fieldRules((*mineField).score, structs.Command("start", (*mineField).start))
	gametest.CheckVersions(t, rules.Game(), t.TempDir(), gametest.Options{})
}

// This game cannot take it if, after its start, all but one of its players leave at once.
func TestWithoutStrictSuddenExodus(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	rules := fieldRules(func(m *mineField, _ *structs.Tick) {
		present := int32(len(m.Players))
		if m.Started && present == 1 && m.Bonus > 5 {
			panic("the teams cannot be balanced")
		}
		m.Bonus = present
	}, structs.Command("start", (*mineField).start))
	gametest.Check(t, rules.Game(), gametest.Options{})
}
