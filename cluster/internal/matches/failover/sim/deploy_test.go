package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// blueGreen starts three new nodes beside a match of two players, calls before, and stops the three old nodes together.
// Players know only the addresses that the match has told them. It returns how long the stop took.
func blueGreen(w *simtest.World, before func(*simtest.Match)) (*simtest.Match, time.Duration) {
	w.Grow(3)
	old := w.Alive()
	m := w.Create(old[0], 2)
	time.Sleep(3 * time.Second)
	w.NoEntry.Store(true)
	w.Grow(3)
	before(m)
	began := time.Now()
	for _, n := range old {
		w.Stop(n, 30*time.Second)
	}
	for _, n := range old {
		<-n.Exited
	}
	return m, time.Since(began)
}

// A player who is offline during a deploy finds the match, although all nodes that the player knows of are stopping.
func TestSimOfflinePlayerFollowsADeploy(t *testing.T) {
	simtest.Seeds(t, 3, func(w *simtest.World) {
		outage := 2*time.Second + w.UpTo(5*time.Second)
		m, took := blueGreen(w, func(m *simtest.Match) {
			m.Players[0].Machine.Isolate()
			time.AfterFunc(outage, w.Net.Heal)
		})
		stopped := time.Now()
		time.Sleep(10 * time.Second)
		for _, p := range m.Players {
			if f, _ := p.Last(); f.At.Before(stopped.Add(9 * time.Second)) {
				w.Fail("player %s has not found the match after an outage of %v and a stop of %v", p.ID, outage, took)
			}
		}
		w.CheckHistories()
	})
}

// A stop waits for players only as long as one may still come.
func TestSimStopWaitsOnlyForRecentPlayers(t *testing.T) {
	for name, c := range map[string]struct {
		before      func(*simtest.Match)
		least, most time.Duration
	}{
		"all follow": {func(*simtest.Match) {}, 0, 5 * time.Second},
		"one never comes": {func(m *simtest.Match) { m.Players[0].Machine.Isolate() }, 9 * time.Second,
			15 * time.Second},
		"one left long ago": {func(m *simtest.Match) {
			m.Players[0].Machine.Kill()
			time.Sleep(12 * time.Second)
		}, 0, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				if _, took := blueGreen(w, c.before); took < c.least || took > c.most {
					w.Fail("the stop took %v, want %v to %v", took, c.least, c.most)
				}
			})
		})
	}
}

// A node stops on a bad network, so that hand-overs are decided without their targets hearing of it. Afterwards every
// match runs, or its players are told that it is lost.
func TestSimStopOnABadNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.Grow(5)
		for range 20 {
			w.Create(w.AnyNode(w.Rand), 1)
		}
		time.Sleep(3 * time.Second)
		w.Stop(w.Pick(1), 10*time.Second)
		time.Sleep(w.UpTo(400 * time.Millisecond))
		w.Net.Loss(0.1 + 0.2*w.Rand.Float64())
		time.Sleep(time.Second + w.UpTo(2*time.Second))
		heal := w.Split(w.Rand.IntN(4) > 0)
		time.Sleep(500*time.Millisecond + w.UpTo(time.Second))
		w.Net.Loss(0)
		heal()
		time.Sleep(40 * time.Second)
		w.T.Logf("%d matches lost", w.CheckCalm(false))
		w.CheckHistories()
	})
}

// A rolling deploy of a game whose level takes long to build keeps all matches, and drops no standby as too slow.
func TestSimDeployOfALargeLevel(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, load := range []time.Duration{500 * time.Millisecond, 1800 * time.Millisecond} {
		t.Run(fmt.Sprint(load), func(t *testing.T) {
			simtest.Seeds(t, 2, func(w *simtest.World) {
				w.Change = func(c *cluster.Config) {
					def, create := &c.Games[0], c.Games[0].New
					if w.Started > 4 {
						def.Version, def.Loads = 2, []uint32{1}
					}
					def.New = func(s game.Setup) (game.Match, error) {
						time.Sleep(load)
						return create(s)
					}
				}
				w.Grow(4)
				old := w.Alive()
				for _, n := range old {
					w.CreateOn(n, 1)
				}
				time.Sleep(3 * time.Second)
				for _, n := range old {
					took := w.StopAll(n)
					w.Grow(1)
					time.Sleep(3 * time.Second)
					if err := w.AllProtected(); err != nil || w.Laggards() > 0 || took > 20*time.Second {
						w.Fail("the stop of %s took %v, with %d slow standbys: %v", n.Name, took, w.Laggards(), err)
					}
				}
				w.CheckCalm(true)
				w.CheckHistories()
			})
		})
	}
}
