package script

import (
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// Version 1 of depot wrote the samples after a rollback, so they have variants that it does not know.
func TestReleasedUnionsAndCollections(t *testing.T) {
	t.Parallel()
	def := start(t, strings.NewReplacer("VERSION", "2, loads: [1]", "MORE",
		`'long-bow': { range: o.float.show('all'), runes: o.list(o.string) }, ghost: {}`).Replace(depot)).Game()
	state, err := os.ReadFile("testdata/0d35825c/depot.state")
	check(t, err)
	save, err := os.ReadFile("testdata/0d35825c/depot.save")
	check(t, err)

	sim := newSim(t, def, 0)
	sim.Saves = map[uint32][]byte{1: save}
	sim.Join(game.Player{ID: "ann"})
	expect(t, sim, "look", "{}", `"|long-bow 0.5 é|"`)

	check(t, sim.Match.Load(state))
	tick := &game.Tick{N: sim.Tick, Rand: game.NewRand(1), Players: sim.Players, Host: sim}
	sim.Match.(game.Migrator).Migrate(tick, game.Migration{From: 1, To: 2, Hz: sim.Setup.Hz})
	expect(t, sim, "look", "{}", `"sword 3 1,long-bow 1.5 ü|long-bow 0.5 é|ghost"`)
}

func TestReleasedInstancesOfSeveralClasses(t *testing.T) {
	t.Parallel()
	state, err := os.ReadFile("testdata/6d4f6377/zone.state")
	check(t, err)
	sim := newSim(t, zoneOf(t), 0)
	sim.Join(game.Player{ID: "ann"})
	sim.Step()
	check(t, sim.Match.Load(state))
	expect(t, sim, "look", `["id","hp","chill"]`, `"Rat 10 0 -,Hero 11 - -,Ghost 40 9 3"`)
}
