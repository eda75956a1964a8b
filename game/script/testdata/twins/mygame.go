// This file takes the place of the default template's main.go. The program fails unless the template and the built
// game in the folder of its argument do the same in every tick.
package main

import (
	"fmt"
	"log"
	"log/slog"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script"
)

func main() {
	p, err := script.Start(os.Args[1], script.Options{Log: slog.Default(), Stderr: os.Stderr})
	if err != nil {
		log.Fatal(err)
	}
	defer p.Close()
	own, twin := Game(), p.Game()
	if !reflect.DeepEqual(twin.Kinds, own.Kinds) {
		log.Fatalf("kinds:\n%+v\n%+v", own.Kinds, twin.Kinds)
	}
	for seed := range uint64(2) {
		want, got := play(own, seed), play(twin, seed)
		for i := range min(len(want), len(got)) {
			if got[i] != want[i] {
				log.Fatalf("seed %d, tick %d\nGo:\n%s\nTypeScript:\n%s", seed, i+1, want[i], got[i])
			}
		}
	}
}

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
		var b strings.Builder
		for _, row := range sim.Rows.All() {
			fmt.Fprintln(&b, row.Channel, row.ID, row.Kind, sim.Rows.Values(row))
		}
		for _, m := range sim.Sent {
			fmt.Fprintf(&b, "%v %s\n", m.To, m.Data)
		}
		ticks = append(ticks, fmt.Sprintf("%s%t %s", &b, sim.Ended, sim.Result))
	}
	return ticks
}
