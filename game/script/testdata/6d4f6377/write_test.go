package script

import (
	"os"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// TestWriteSamples wrote this folder at commit 6d4f6377. Never change or regenerate its files.
func TestWriteSamples(t *testing.T) {
	sim := newSim(t, zoneOf(t), 0)
	sim.Saves = map[uint32][]byte{1: []byte(`{"gold":7}`)}
	sim.Join(game.Player{ID: "ann"})
	put(t, sim, "Ghost", `{"id":40,"chill":3,"hp":9}`)
	check(t, os.WriteFile("testdata/6d4f6377/zone.state", sim.Match.Save(nil), 0o644))
}
