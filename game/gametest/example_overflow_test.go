package gametest_test

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Gate struct {
	TurnedAway uint8 `show:"all"`
}

type Meadow struct {
	Visits uint8 `show:"all"`
}

const copies = 3

type Outing struct{ Copy int }

var Travel = structs.Transfer[Outing]{Name: "travel"}

func copyOf(n int) game.Destination {
	return game.Destination{Game: "meadow", Name: fmt.Sprint("meadow-", n)}
}

func meadowNamed(name string) ([]byte, error) {
	for n := 1; n <= copies; n++ {
		if name == copyOf(n).Name {
			return nil, nil
		}
	}
	return nil, errors.New("there is no such zone")
}

func (*Meadow) door(v game.Visitor) error {
	if v.Transfer == "" {
		return errors.New("come through the gate")
	}
	return nil
}

func (*Gate) travel(t *structs.Tick, player uint32, _ struct{}) error {
	Travel.Send(t, copyOf(1), Outing{1}, player)
	return nil
}

func (m *Gate) traveled(t *structs.Tick, o Outing, r game.TransferResult) {
	if r.Full() && o.Copy < copies {
		Travel.Send(t, copyOf(o.Copy+1), Outing{o.Copy + 1}, r.Players...)
	} else if r.Err != nil {
		m.TurnedAway++ // and tell them r.Reason()
	}
}

func Example_overflowingZones() {
	gate := structs.Rules[Gate]{
		Def:      game.Def{Name: "gate", Version: 1},
		Commands: []structs.Handler[Gate]{structs.Command("travel", (*Gate).travel)},
		Handlers: []structs.Handler[Gate]{structs.Outcome(Travel, (*Gate).traveled)},
	}.Game()
	arrived := func(m *Meadow, _ *structs.Tick, _ Outing, _ game.Arrival) { m.Visits++ }
	meadow := structs.Rules[Meadow]{
		Def:      game.Def{Name: "meadow", Version: 1, Seats: 2, Named: meadowNamed},
		Door:     (*Meadow).door,
		Handlers: []structs.Handler[Meadow]{structs.Arrival(Travel, arrived)},
	}.Game()

	c := gametest.NewCluster(gate, meadow)
	ids := []string{"a", "b", "c", "d", "e", "f", "g"}
	for _, id := range ids {
		sim, player, _ := c.Quickplay("gate", "", game.Player{ID: id}, "")
		sim.Command(player, []byte("travel"))
	}
	c.Run(10)
	for _, id := range ids {
		sim, _ := c.Where(id)
		fmt.Printf("%q ", sim.Setup.Name)
	}
	fmt.Println(structs.State[Gate](c.Matches[0].Match).TurnedAway)
	// Output: "meadow-1" "meadow-1" "meadow-2" "meadow-2" "meadow-3" "meadow-3" "" 1
}
