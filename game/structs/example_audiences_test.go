package structs_test

import (
	"fmt"
	"log"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// Each player receives their own cards and letters.
func Example_owners() {
	type Card struct {
		Rank int32 `show:"all"`
	}
	type Letter struct {
		ID uint32 `show:"id"`
		To uint32 `show:"owner"`
	}
	type Table struct {
		Hands   map[uint32][]Card `show:"own,player"` // each player receives one entry
		Letters []Letter          `show:"own"`        // Letter has an id field and an owner field
	}
	sim, err := gametest.New(structs.Rules[Table]{Def: game.Def{Name: "table", Version: 1}}.Game(), game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	ann, bob := sim.Join(game.Player{}), sim.Join(game.Player{})
	*structs.State[Table](sim.Match) = Table{
		Hands:   map[uint32][]Card{ann: {{3}, {9}}, bob: {{5}}},
		Letters: []Letter{{ID: 1, To: bob}},
	}
	sim.Step()
	fmt.Println("Ann:", rowsReceived(sim, ann, "hands{}/[]"), rowsReceived(sim, ann, "letters[]"))
	fmt.Println("Bob:", rowsReceived(sim, bob, "hands{}/[]"), rowsReceived(sim, bob, "letters[]"))
	// Output:
	// Ann: 2 0
	// Bob: 1 1
}

// A player receives their own ship and the one nearby, but not the one far away.
func Example_near() {
	type Ship struct {
		Captain uint32  `show:"player"`
		X, Y    float64 `show:"linear"`
	}
	type Ocean struct {
		Ships []Ship `show:"predict,near"`
	}
	rules := structs.Rules[Ocean]{
		Def: game.Def{Name: "ocean", Version: 1, Near: game.Interest{Cell: 800, Reach: 600}},
	}
	sim, err := gametest.New(rules.Game(), game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	ocean := structs.State[Ocean](sim.Match)
	for _, x := range []float64{0, 500, 5000} {
		ocean.Ships = append(ocean.Ships, Ship{Captain: sim.Join(game.Player{}), X: x})
	}
	sim.Step()
	fmt.Println(rowsReceived(sim, ocean.Ships[0].Captain, "ships[]"))
	// Output: 2
}

// rowsReceived counts the rows that a player is sent of the kinds whose name contains a text.
func rowsReceived(sim *gametest.Sim, player uint32, text string) (n int) {
	for i, kind := range sim.Def.Kinds {
		if strings.Contains(kind.Name, text) {
			sim.ViewOf(player).Each(uint8(i), func(uint32, []int32) { n++ })
		}
	}
	return n
}
