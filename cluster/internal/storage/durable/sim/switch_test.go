package sim

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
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

// bootSwitched starts a node with a match that has switched to differences.
func bootSwitched(w *simtest.DiskWorld, mishaps *simtest.Mishaps) (n *simtest.Node, match string) {
	w.Exact = true
	w.Conditions.Load, w.Conditions.Churn = max(0.3, w.Conditions.Load), false
	mishaps.OnDisk = true
	w.Adjust = func(c *cluster.Config) { mishaps.Apply(&c.Games[0]) }
	n = w.Boot("")
	match = w.Create(n, 2).ID
	time.Sleep(8 * time.Second)
	if m := w.Shown(n, match); m.Replication != "differences" || !m.Protected {
		w.Fail("before the mishap: %+v", m)
	}
	return n, match
}

// A crash at any moment of the way back takes nothing back: during the check, the load and the first replays.
func TestSimDurableCrashInTheReturn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	const perTick, ticks = 3, 8
	moments := map[bool]int{} // by whether the file had records
	for i := range ticks * perTick {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			simtest.Share(t, 1, 10, func(world *simtest.World) {
				w := &simtest.DiskWorld{World: world, Single: true}
				var mishaps simtest.Mishaps
				n, match := bootSwitched(w, &mishaps)
				mishaps.Grows.Store(n.TickOf(match) + 3)
				time.Sleep(w.Conditions.Tick() * time.Duration(2*perTick+i) / perTick)
				data := w.Crash(n)[0]
				content, _ := os.ReadFile(simtest.MatchFile(data, match))
				f, err := matchfile.Decode(content)
				if err != nil {
					w.T.Fatal(err)
				}
				moments[len(f.Records) > 0]++

				n = w.Boot(data)
				time.Sleep(8 * time.Second)
				if m := w.Shown(n, match); m.Replication != "reexecution" || w.Log.Has("deterministic") {
					w.Fail("%+v; the log blames the game: %t", m, w.Log.Has("deterministic"))
				}
				w.CheckAllPlay()
				w.CheckHistories()
			})
		})
	}
	if len(moments) != 2 {
		t.Errorf("crashes by whether the file had records: %v", moments)
	}
}

// A match whose differences are too large for another zone gets them on the disk, and a crash takes nothing back.
func TestSimDurableLargeDifferences(t *testing.T) {
	simtest.Seeds(t, 2, func(world *simtest.World) {
		w := &simtest.DiskWorld{World: world, Single: true}
		w.Exact = true
		w.Conditions.Load, w.Conditions.Churn = max(0.3, w.Conditions.Load), true
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).NoAllowance = false }
		n := w.Boot("")
		match := w.Create(n, 2).ID
		for range 2 {
			time.Sleep(2 * time.Second)
			if m := w.Shown(n, match); m.Replication != "reexecution" {
				w.Fail("at first: %+v", m)
			}
			time.Sleep(20 * time.Second)
			m, used := w.Shown(n, match), n.Operator.Counters().DifferencesUsed
			if m.Replication != "differences" || !m.Protected || used < 0.004 || used > 0.006 { // 80 kB/s
				w.Fail("%+v uses %v of the budget", m, used)
			}
			n = w.Boot(w.Crash(n)[0])
		}
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimDurableReturnIsForGood(t *testing.T) {
	simtest.Seeds(t, 2, func(world *simtest.World) {
		w := &simtest.DiskWorld{World: world, Single: true}
		var mishaps simtest.Mishaps
		n, match := bootSwitched(w, &mishaps)
		tick := n.TickOf(match)
		mishaps.Grows.Store(tick + 5)
		mishaps.Shrinks.Store(tick + 20)
		time.Sleep(20 * time.Second)
		m, stats := w.Shown(n, match), n.Failover.ReplicaStats()
		if m.Replication != "reexecution" || !m.Protected || stats.Switched.Load() != 1 || stats.Returned.Load() != 1 {
			w.Fail("%+v after %d switches", m, stats.Switched.Load())
		}
		w.CheckAllPlay()
		w.CheckHistories()
	})
}

func TestSimDurableFailedCheckIsReported(t *testing.T) {
	simtest.Seeds(t, 2, func(world *simtest.World) {
		w := &simtest.DiskWorld{World: world, Single: true}
		var mishaps simtest.Mishaps
		n, match := bootSwitched(w, &mishaps)
		mishaps.Spoils.Store(n.TickOf(match) + 5)
		time.Sleep(12 * time.Second)
		if m := w.Shown(n, match); m.Protected || !strings.Contains(m.Unprotected, "Save and Load") ||
			!w.Log.Has("Save and Load") {
			w.Fail("%+v", m)
		}
		mishaps.Spoils.Store(0)
		next := w.Create(n, 1).ID
		time.Sleep(12 * time.Second)
		if m := w.Shown(n, next); m.Replication != "reexecution" || !m.Protected {
			w.Fail("the next match: %+v", m)
		}
		w.CheckAllPlay()
	})
}

// What the check before the return has missed shows when the replay differs.
func TestSimDurableDivergenceAfterTheReturnIsReported(t *testing.T) {
	simtest.Seeds(t, 2, func(world *simtest.World) {
		w := &simtest.DiskWorld{World: world, Single: true}
		var mishaps simtest.Mishaps
		n, match := bootSwitched(w, &mishaps)
		mishaps.Grows.Store(n.TickOf(match) + 5)
		mishaps.Recalls.Store(n.TickOf(match) + 25)
		time.Sleep(8 * time.Second)
		if m := w.Shown(n, match); m.Protected || !strings.Contains(m.Unprotected, "Save and Load") {
			w.Fail("%+v", m)
		}
		w.CheckAllPlay()
	})
}
