package sim

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// crashInSwitch kills a node some time after the last measurement before a match switches to state differences. It
// reports whether the match had switched.
func crashInSwitch(w *simtest.DiskWorld, after time.Duration) (switched bool) {
	w.Exact = true
	w.Conditions.Load, w.Conditions.Churn = max(0.3, w.Conditions.Load), false
	created := make(chan struct{}, 100)
	w.Adjust = func(c *cluster.Config) {
		create := c.Games[0].New
		c.Games[0].New = func(s game.Setup) (game.Match, error) {
			created <- struct{}{}
			return create(s)
		}
	}
	n := w.Boot("")
	match := w.Create(n, 2).ID
	time.Sleep(time.Second)
	for len(created) > 0 {
		<-created
	}
	select {
	case <-created:
	case <-time.After(10 * time.Second):
		w.T.Fatal("the match does not switch to differences")
	}
	time.Sleep(after)
	switched = n.Failover.ReplicaStats().Switched.Load() == 1
	data := w.Crash(n)[0]
	content, err := os.ReadFile(simtest.MatchFile(data, match))
	if f, _ := matchfile.Decode(content); err != nil || switched && len(f.Records) > 0 {
		w.Fail("%d records after the switch, error %v", len(f.Records), err)
	}

	w.Boot(data) // which begins with the replay, and decides again
	time.Sleep(8 * time.Second)
	before := w.Book.Steps()
	time.Sleep(10 * w.Conditions.Tick())
	if steps := w.Book.Steps() - before; steps > 11 || w.Log.Has("deterministic") {
		w.Fail("%d steps in 10 ticks; the log blames the game: %t", steps, w.Log.Has("deterministic"))
	}
	w.CheckAllPlay()
	w.CheckHistories()
	return switched
}

// A crash at any moment of the switch takes nothing back: before and after each tick's logic, write and replay.
func TestSimDurableCrashInTheSwitch(t *testing.T) {
	const perTick = 4
	moments := map[bool]int{}
	for i := range 3 * perTick {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			simtest.Share(t, 1, 10, func(w *simtest.World) {
				after := w.Conditions.Tick() * time.Duration(i) / perTick
				moments[crashInSwitch(&simtest.DiskWorld{World: w, Single: true}, after)]++
			})
		})
	}
	if len(moments) != 2 {
		t.Errorf("crashes by whether the match had switched: %v", moments)
	}
}
