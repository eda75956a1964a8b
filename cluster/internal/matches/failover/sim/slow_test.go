package sim

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// TestSimSlowStandby: two nodes, and for a while (a round trip takes longer than a tick) each is too far from the other
// for a standby. The match goes on alone, says why, and is protected again soon after a short while of that; a long one
// costs few gaps.
func TestSimSlowStandby(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Conditions = simtest.Easy // the latencies below are for its ticks
		w.Change = func(c *cluster.Config) { c.TwoNodes = cluster.TwoNodesAvailable }
		w.Grow(2)
		m := w.Create(w.AnyNode(w.Rand), 2)
		if !w.Eventually(5*time.Second, func() bool { return w.AllProtected() == nil }) {
			w.Fail("at first: %v", w.AllProtected())
		}
		near, far := simnet.Between(100*time.Microsecond, 2*time.Millisecond), simnet.Between(65*time.Millisecond,
			70*time.Millisecond)
		time.Sleep(time.Second)

		w.Net.Latency(far)
		if !w.Eventually(3*time.Second, func() bool { return reason(w, m) == failover.ReasonSlowStandby }) {
			w.Fail("far away: %q%s", reason(w, m), w.Dump(m))
		}
		w.Net.Latency(near)
		if !w.Eventually(failover.BackoffFirst*time.Millisecond+2*time.Second,
			func() bool { return w.AllProtected() == nil }) {
			w.Fail("a hiccup: %v%s", w.AllProtected(), w.Dump(m))
		}
		if r := reason(w, m); r != "" {
			w.Fail("protected, and says %q", r)
		}

		before := w.Laggards()
		w.Net.Latency(far)
		time.Sleep(time.Minute)
		if n := w.Laggards() - before; n < 2 || n > 4 {
			w.Fail("given up %d times within a minute", n)
		}
		w.Net.Latency(near)
		if !w.Eventually(failover.BackoffMax*time.Millisecond+2*time.Second,
			func() bool { return w.AllProtected() == nil }) {
			w.Fail("in the end: %v%s", w.AllProtected(), w.Dump(m))
		}
		time.Sleep(5 * time.Second)
		w.CheckCalm(true)
		w.CheckHistories()
	})
}

// reason is what the API says why a match is not protected.
func reason(w *simtest.World, m *simtest.Match) string {
	for _, n := range w.Hosts(m) {
		if h := n.Host.Get(m.ID); h != nil {
			p, _ := h.Protection()
			return p.Text
		}
	}
	return "nobody has it"
}

// costlyLedger is a ledger whose steps take time.
type costlyLedger struct {
	game.Match
	cost func() time.Duration
}

func (m costlyLedger) Step(t *game.Tick) {
	time.Sleep(m.cost())
	m.Match.Step(t)
}

// withCost makes the steps of a node's game take time. cost gets the number of copies that the node has made so far.
func withCost(config *cluster.Config, cost func(copies int32) time.Duration) {
	var copies atomic.Int32
	create := config.Games[0].New
	config.Games[0].New = func(s game.Setup) (game.Match, error) {
		copies.Add(1)
		match, err := create(s)
		return costlyLedger{match, func() time.Duration { return cost(copies.Load()) }}, err
	}
}

// longestGap returns the longest time without a frame that ended after since, or has not ended.
func longestGap(p *simtest.Player, since time.Time) time.Duration {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	gap := time.Since(p.Frames[len(p.Frames)-1].At)
	for i, f := range p.Frames[1:] {
		if f.At.After(since) {
			gap = max(gap, f.At.Sub(p.Frames[i].At))
		}
	}
	return gap
}

// costlyMatch starts a node with a match, and two more nodes. A step takes the given times on them until relieve is
// called. With early, it does so before the two have joined.
func costlyMatch(w *simtest.World, owner, others time.Duration, early bool) (m *simtest.Match, relieve func()) {
	var loaded atomic.Bool
	w.Conditions.Churn = true // the others are to replay it
	w.Change = func(config *cluster.Config) {
		cost := others
		if w.Started == 1 {
			cost = owner
		}
		withCost(config, func(int32) time.Duration {
			if !loaded.Load() {
				return 0
			}
			return cost
		})
	}
	w.Grow(1)
	m = w.Create(w.Nodes[0], 2)
	if loaded.Store(early); early {
		time.Sleep(3*time.Second + w.UpTo(3*time.Second))
	}
	w.Grow(2)
	loaded.Store(true)
	return m, func() { loaded.Store(false) }
}

// A stop migrates a match even if the other nodes replay its ticks no faster than the owner steps them, as in an
// overloaded cluster. Its players see only a short pause.
func TestSimStopBesideSlowNodes(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct{ owner, others time.Duration }{ // of a tick of 100 ms
		"all too slow":      {150 * ms, 150 * ms},
		"others too slow":   {50 * ms, 130 * ms},
		"others far slower": {50 * ms, 300 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Share(t, 1, 10, func(w *simtest.World) {
				m, relieve := costlyMatch(w, c.owner, c.others, w.Rand.IntN(2) == 0)
				time.Sleep(5*time.Second + w.UpTo(20*time.Second))
				began := time.Now()
				w.Stop(w.Nodes[0], 30*time.Second)
				<-w.Nodes[0].Exited
				if relieve(); len(w.Hosts(m)) != 1 {
					w.Fail("the match was not migrated in %v", time.Since(began))
				}
				time.Sleep(5 * time.Second)
				w.CheckPlaying(m, false)
				w.CheckHistories()
				if gap := longestGap(m.Players[0], began); gap > 2*time.Second {
					w.Fail("no frame for %v", gap)
				}
			})
		})
	}
}

// A node that replays a match exactly as fast as its owner steps it becomes its standby, however old its first
// snapshot was.
func TestSimEquallySlowStandby(t *testing.T) {
	simtest.Share(t, 3, 10, func(w *simtest.World) {
		m, relieve := costlyMatch(w, 150*time.Millisecond, 150*time.Millisecond, true)
		if !w.Eventually(5*time.Second, func() bool { return w.AllProtected() == nil }) {
			w.Fail("%v%s", w.AllProtected(), w.Dump(m))
		}
		relieve()
		time.Sleep(3 * time.Second)
		w.CheckHistories()
	})
}

// A match that waits for a slow target runs on if that target hangs.
func TestSimMoveToHangingTarget(t *testing.T) {
	simtest.Share(t, 2, 10, func(w *simtest.World) {
		w.Conditions.Churn = true // the target is to replay the match
		w.Grow(3)
		m := w.Create(w.Nodes[0], 2)
		time.Sleep(2 * time.Second)
		var first atomic.Int32
		var hung atomic.Bool
		w.Change = func(config *cluster.Config) {
			withCost(config, func(copies int32) time.Duration {
				if first.CompareAndSwap(0, copies); copies > first.Load() && !hung.Swap(true) { // the second snapshot
					return 12 * time.Second
				}
				return 130 * time.Millisecond
			})
		}
		w.Grow(1)
		owner := w.Hosts(m)[0].Node
		match := nodetest.Inside(owner).Host.Get(m.ID)
		if !w.Eventually(5*time.Second, func() bool { tick, _ := match.Clock(); return tick%20 == 15 }) {
			w.Fail("the last checkpoint is never 15 ticks old")
		}
		began := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), failover.MoveTime)
		defer cancel()
		err := nodetest.Inside(owner).Failover.Move(ctx, match, w.Nodes[3].ID)
		time.Sleep(20 * time.Second)
		if gap := longestGap(m.Players[0], began); !hung.Load() || gap > 3*time.Second {
			w.Fail("the target hung: %v; no frame for %v; the move returned %v", hung.Load(), gap, err)
		}
		w.CheckHistories()
	})
}

// A match that is waiting for a slow target when the grace period runs out continues or gets a result.
func TestSimGraceEndsWhileWaiting(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 8, 10, func(w *simtest.World) {
		w.Conditions.Churn = true // the target is to replay the match
		w.UseDisks(false)
		disks := w.Change
		var loaded atomic.Bool
		w.Change = func(config *cluster.Config) {
			disks(config)
			owner := w.Started == 1
			var first atomic.Int32
			withCost(config, func(copies int32) time.Duration {
				switch first.CompareAndSwap(0, copies); {
				case owner || !loaded.Load():
					return 0
				case copies > first.Load()+2:
					return 4 * time.Second
				}
				return 300 * time.Millisecond
			})
		}
		w.Grow(1)
		w.Create(w.Nodes[0], 2)
		loaded.Store(true)
		time.Sleep(3 * time.Second)
		w.Grow(2)
		time.Sleep(w.UpTo(5 * time.Second))
		w.Stop(w.Nodes[0], 3*time.Second+w.UpTo(9*time.Second))
		<-w.Nodes[0].Exited
		loaded.Store(false)
		w.Disks.CheckAccounts()
	})
}

// A standby gets the patience of a heavy match from the first tick of each owner on.
func TestSimHeavyMatchKeepsItsFirstStandby(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Conditions = simtest.Conditions{Hz: 5, Load: 0.6, Churn: true}
		r := prepareStep(w, plannedStep{nodes: 4, load: 500 * time.Millisecond})
		time.Sleep(3 * time.Second)
		dropped := w.Laggards()
		w.StopAll(r.nodes[asOwner])
		time.Sleep(3 * time.Second)
		if dropped += w.Laggards(); dropped > 0 {
			w.Fail("%d standbys were dropped as too slow", dropped)
		}
	})
}
