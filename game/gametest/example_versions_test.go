package gametest_test

import (
	"fmt"
	"log"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Stall struct {
	Stock []string `show:"all"`
	Gold  int32    `show:"all"`
}

func stock() []string { return []string{"sword", "shield"} }

// A match of version 2 continues under two later versions. It keeps its gold, and gets the new stock.
func Example_updates() {
	v2 := structs.Rules[Stall]{
		Def: game.Def{Name: "mygame", Version: 2},
		Start: func(m *Stall, _ game.Setup) error {
			m.Stock, m.Gold = []string{"sword"}, 7
			return nil
		},
	}
	v3 := structs.Rules[Stall]{
		Def: game.Def{Name: "mygame", Version: 3, Loads: []uint32{1, 2}},

		Loaded: func(m *Stall) { m.Stock = stock() },
	}
	v4 := structs.Rules[Stall]{
		Def: game.Def{Name: "mygame", Version: 4, Loads: []uint32{3}, MinClient: 3},
	}

	var saved []byte
	var previous uint32
	for _, def := range []game.Def{v2.Game(), v3.Game(), v4.Game()} {
		sim, err := gametest.New(def, game.Setup{Saved: previous})
		if err == nil && saved != nil {
			err = sim.Match.Load(saved)
		}
		if err != nil {
			log.Fatal(err)
		}
		sim.Step() // Loaded runs at its start
		fmt.Println(def.Version, *structs.State[Stall](sim.Match))
		saved, previous = sim.Match.Save(nil), def.Version
	}
	// Output:
	// 2 {[sword] 7}
	// 3 {[sword shield] 7}
	// 4 {[sword shield] 7}
}
