package cluster

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/simnet"
	"github.com/overtime-server/overtime/game"
)

// TestSimSlowStandby: two nodes, and for a while (a round trip takes longer than a tick) each is too far from the other for a standby. The match goes on alone, says why, and is
// protected again soon after a short while of that; a long one costs few gaps.
func TestSimSlowStandby(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.change = func(c *Config) { c.TwoNodes = TwoNodesAvailable }
		w.grow(2)
		m := w.create(w.anyNode(w.rng), 2)
		if !w.eventually(5*time.Second, func() bool { return w.allProtected() == nil }) {
			w.fail("at first: %v", w.allProtected())
		}
		near, far := simnet.Between(100*time.Microsecond, 2*time.Millisecond), simnet.Between(65*time.Millisecond, 70*time.Millisecond)
		time.Sleep(time.Second)

		w.net.Latency(far)
		if !w.eventually(3*time.Second, func() bool { return w.reason(m) == failover.ReasonSlowStandby }) {
			w.fail("far away: %q%s", w.reason(m), w.dump(m))
		}
		w.net.Latency(near)
		if !w.eventually(failover.BackoffFirst*time.Millisecond+2*time.Second, func() bool { return w.allProtected() == nil }) {
			w.fail("a hiccup: %v%s", w.allProtected(), w.dump(m))
		}
		if r := w.reason(m); r != "" {
			w.fail("protected, and says %q", r)
		}

		before := w.laggards()
		w.net.Latency(far)
		time.Sleep(time.Minute)
		if n := w.laggards() - before; n < 2 || n > 4 {
			w.fail("given up %d times within a minute", n)
		}
		w.net.Latency(near)
		if !w.eventually(failover.BackoffMax*time.Millisecond+2*time.Second, func() bool { return w.allProtected() == nil }) {
			w.fail("in the end: %v%s", w.allProtected(), w.dump(m))
		}
		time.Sleep(5 * time.Second)
		w.checkCalm(true)
		w.checkHistories()
	})
}

// reason is what the API says why a match is not protected.
func (w *simWorld) reason(m *simMatch) string {
	for _, n := range w.hosts(m) {
		if h := n.Node.host.Get(m.id); h != nil {
			p, _ := h.Protection()
			return p.Text
		}
	}
	return "nobody has it"
}

// laggards counts the standbys that were given up for being slow.
func (w *simWorld) laggards() (count uint64) {
	for _, n := range w.alive() {
		count += clusterErrors(n.Node)["duty_laggard"]
	}
	return count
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
func withCost(config *Config, cost func(copies int32) time.Duration) {
	var copies atomic.Int32
	create := config.Games[0].New
	config.Games[0].New = func(s game.Setup) (game.Match, error) {
		copies.Add(1)
		match, err := create(s)
		return costlyLedger{match, func() time.Duration { return cost(copies.Load()) }}, err
	}
}

// longestGap returns the longest time without a frame that ended after since, or has not ended.
func (p *simPlayer) longestGap(since time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	gap := time.Since(p.frames[len(p.frames)-1].at)
	for i, f := range p.frames[1:] {
		if f.at.After(since) {
			gap = max(gap, f.at.Sub(p.frames[i].at))
		}
	}
	return gap
}

// costlyMatch starts a node with a match, and two more nodes. A step takes the given times on them until relieve is
// called. With early, it does so before the two have joined.
func (w *simWorld) costlyMatch(owner, others time.Duration, early bool) (m *simMatch, relieve func()) {
	var loaded atomic.Bool
	w.change = func(config *Config) {
		cost := others
		if w.started == 1 {
			cost = owner
		}
		withCost(config, func(int32) time.Duration {
			if !loaded.Load() {
				return 0
			}
			return cost
		})
	}
	w.grow(1)
	m = w.create(w.nodes[0], 2)
	if loaded.Store(early); early {
		time.Sleep(3*time.Second + w.upTo(3*time.Second))
	}
	w.grow(2)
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
			share(t, 1, 10, func(w *simWorld) {
				m, relieve := w.costlyMatch(c.owner, c.others, w.rng.IntN(2) == 0)
				time.Sleep(5*time.Second + w.upTo(20*time.Second))
				began := time.Now()
				w.stop(w.nodes[0], 30*time.Second)
				<-w.nodes[0].exited
				if relieve(); len(w.hosts(m)) != 1 {
					w.fail("the match was not migrated in %v", time.Since(began))
				}
				time.Sleep(5 * time.Second)
				w.checkPlaying(m, false)
				w.checkHistories()
				if gap := m.players[0].longestGap(began); gap > 2*time.Second {
					w.fail("no frame for %v", gap)
				}
			})
		})
	}
}

// A node that replays a match exactly as fast as its owner steps it becomes its standby, however old its first
// snapshot was.
func TestSimEquallySlowStandby(t *testing.T) {
	share(t, 3, 10, func(w *simWorld) {
		m, relieve := w.costlyMatch(150*time.Millisecond, 150*time.Millisecond, true)
		if !w.eventually(5*time.Second, func() bool { return w.allProtected() == nil }) {
			w.fail("%v%s", w.allProtected(), w.dump(m))
		}
		relieve()
		time.Sleep(3 * time.Second)
		w.checkHistories()
	})
}

// A match that waits for a slow target runs on if that target hangs.
func TestSimMoveToHangingTarget(t *testing.T) {
	share(t, 2, 10, func(w *simWorld) {
		w.grow(3)
		m := w.create(w.nodes[0], 2)
		time.Sleep(2 * time.Second)
		var first atomic.Int32
		var hung atomic.Bool
		w.change = func(config *Config) {
			withCost(config, func(copies int32) time.Duration {
				if first.CompareAndSwap(0, copies); copies > first.Load() && !hung.Swap(true) { // the second snapshot
					return 12 * time.Second
				}
				return 130 * time.Millisecond
			})
		}
		w.grow(1)
		owner := w.hosts(m)[0].Node
		match := owner.host.Get(m.id)
		if !w.eventually(5*time.Second, func() bool { tick, _ := match.Clock(); return tick%20 == 15 }) {
			w.fail("the last checkpoint is never 15 ticks old")
		}
		began := time.Now()
		ctx, cancel := context.WithTimeout(context.Background(), failover.MoveTime)
		defer cancel()
		err := owner.failover.Move(ctx, match, w.nodes[3].id)
		time.Sleep(20 * time.Second)
		if gap := m.players[0].longestGap(began); !hung.Load() || gap > 3*time.Second {
			w.fail("the target hung: %v; no frame for %v; the move returned %v", hung.Load(), gap, err)
		}
		w.checkHistories()
	})
}

// A match that is waiting for a slow target when the grace period runs out continues or gets a result.
func TestSimGraceEndsWhileWaiting(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	share(t, 8, 10, func(w *simWorld) {
		w.useDisks(false)
		disks := w.change
		var loaded atomic.Bool
		w.change = func(config *Config) {
			disks(config)
			owner := w.started == 1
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
		w.grow(1)
		w.create(w.nodes[0], 2)
		loaded.Store(true)
		time.Sleep(3 * time.Second)
		w.grow(2)
		time.Sleep(w.upTo(5 * time.Second))
		w.stop(w.nodes[0], 3*time.Second+w.upTo(9*time.Second))
		<-w.nodes[0].exited
		loaded.Store(false)
		w.disks.checkAccounts()
	})
}
