package game_test

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Patrol struct {
	Guards []Guard `show:"all"`
}

type Guard struct {
	Number uint32 `show:"player"`
	Idle   int    // ticks since the player last pressed a key
}

type GuardInput struct{ Walk, Fire bool }

func (m *Patrol) control(_ *structs.Tick, player uint32, in GuardInput) {
	for i := range m.Guards {
		if m.Guards[i].Number == player && (in.Walk || in.Fire) {
			m.Guards[i].Idle = 0
		}
	}
}

func (m *Patrol) step(t *structs.Tick) {
	for i := range m.Guards {
		guard := &m.Guards[i]
		guard.Idle++
		t.SetAbsent(guard.Number, guard.Idle > 10*t.Hz)
	}
}

// A player who presses no key for ten seconds is absent.
func ExampleTick_SetAbsent() {
	def := structs.Rules[Patrol]{
		Def: game.Def{Name: "patrol", Version: 1, Hz: 10},
		Join: func(m *Patrol, _ *structs.Tick, p game.Player) {
			m.Guards = append(m.Guards, Guard{Number: p.Number})
		},
		Input: structs.Input((*Patrol).control),
		Step:  (*Patrol).step,
	}.Game()
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		panic(err)
	}
	ada := sim.Join(game.Player{ID: "ada"})
	sim.Run(90)
	fmt.Println("after 9 s:", sim.Absent[ada])
	sim.Run(20)
	fmt.Println("after 11 s:", sim.Absent[ada])
	// Output:
	// after 9 s: false
	// after 11 s: true
}
