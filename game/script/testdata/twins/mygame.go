// This file takes the place of the default template's main.go; see compare.go.
package main

import (
	"log"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

func main() { compare(Game()) }

// play returns what each tick of a whole match has shown. Bots win it, while people come, act at random and go.
func play(def game.Def, seed uint64) (ticks []string) {
	sim, err := gametest.New(def, game.Setup{Seed: seed})
	if err != nil {
		log.Fatal(err)
	}
	sim.Bot(100, 0)
	sim.Bot(50, 0)
	for r := game.NewRand(seed); !sim.Ended; {
		if sim.Tick > 10_000 {
			log.Fatalf("seed %d: nobody wins", seed)
		}
		if sim.Tick < 400 && len(sim.Players) < 5 && r.Chance(1, 40) {
			sim.Join(game.Player{})
		}
		for _, p := range slices.Clone(sim.Players) {
			switch n := r.IntN(200); {
			case p.Bot:
			case n == 0:
				sim.Leave(p.Number)
			case n < 10:
				sim.Command(p.Number, []byte("shuffle#1 {}"))
			default:
				sim.Input(p.Number, game.Input{Axes: [game.NumAxes]int16{int16(r.Uint64()), int16(r.Uint64())}})
			}
		}
		sim.Think()
		sim.Step()
		ticks = append(ticks, shown(sim))
	}
	return ticks
}
