package sim

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// simPlans are what operators do: they move matches, and drain nodes and replace them.
var simPlans = []simtest.Fault{
	{Name: "move", Do: func(w *simtest.World) func() {
		m, to := w.Matches[w.Rand.IntN(len(w.Matches))], w.Pick(2)
		hosts := w.Hosts(m)
		if len(hosts) == 0 || to == nil || to == hosts[0] {
			return nil
		}
		h := hosts[0].Host.Get(m.ID)
		w.Stopping.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), failover.MoveTime)
			defer cancel()
			_ = hosts[0].Failover.Move(ctx, h, to.ID) // it may fail: the match goes on all the same
		})
		return func() {}
	}},
	{Name: "drain", Do: func(w *simtest.World) func() {
		n := w.Pick(simtest.LeastNodes + 1)
		if n == nil || n.Scheduler.Draining() {
			return nil
		}
		_ = n.Operator.Drain(context.Background(), n.ID)
		return func() {
			if !n.Dead && !n.Stopped {
				w.KillAndReplace(n)()
			}
		}
	}},
}

// TestSimOperator: matches are moved and nodes drained, first in peace, when nothing may be lost, then while things
// break.
func TestSimOperator(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		if w.Seed%2 == 0 {
			w.UseDisks(true)
		}
		w.Populate()
		w.Plans = simPlans
		names := []string{}
		for range 6 {
			if p := simPlans[w.Rand.IntN(len(simPlans))]; w.BreakOne(p) {
				names = append(names, p.Name)
			}
		}
		// the last one may have just begun
		time.Sleep(2 * failover.MoveTime)
		w.CheckCalm(true)
		names = append(names, w.Chaos(20*time.Second)...)
		if w.Disks != nil {
			w.Disks.CheckAccounts()
		}
		lost := 0
		w.Settle(func() { lost = w.CheckCalm(false) })
		w.CheckHistories()
		w.T.Logf("%s virtual, %d of %d matches lost, %d of %d players misled, %d left waiting, %v", w.Clock(), lost,
			len(w.Matches), w.Misled, len(w.Players), w.Waiting, names)
	})
}

// TestSimEndings: an operator ends matches while things break. Once that is answered they are over everywhere, go on
// nowhere, and the result is delivered. Every other match continues or has a result too.
func TestSimEndings(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.UseDisks(w.Seed%2 == 0)
		w.Grow(5)
		for range 6 {
			w.Create(w.AnyNode(w.Rand), 2)
		}
		time.Sleep(2 * time.Second)
		ended := make([]bool, len(w.Matches))
		var all sync.WaitGroup
		for i, m := range w.Matches {
			rng := w.Fork()
			all.Go(func() {
				time.Sleep(time.Duration(rng.Int64N(int64(15 * time.Second))))
				for try := 0; try < 20 && !ended[i]; try++ {
					if n := w.AnyNode(rng); n != nil {
						m.Asked = true
						ended[i] = w.End(n, m.ID, simtest.OverMessage) == nil
					}
					time.Sleep(500 * time.Millisecond)
				}
			})
		}
		names := w.Trouble(15*time.Second, "kill", "stop", "cut", "loss", "isolate", "partition")
		all.Wait()
		done := 0
		checkEndings := func() {
			done = 0
			for i, m := range w.Matches {
				if ended[i] {
					done++
					checkEnding(w, m)
				}
			}
		}
		w.Settle(checkEndings)
		w.Disks.CheckAccounts()
		w.Settle(checkEndings) // with all data folders back
		w.CheckHistories()
		w.T.Logf("%s virtual, %d of %d ends were answered, faults %v", w.Clock(), done, len(w.Matches), names)
	})
}

// checkEnding checks a match whose end was answered. Its players may wait while its result is only in a folder that is
// away.
func checkEnding(w *simtest.World, m *simtest.Match) {
	if hosts := w.Hosts(m); len(hosts) > 0 {
		w.Fail("match %s still runs on %d nodes%s", m.ID, len(hosts), w.Dump(m))
	}
	for _, n := range w.Alive() {
		if r, ok := n.Router.Record(m.ID); ok && r.Live() {
			w.Fail("match %s: %s has the record %+v", m.ID, n.Name, r)
		}
	}
	known := len(w.Disks.Away) == 0 || slices.ContainsFunc(w.Alive(), func(n *simtest.Node) bool {
		return n.Results.HasEnded(m.ID)
	})
	for _, p := range m.Players {
		if over, _ := p.Over(); !over && known {
			w.Fail("match %s is over, player %s was not told", m.ID, p.ID)
		}
	}
	w.Disks.WantOutcomes(m.ID, "finished")
}

// TestSimTwoNodes: what a cluster of two does under each setting. Silence ends no match and makes none run twice, also
// where each node is out of the other's reach: the owner goes on alone. When a node dies, those that it owned go on
// with the setting available, and are lost with the setting safe; all others go on.
func TestSimTwoNodes(t *testing.T) {
	for _, policy := range []cluster.TwoNodes{cluster.TwoNodesSafe, cluster.TwoNodesAvailable} {
		t.Run(string(policy), func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) { twoNodes(w, policy) })
		})
	}
}

func twoNodes(w *simtest.World, policy cluster.TwoNodes) {
	w.Change = func(c *cluster.Config) { c.TwoNodes = policy }
	w.Grow(2)
	for range 4 {
		w.Create(w.AnyNode(w.Rand), 2)
	}
	time.Sleep(3 * time.Second)
	names := []string{}
	for len(names) < 4 {
		f := simtest.Faults[w.Rand.IntN(len(simtest.Faults))]
		if f.Name != "cut" && f.Name != "loss" { // the others need more nodes
			f = simtest.Fault{Name: "pause", Do: func(w *simtest.World) func() {
				n := w.Pick(2)
				w.Pause(n, true)
				return func() { w.Pause(n, false) }
			}}
		}
		if mend := f.Do(w); mend != nil {
			names = append(names, f.Name)
			time.Sleep(time.Duration(w.Rand.Int64N(int64(4 * time.Second))))
			mend()
			time.Sleep(8 * time.Second)
		}
	}
	w.CheckEach(w.Matches)
	// a node that was slow again and again stands by after 30 s
	if policy == cluster.TwoNodesAvailable && !w.Eventually(40*time.Second,
		func() bool { return w.AllProtected() == nil }) {
		w.Fail("%v", w.AllProtected())
	}
	victim := w.Pick(2)
	var stay []*simtest.Match
	for _, m := range w.Matches {
		if h := w.Hosts(m); policy == cluster.TwoNodesAvailable || len(h) == 1 && h[0] != victim {
			stay = append(stay, m)
		}
	}
	w.Kill(victim)
	time.Sleep(3 * time.Second)
	w.Add()
	w.Settle(func() {
		for _, m := range w.Matches {
			if len(w.Hosts(m)) == 0 {
				w.CheckLost(m)
			}
		}
		w.CheckEach(stay)
	})
	w.CheckHistories()
	w.T.Logf("%s virtual, %d of %d matches went on, faults %v", w.Clock(), len(stay), len(w.Matches), names)
}
