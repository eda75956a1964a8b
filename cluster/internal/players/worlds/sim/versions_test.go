package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// A match goes back to an earlier version only if no node of its own can take it, and only if its version allows that.
func TestSimMatchesGoBackLast(t *testing.T) {
	for _, oneWay := range []bool{false, true} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := sim.OpenRealm(false, false)
			w.Games = realmVersion(1)
			w.Grow(2)
			w.Games = realmVersion(2, 1)
			if oneWay {
				w.Games[0].MinRollback = 2
			}
			later := []*simtest.Node{w.Add(), w.Add()}
			w.Grow(0)
			var id string
			for i := 0; id == "" || later[0].Host.Get(id) == nil; i++ {
				_, v := w.Stay(fmt.Sprint("g", i), "realm", fmt.Sprint("town", i))
				id = *v.Match.Load()
			}
			for i, n := range later {
				time.Sleep(3 * time.Second)
				w.Stop(n, 10*time.Second)
				<-n.Exited
				if i == 0 && later[1].Host.Get(id) == nil {
					w.Fail("the world has gone back beside a node of its version")
				}
			}
			time.Sleep(5 * time.Second)
			if running := len(w.Hosts(&simtest.Match{ID: id})) == 1; running == oneWay {
				w.Fail("one-way: %v, and the world runs: %v", oneWay, running)
			}
		})
	}
}

// A later version may drop the migrations of one that all worlds have, whatever else it still loads.
func TestSimRewrittenWorldKeepsItsMigration(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		id := w.Found("north", 7)
		w.UntilAllSleep()
		rules := simtest.RealmRules(false)
		rules.Def.Version, rules.Def.Loads = 2, []uint32{1}
		rules.Handlers = append(rules.Handlers,
			structs.Migration(2, func(m *simtest.Realm, _ *structs.Tick, _ game.Migration) { m.Vault++ }))
		for _, w.Games = range [][]game.Def{{rules.Game()}, realmVersion(3, 1, 2)} {
			w.Redeploy(time.Second)
			time.Sleep(20 * time.Second)
		}
		w.WantWorld("north", id, 8)
	})
}

// A world that sleeps through a release gets its migration, and wakes for the timer that this has started. What its
// creator has set stays, and the rest follows the release.
func TestSimSleepingWorldIsMigrated(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	type dividend struct{ Gold int32 }
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		id := w.Found("north", 7)
		_, made := w.Call(w.Alive()[0], "POST", "/v1/matches", "", `{"game":"realm","name":"south","seats":2}`)
		w.UntilAllSleep()
		rules := simtest.RealmRules(false)
		rules.Def.Version, rules.Def.Loads, rules.Def.Seats, rules.Def.Hz = 2, []uint32{1}, 9, 20
		rules.Handlers = append(rules.Handlers,
			structs.Migration(2, func(_ *simtest.Realm, t *structs.Tick, _ game.Migration) {
				t.After(300,
					dividend{1})
			}),
			structs.Timer(func(m *simtest.Realm, _ *structs.Tick, e dividend) { m.Vault += e.Gold }))
		w.Games = []game.Def{rules.Game()}
		w.Redeploy(simtest.Day)
		for _, want := range []float64{simtest.RealmGold + 7, simtest.RealmGold + 8} {
			time.Sleep(200 * time.Second)
			_, got := w.Call(w.Alive()[0], "GET", "/v1/worlds/"+id+"/export", "", "")
			if state, _ := got["state"].(map[string]any); state["Vault"] != want || w.Awake() > 0 {
				w.Fail("want %v gold in a sleeping world: %v", want, state)
			}
		}
		for id, seats := range map[any]float64{id: 9, made["match_id"]: 2} {
			if _, got := w.Call(w.Alive()[0], "GET", fmt.Sprint("/v1/matches/", id), "", ""); got["seats"] != seats ||
				got["tick_hz"] != 20.0 {
				w.Fail("want %v seats: %v", seats, got)
			}
		}
	})
}
