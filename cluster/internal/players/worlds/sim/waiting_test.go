package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// Nobody visits a world whose timer has panicked.
func TestSimSleepingWorldRunsWhatWaitsAfterAFix(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		w.Games = []game.Def{mintGame[lot, lot, lot, lot](1, "timer panics", 7)}
		w.Redeploy(time.Second)
		p, _ := w.Stay("ga", "realm", "mint")
		p.Cancel()
		time.Sleep(12 * time.Minute)
		w.UntilAllSleep()
		wantProblems(w, "that had to wait in game realm")
		w.Games = []game.Def{mintGame[lot, lot, lot, lot](1, "", 7)}
		w.Redeploy(time.Second)
		early := w.Log.Has("event ran late")
		if time.Sleep(10 * time.Minute); early || !w.Log.Has("event ran late") {
			w.Fail("the world has not woken for its timer")
		}
	})
}
