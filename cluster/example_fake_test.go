package cluster_test

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// The tavern sells a sword without a server or a database.
func Example_fakeService() {
	sim, err := gametest.New(TavernGame(), game.Setup{})
	must(err)
	sim.Services = map[string]gametest.Service{
		"shop": gametest.Fake(func(o Order) (Receipt, error) { return Receipt{GemsLeft: 5}, nil }),
	}
	sim.Command(sim.Join(game.Player{ID: "ann"}), []byte(`buy#1 "sword"`))
	sim.Run(2)
	fmt.Println(string(sim.Sent[0].Data), structs.State[Tavern](sim.Match).Sold)
	// Output: {"id":"1","value":{"gemsLeft":5}} map[sword:1]
}
