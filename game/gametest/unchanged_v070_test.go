package gametest_test

import (
	"math"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// These games and their tests were written for v0.7.0, with which they pass. Never edit this file.

type v070Field struct {
	Players []v070Player `show:"predict"`
	Started bool         `show:"all"`
	Mines   []v070Mine
	Bonus   int32
}

type v070Player struct {
	Number uint32  `show:"player"`
	X      float64 `show:"linear,scale=10"`
	Score  int32   `show:"all"`
}

type v070Mine struct {
	By uint32
	X  float64
}

type v070Input struct{ X float64 }

func (m *v070Field) move(_ *structs.Tick, number uint32, in v070Input) {
	for i := range m.Players {
		if p := &m.Players[i]; p.Number == number {
			p.X = min(max(p.X+8*in.X, -500), 500)
		}
	}
}

func (m *v070Field) lay(_ *structs.Tick, number uint32, _ struct{}) error {
	for _, p := range m.Players {
		if p.Number == number && len(m.Mines) < 50 {
			m.Mines = append(m.Mines, v070Mine{number, p.X})
		}
	}
	return nil
}

func (m *v070Field) start(*structs.Tick, uint32, struct{}) error {
	m.Started, m.Bonus = true, 3
	return nil
}

func (m *v070Field) explode(*structs.Tick) {
	for i := range m.Players {
		p, before := &m.Players[i], len(m.Mines)
		m.Mines = slices.DeleteFunc(m.Mines, func(x v070Mine) bool { return x.By != p.Number && math.Abs(x.X-p.X) < 10 })
		p.Score -= int32(before - len(m.Mines))
	}
}

// push draws everybody towards the first player, once the game has started.
func (m *v070Field) push(*structs.Tick) {
	for i := 1; m.Started && i < len(m.Players); i++ {
		m.Players[i].X += math.Round((m.Players[0].X - m.Players[i].X) / 10)
	}
}

func (m *v070Field) score(*structs.Tick) {
	for i := range m.Players {
		m.Players[i].Score += m.Bonus
	}
}

func v070Rules(step func(*v070Field, *structs.Tick), command structs.Handler[v070Field]) structs.Rules[v070Field] {
	return structs.Rules[v070Field]{
		Def: game.Def{Name: "field", Version: 1, Seats: 8, Exact: true},
		Join: func(m *v070Field, _ *structs.Tick, p game.Player) {
			m.Players = append(m.Players, v070Player{Number: p.Number})
		},
		Leave: func(m *v070Field, _ *structs.Tick, number uint32) {
			m.Players = slices.DeleteFunc(m.Players, func(p v070Player) bool { return p.Number == number })
		},
		Input:    structs.Input((*v070Field).move),
		Step:     step,
		Commands: []structs.Handler[v070Field]{command},
	}
}

func v070Mines() structs.Rules[v070Field] {
	return v070Rules((*v070Field).explode, structs.Command("lay", (*v070Field).lay))
}

func TestUnchangedV070HiddenMines(t *testing.T) {
	t.Parallel()
	gametest.Check(t, v070Mines().Game(), gametest.Options{})
}

func TestUnchangedV070PushingAfterTheStart(t *testing.T) {
	t.Parallel()
	rules := v070Rules((*v070Field).push, structs.Command("start", (*v070Field).start))
	gametest.Check(t, rules.Game(), gametest.Options{})
}

func TestUnchangedV070HiddenBonus(t *testing.T) {
	t.Parallel()
	rules := v070Rules((*v070Field).score, structs.Command("start", (*v070Field).start))
	gametest.CheckVersions(t, rules.Game(), t.TempDir(), gametest.Options{})
}

// This game cannot take it if, after its start, all but one of its players leave at once.
func TestUnchangedV070SuddenExodus(t *testing.T) {
	t.Parallel()
	rules := v070Rules(func(m *v070Field, _ *structs.Tick) {
		present := int32(len(m.Players))
		if m.Started && present == 1 && m.Bonus > 5 {
			panic("the teams cannot be balanced")
		}
		m.Bonus = present
	}, structs.Command("start", (*v070Field).start))
	gametest.Check(t, rules.Game(), gametest.Options{})
}
