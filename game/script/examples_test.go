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

func TestRoomOfTheManual(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/room.ts")
	check(t, err)
	if settings, err := p.Game().Room([]byte(`{"map":"mill"}`)); string(settings) != `{"map":"mill"}` {
		t.Errorf("the settings are %s: %v", settings, err)
	}
	if _, err := p.Game().Room([]byte(`{"goal":0}`)); err == nil {
		t.Error("a goal of 0 is accepted")
	}
}

func TestMigrationOfTheManual(t *testing.T) {
	t.Parallel()
	old := start(t, `const crops = o.list(o.struct('Crop', { id: o.uint32.show('id') })).show('all');
		export default o.rules(o.struct('Farm', { crops }), {
			def: { name: 'farm', version: 1 }, join: (m, t) => void m.crops.push({ id: t.newID() }) });`)
	saved, err := gametest.Snapshot(old.Game(), gametest.Options{Ticks: 5})
	check(t, err)
	p, err := tryFile(t, "testdata/twins/farm.ts")
	check(t, err)
	check(t, gametest.Rehearse(p.Game(), saved, 10))
}

func TestWorldOfTheBenchmarks(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, "testdata/twins/world.ts")
	check(t, err)
	options := gametest.Options{Runs: 1, Ticks: 60, Settings: []byte(`{"monsters":5,"props":5}`)}
	check(t, gametest.Verify(p.Game(), options))
}
