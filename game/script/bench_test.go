package script

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/loop"
)

// withoutRows keeps a Sim from writing all rows in each tick.
type withoutRows struct{ game.Match }

func (withoutRows) Rows(*game.Rows) {}

// BenchmarkTick steps one match of 16 players. Its time includes the engine's, and the rows as a server keeps them.
func BenchmarkTick(b *testing.B) {
	p, err := tryFile(b, "testdata/twins/world.ts")
	check(b, err)
	for _, row := range []struct{ name, settings string }{
		{"nothing else", `{}`},
		{"100 moving", `{"monsters":100}`},
		{"2000 resting in a list", `{"props":2000}`},
		{"2000 resting in a collection", `{"trees":2000}`},
		{"20000 resting in a collection", `{"trees":20000}`},
		{"100 moving that each read one of 20000", `{"monsters":100,"trees":20000,"looks":1}`},
	} {
		b.Run(row.name, func(b *testing.B) {
			sim, err := gametest.New(p.Game(), game.Setup{Seed: 7, Settings: []byte(row.settings)})
			check(b, err)
			for range 16 {
				sim.Join(game.Player{})
			}
			match, rows := sim.Match, game.NewRows(sim.Def.Kinds)
			sim.Match = withoutRows{match}
			rows.AcceptBlocks()
			tick := func() {
				sim.Step()
				rows.Collect(match)
				rows.Sort()
				rows.Settle()
			}
			for range 2000 { // until V8 has compiled the handlers
				tick()
			}
			for b.Loop() {
				tick()
			}
		})
	}
}

// BenchmarkTrial reports by what factor a node's first estimate of a match exceeds that with a warm engine.
func BenchmarkTrial(b *testing.B) {
	p, err := tryFile(b, "testdata/twins/world.ts")
	check(b, err)
	var cores []float64
	cfg := loop.Config{ID: "m", Game: p.Game(), Settings: []byte(`{"monsters":100,"props":2000}`)}
	for range 5 {
		cost, err := loop.Try(cfg, 4)
		check(b, err)
		cores = append(cores, cost.Cores)
	}
	b.ReportMetric(cores[0], "cores")
	b.ReportMetric(cores[0]/cores[len(cores)-1], "cold/warm")
}
