package main

import (
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Stick struct{ X float64 }

type Runner struct {
	Number uint32  `show:"player"`
	X      float64 `show:"linear"`
	Y      float64 `show:"linear, jump=5"`
	Gold   int
	Held   Stick `show:"input"`
}

type Tagged struct {
	Runners []Runner `show:"all"`
	Serial  int64    `show:"all"`
	Exact   uint64   `show:"all,bigint"`
	ByName  map[string]Runner
	Secret  uint64
	Leader  *Runner
	Cached  *Runner `save:"-"`
	Stage   int     `round:"keep"`
	Walls   []int   `save:"-"`
	Doors   []int   `save:"-"`
}

func (m *Tagged) Score(scores []game.Score) []game.Score { return scores } // want scores

var loan = structs.Grant[int]{Name: "loan", Refund: true}

func (m *Tagged) step(t *structs.Tick) {
	r := &m.Runners[0]
	m.Serial = int64(t.Rand.Uint64())  // want bigint
	m.Leader = &m.Runners[0]           // want pointer
	r.X = float64(t.Rand.IntN(9)) * 10 // want jump
	structs.Saw(t, 1, *r)              // want past
	gift.Send(t, "ada", 1)             // want sender
	loan.Send(t, "ada", 1)             // want sender

	m.Serial = int64(uint32(t.Rand.Uint64()))
	m.Exact, m.Secret = t.Rand.Uint64(), t.Rand.Uint64()
	m.Cached = &m.Runners[0]
	m.Leader = &Runner{}
	r.Y = float64(t.Rand.IntN(9))
	r.X = r.X + float64(t.Rand.IntN(2))
	r.X += float64(t.Rand.IntN(2))
	r.X *= float64(t.Rand.IntN(2))
	m.Stage++
	if r.canAfford(5) {
		r.Gold -= 5
	}
	richest := slices.MaxFunc(slices.Collect(maps.Values(m.ByName)), func(a, b Runner) int { return a.Gold - b.Gold })
	m.Stage = richest.Gold
}

func (r Runner) canAfford(price int) bool {
	r.Gold -= price
	return r.Gold >= 0
}

var _ = structs.Rules[Tagged]{
	Def:  game.Def{Name: "tagged", Worlds: true},
	Step: (*Tagged).step,
	Start: func(m *Tagged, _ game.Setup) error {
		m.Walls = make([]int, m.Stage) // want rebuilt
		m.Doors = make([]int, m.Stage)
		return nil
	},
	Loaded: func(m *Tagged) { m.Doors = make([]int, m.Stage) },
	Input:  structs.Input(func(*Tagged, *structs.Tick, uint32, Stick) {}), // want input
	Join: func(m *Tagged, t *structs.Tick, p game.Player) {
		m.Runners[0].X = float64(t.Rand.IntN(9))
		t.SetTeam(p.Number, 1)
	},
	Leave: func(m *Tagged, t *structs.Tick, n uint32) { _ = structs.SetSaved(t, n, m.Stage) }, // want late-save
	Commands: []structs.Handler[Tagged]{
		structs.Command("give", func(_ *Tagged, t *structs.Tick, _ uint32, to string) error {
			gift.Send(t, to, 1)
			return nil
		}),
	},
}
