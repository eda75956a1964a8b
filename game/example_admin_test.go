package game_test

import (
	"encoding/json"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// goldRush is a game whose backend can announce a bonus.
type goldRush struct {
	Bonus string `show:"all"`
}

func (m *goldRush) step(t *structs.Tick) {
	for _, e := range t.Events {
		var order struct{ Bonus string }
		if e.Kind == game.EventAdmin && json.Unmarshal(e.Data, &order) == nil {
			m.Bonus = order.Bonus
		}
	}
}

// Step reads the JSON that a backend has posted to the admin API.
func ExampleEvent_admin() {
	def := structs.Rules[goldRush]{Def: game.Def{Name: "rush", Version: 1}, Step: (*goldRush).step}.Game()
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		panic(err)
	}
	sim.Join(game.Player{Name: "Ada"})
	sim.Admin([]byte(`{"bonus":"double"}`))
	sim.Step()
	fmt.Println(structs.State[goldRush](sim.Match).Bonus)
	// Output: double
}
