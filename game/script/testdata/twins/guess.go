// This file is added to the README's game; see compare.go.
package main

import (
	"fmt"
	"log"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// play returns what each tick of a whole match has shown. Two players guess at random, mostly what is ruled out.
func play(def game.Def, seed uint64) (ticks []string) {
	sim, err := gametest.New(def, game.Setup{Seed: seed})
	if err != nil {
		log.Fatal(err)
	}
	players := []uint32{sim.Join(game.Player{}), sim.Join(game.Player{})}
	for r := game.NewRand(seed + 100); !sim.Ended; {
		if sim.Tick > 10_000 {
			log.Fatalf("seed %d: nobody wins", seed)
		}
		sim.Command(players[r.IntN(2)], fmt.Appendf(nil, "guess#%d %d", sim.Tick+1, r.Range(-5, 105)))
		sim.Step()
		ticks = append(ticks, shown(sim))
	}
	return ticks
}
