package game_test

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Siege struct {
	Begun bool `show:"all"`
}

func (m *Siege) step(t *structs.Tick) {
	if m.Begun {
		return
	}
	lineup := t.Lineup()
	if lineup.Count(game.StatusAbsent) > 0 {
		t.CallOffMatch("a player never came")
	}
	m.Begun = lineup.Count(game.StatusPlaying) == len(lineup)
}

// A game waits for everybody whom the queue has assigned.
func ExampleTick_Lineup() {
	def := structs.Rules[Siege]{
		Def:  game.Def{Name: "siege", Version: 1, Hz: 10, Lineup: true},
		Step: (*Siege).step,
	}.Game()
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		panic(err)
	}
	sim.Expect(game.Entry{ID: "a", Team: 1, Role: "tank"}, game.Entry{ID: "b", Team: 2, Role: "tank"})
	sim.Join(game.Player{ID: "a", Team: 1})
	sim.Run(200)
	fmt.Println(sim.Tick, sim.CalledOff, sim.Lineup().Find("b").Status)
	// Output: 150 true absent
}
