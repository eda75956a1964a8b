package sketch

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/script"
)

// play returns what each tick of a match with random commands has sent.
func play(t *testing.T, def game.Def) (ticks []string) {
	sim, err := gametest.New(def, game.Setup{Seed: 3})
	if err != nil {
		t.Fatal(err)
	}
	commands := []string{`guess#1 {"text":"House"}`, `guess#2 {"text":"tree"}`, `draw#3 {"points":[1,2]}`,
		`draw#4 {"new":true,"points":[3]}`}
	for r := game.NewRand(1); !sim.Ended && sim.Tick < 5000; {
		switch {
		case len(sim.Players) < 3:
			sim.Join(game.Player{Name: fmt.Sprint("Zoë ", sim.Tick)})
		case r.Chance(1, 20):
			sim.Leave(sim.Players[r.IntN(3)].Number)
		default:
			sim.Command(sim.Players[r.IntN(3)].Number, []byte(commands[r.IntN(len(commands))]))
		}
		sim.Step()
		var sent strings.Builder
		for _, row := range sim.Rows.All() {
			fmt.Fprintln(&sent, row.Channel, row.ID, row.Kind)
			for i, v := range sim.Rows.Values(row) {
				if def.Kinds[row.Kind].Fields[i].Text {
					fmt.Fprintln(&sent, sim.Rows.TextOf(v))
				} else {
					fmt.Fprintln(&sent, v)
				}
			}
		}
		ticks = append(ticks, fmt.Sprint(sent.String(), sim.Sent, sim.Result))
	}
	if !sim.Ended {
		t.Error("nobody has won")
	}
	return ticks
}

// The manual shows both.
func TestTwinInTypeScriptDoesTheSame(t *testing.T) {
	const home = "../../../script/"
	if _, err := os.Stat(home + "node_modules/.bin/esbuild"); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
	out := t.TempDir()
	if err := script.Build(t.Context(), home+"testdata/twins/sketch.ts", out); err != nil {
		t.Fatal(err)
	}
	twin, err := script.Start(out, script.Options{Log: slog.Default(), Stderr: os.Stderr})
	if err != nil {
		t.Fatal(err)
	}
	defer twin.Close()
	got := play(t, twin.Game())
	for i, want := range play(t, Game()) {
		if got[i] != want {
			t.Fatalf("tick %d\nGo:\n%s\nTypeScript:\n%s", i+1, want, got[i])
		}
	}
}
