package tag

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

var update = flag.Bool("update", false, "write a saved state of the current version to testdata")

// The game continues from a saved state of its own version, and of each version in Def.Loads.
func TestSavedStates(t *testing.T) {
	def := Game()
	if *update {
		saved, err := gametest.Snapshot(def, gametest.Options{})
		must(t, err)
		data, err := json.Marshal(saved)
		must(t, err)
		must(t, os.WriteFile(fmt.Sprintf("testdata/v%d.json", def.Version), data, 0o644))
	}

	var options gametest.Options
	for _, version := range append(def.Loads, def.Version) {
		data, err := os.ReadFile(fmt.Sprintf("testdata/v%d.json", version))
		must(t, err)
		var saved gametest.Saved
		must(t, json.Unmarshal(data, &saved))
		options.Saved = append(options.Saved, saved)
	}
	gametest.Check(t, def, options)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
