package script

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func TestRoundsOfTheManual(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/rounds.ts")
	check(t, err)
	sim := newSim(t, p.Game(), 1)
	call(sim, "bomb", "{}")
	for !sim.Ended && sim.Tick < 100 {
		sim.Step()
	}
	call(sim, "say", `"again"`)
	check(t, sim.NextRound())
	sim.Step()
	state, err := structs.JSON(sim.Match.Save(nil))
	check(t, err)
	const want = `{"floor":2,"walls":1,"gold":{"1":10},"chat":["again"]}`
	if got := strings.ToLower(strings.Join(strings.Fields(string(state)), "")); !strings.Contains(got, want) {
		t.Errorf("the state is %s, want %s", got, want)
	}
}

func TestWorldOfTheBenchmarks(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/world.ts")
	check(t, err)
	options := gametest.Options{Runs: 1, Ticks: 60, Settings: []byte(`{"monsters":5,"props":5}`)}
	check(t, gametest.Verify(p.Game(), options))
}
