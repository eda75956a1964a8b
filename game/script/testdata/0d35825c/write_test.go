package script

import (
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// TestWriteSamples wrote this folder at commit 0d35825c. Never change or regenerate its files.
func TestWriteSamples(t *testing.T) {
	old := start(t, strings.NewReplacer("VERSION", "1", "MORE", "").Replace(depot)).Game()
	next := start(t, strings.NewReplacer("VERSION", "2, loads: [1]", "MORE",
		`'long-bow': { range: o.float.show('all'), runes: o.list(o.string) }, ghost: {}`).Replace(depot)).Game()
	sim := newSim(t, next, 0)
	sim.Saves, sim.LaterSaves = map[uint32][]byte{}, map[uint32]bool{}
	sim.Join(game.Player{ID: "ann"})
	for _, item := range []string{
		`{"kind":"long-bow","asLongBow":{"range":0.5,"runes":["é"]}}`, `{"kind":"ghost"}`,
		`{"kind":"sword","damage":3,"curse":1}`, `{"kind":"long-bow","asLongBow":{"range":1.5,"runes":["ü"]}}`,
	} {
		expect(t, sim, "put", item, "kind")
	}
	sim.LaterSaves[1] = true
	migrate(t, sim, old)
	expect(t, sim, "take", "{}", "|unknown|")
	expect(t, sim, "drop", "{}", `"sword 3 1,unknown|unknown|unknown"`)
	check(t, os.WriteFile("testdata/0d35825c/depot.state", sim.Match.Save(nil), 0o644))
	check(t, os.WriteFile("testdata/0d35825c/depot.save", sim.Saves[1], 0o644))
}
