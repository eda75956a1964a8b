package gametest_test

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// Town is a world. Parties take torches from its stock into caves.
type Town struct {
	Name    string `show:"all"`
	Torches int32  `show:"all"`
}

// Cave is an ordinary match.
type Cave struct {
	Torches int32 `show:"all"`
}

var townDef = game.Def{Name: "town", Version: 1, Worlds: true, Named: func(name string) ([]byte, error) {
	if name != "harbor" && name != "hill" {
		return nil, errors.New("there is no such town")
	}
	return nil, nil // the default settings
}}

type Supplies struct{ Torches int32 }

var Descend = structs.Transfer[Supplies]{Name: "descend"}

func (m *Town) descend(t *structs.Tick, player uint32, _ struct{}) error {
	if m.Torches == 0 {
		return errors.New("the town has no torches left")
	}
	m.Torches-- // in the same tick, so that the torch is in one place only
	Descend.Send(t, game.Destination{Game: "cave"}, Supplies{Torches: 1}, player)
	return nil
}

// descended runs in the town, exactly once for each transfer.
func (m *Town) descended(_ *structs.Tick, s Supplies, r game.TransferResult) {
	if errors.Is(r.Err, game.ErrCallRefused) {
		m.Torches += s.Torches
	}
}

// arrived runs in the cave, after Rules.Join for the party.
func (m *Cave) arrived(_ *structs.Tick, s Supplies, _ game.Arrival) { m.Torches += s.Torches }

var (
	town = structs.Rules[Town]{
		Def:      townDef,
		Start:    func(m *Town, s game.Setup) error { m.Name, m.Torches = s.Name, 10; return nil },
		Commands: []structs.Handler[Town]{structs.Command("descend", (*Town).descend)},
		Handlers: []structs.Handler[Town]{structs.Outcome(Descend, (*Town).descended)},
	}.Game()
	cave = structs.Rules[Cave]{
		Def:      game.Def{Name: "cave", Version: 1},
		Handlers: []structs.Handler[Cave]{structs.Arrival(Descend, (*Cave).arrived)},
	}.Game()
)

func ExampleCluster() {
	c := gametest.NewCluster(town, cave)
	harbor, ada, _ := c.Enter(game.Destination{Game: "town", Name: "harbor"}, game.Player{ID: "ada"})
	harbor.Command(ada, []byte("descend"))
	c.Run(3)
	now, _ := c.Where("ada")
	fmt.Println(now.Def.Name, structs.State[Cave](now.Match).Torches, structs.State[Town](harbor.Match).Torches)
	// Output: cave 1 9
}
