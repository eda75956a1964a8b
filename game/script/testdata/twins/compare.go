// This file is added to a game in Go that is a program.
package main

import (
	"fmt"
	"log"
	"log/slog"
	"os"
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script"
)

// compare fails unless a game and the built game in the folder of the program's argument do the same in every tick.
func compare(own game.Def) {
	p, err := script.Start(os.Args[1], script.Options{Log: slog.Default(), Stderr: os.Stderr})
	if err != nil {
		log.Fatal(err)
	}
	defer p.Close()
	twin := p.Game()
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

// shown is all that a tick has shown to anybody.
func shown(sim *gametest.Sim) string {
	var b strings.Builder
	for _, row := range sim.Rows.All() {
		fmt.Fprintln(&b, row.Channel, row.ID, row.Kind, sim.Rows.Values(row))
	}
	for _, m := range sim.Sent {
		fmt.Fprintf(&b, "%v %s\n", m.To, m.Data)
	}
	return fmt.Sprintf("%s%t %s", &b, sim.Ended, sim.Result)
}
