package gametest_test

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Island struct {
	Name   string            `show:"all"`
	Visits int32             `show:"all"`
	Purses map[uint32]*Purse `show:"own,player"`
}

// Purse is a player's save, so it travels with them.
type Purse struct {
	Gold int32 `show:"all"`
}

type Stranded struct{ Reason string }

var Voyage = structs.Transfer[struct{}]{Name: "voyage"}

var islands = structs.Rules[Island]{
	Def: game.Def{Name: "island", Version: 1, Exact: true, Worlds: true, Saves: true, Named: checkName},
	Start: func(m *Island, s game.Setup) error {
		m.Name, m.Purses = s.Name, map[uint32]*Purse{}
		return nil
	},
	Join:     func(m *Island, _ *structs.Tick, p game.Player) { m.Purses[p.Number] = &Purse{Gold: 10} },
	Leave:    func(m *Island, _ *structs.Tick, player uint32) { delete(m.Purses, player) },
	Commands: []structs.Handler[Island]{structs.Command("sail", (*Island).sail)},
	Handlers: []structs.Handler[Island]{
		structs.PlayerSave(func(m *Island, player uint32) *Purse { return m.Purses[player] }),
		structs.Outcome(Voyage, (*Island).sailed),
		structs.Arrival(Voyage, (*Island).landed),
	},
	Messages: []any{Stranded{}},
}.Game()

// checkName says which worlds can exist, and returns their settings.
func checkName(name string) ([]byte, error) {
	if name != "north" && name != "south" {
		return nil, errors.New("there is no such island")
	}
	return nil, nil
}

// sail runs on the island that the player wants to leave.
func (m *Island) sail(t *structs.Tick, player uint32, to string) error {
	if to == "" { // which would mean a new match without a name
		return errors.New("name an island")
	}
	Voyage.Send(t, game.Destination{Name: to}, struct{}{}, player)
	return nil
}

// sailed runs there too, when the other island has accepted or refused.
func (m *Island) sailed(t *structs.Tick, _ struct{}, r game.TransferResult) {
	if r.Err != nil {
		t.Send(game.Own(r.Players[0]), Stranded{r.Reason()})
	}
}

// landed runs on the other island, after Join.
func (m *Island) landed(*structs.Tick, struct{}, game.Arrival) { m.Visits++ }

// A player travels from one world to another, and their save follows. See docs/persistence/worlds.md.
func ExampleCluster_travel() {
	c := gametest.NewCluster(islands)
	north, ada, _ := c.Enter(game.Destination{Name: "north"}, game.Player{ID: "ada"})
	c.Step()
	structs.State[Island](north.Match).Purses[ada].Gold = 25
	north.Command(ada, []byte(`sail "south"`))
	c.Run(3)
	south, ada := c.Where("ada")
	island := structs.State[Island](south.Match)
	fmt.Println(island.Name, island.Visits, island.Purses[ada].Gold)

	south.Command(ada, []byte(`sail "west"`))
	c.Run(2)
	fmt.Println(string(south.Sent[0].Data))
	// Output:
	// south 1 25
	// {"type":"stranded","value":{"reason":"there is no such island"}}
}
