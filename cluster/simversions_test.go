package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// A match goes back to an earlier version only if no node of its own can take it, and only if its version allows that.
func TestSimMatchesGoBackLast(t *testing.T) {
	for _, oneWay := range []bool{false, true} {
		seeds(t, 1, func(sim *simWorld) {
			w := sim.openRealm(false, false)
			w.games = realmVersion(1)
			w.grow(2)
			w.games = realmVersion(2, 1)
			if oneWay {
				w.games[0].MinRollback = 2
			}
			later := []*simNode{w.add(), w.add()}
			w.grow(0)
			var id string
			for i := 0; id == "" || later[0].Node.host.Get(id) == nil; i++ {
				_, v := w.stay(fmt.Sprint("g", i), "realm", fmt.Sprint("town", i))
				id = *v.match.Load()
			}
			for i, n := range later {
				time.Sleep(3 * time.Second)
				w.stop(n, 10*time.Second)
				<-n.exited
				if i == 0 && later[1].Node.host.Get(id) == nil {
					w.fail("the world has gone back beside a node of its version")
				}
			}
			time.Sleep(5 * time.Second)
			if running := len(w.hosts(&simMatch{id: id})) == 1; running == oneWay {
				w.fail("one-way: %v, and the world runs: %v", oneWay, running)
			}
		})
	}
}

// A later version may drop the migrations of one that all worlds have, whatever else it still loads.
func TestSimRewrittenWorldKeepsItsMigration(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		id := w.found("north", 7)
		w.untilAllSleep()
		rules := realmRules(false)
		rules.Def.Version, rules.Def.Loads = 2, []uint32{1}
		rules.Handlers = append(rules.Handlers,
			structs.Migration(2, func(m *realm, _ *structs.Tick, _ game.Migration) { m.Vault++ }))
		for _, w.games = range [][]game.Def{{rules.Game()}, realmVersion(3, 1, 2)} {
			w.redeploy(time.Second)
			time.Sleep(20 * time.Second)
		}
		w.wantWorld("north", id, 8)
	})
}

// A world that sleeps through a release gets its migration, and wakes for the timer that this has started. What its
// creator has set stays, and the rest follows the release.
func TestSimSleepingWorldIsMigrated(t *testing.T) {
	type dividend struct{ Gold int32 }
	everywhere(t, func(w *realmWorld) {
		id := w.found("north", 7)
		_, made := w.call(w.alive()[0], "POST", "/v1/matches", "", `{"game":"realm","name":"south","seats":2}`)
		w.untilAllSleep()
		rules := realmRules(false)
		rules.Def.Version, rules.Def.Loads, rules.Def.Seats, rules.Def.Hz = 2, []uint32{1}, 9, 20
		rules.Handlers = append(rules.Handlers,
			structs.Migration(2, func(_ *realm, t *structs.Tick, _ game.Migration) { t.After(300, dividend{1}) }),
			structs.Timer(func(m *realm, _ *structs.Tick, e dividend) { m.Vault += e.Gold }))
		w.games = []game.Def{rules.Game()}
		w.redeploy(day)
		for _, want := range []float64{realmGold + 7, realmGold + 8} {
			time.Sleep(200 * time.Second)
			_, got := w.call(w.alive()[0], "GET", "/v1/worlds/"+id+"/export", "", "")
			if state, _ := got["state"].(map[string]any); state["Vault"] != want || w.awake() > 0 {
				w.fail("want %v gold in a sleeping world: %v", want, state)
			}
		}
		for id, seats := range map[any]float64{id: 9, made["match_id"]: 2} {
			if _, got := w.call(w.alive()[0], "GET", fmt.Sprint("/v1/matches/", id), "", ""); got["seats"] != seats ||
				got["tick_hz"] != 20.0 {
				w.fail("want %v seats: %v", seats, got)
			}
		}
	})
}
