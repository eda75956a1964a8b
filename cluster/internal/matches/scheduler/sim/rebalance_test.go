package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// fill creates matches, of which every third has a player.
func fill(w *simtest.World, matches int) {
	for i := range matches {
		w.Create(w.AnyNode(w.Rand), max(0, 1-i%3))
	}
	time.Sleep(2 * time.Second)
}

func rebalanced(w *simtest.World) (moves uint64) {
	for _, n := range w.Alive() {
		c := n.Operator.Counters().Cluster
		moves += c.Totals["rebalanced_matches"] + c.Totals["rebalanced_standbys"]
		if failed := c.Errors["rebalance_failed"]; failed > 0 {
			w.Fail("%d moves of node %s have failed", failed, n.ID)
		}
	}
	return moves
}

// wantEven waits until the nodes have about as many matches as each other.
func wantEven(w *simtest.World) {
	wantSpread(w, "matches", func(n *simtest.Node) int { return n.Host.Count() })
}

func wantSpread(w *simtest.World, what string, count func(*simtest.Node) int) {
	var counts []int
	even := w.Eventually(time.Minute, func() bool {
		counts = nil
		total := 0
		for _, n := range w.Alive() {
			counts = append(counts, count(n))
			for _, m := range n.Host.All() {
				if p, _ := m.Protection(); p.Copied {
					total++
				}
			}
		}
		return total == len(w.Matches) && slices.Max(counts)-slices.Min(counts) <= 2
	})
	if time.Sleep(2 * time.Second); !even {
		w.Fail("the nodes have %v %s", counts, what)
	}
}

func TestSimLoadEvensOutAfterADeploy(t *testing.T) {
	for _, size := range []int{2, 3} {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				w.Grow(size)
				fill(w, 4*size)
				for _, n := range w.Alive() {
					w.StopAll(n)
					w.Grow(1)
					time.Sleep(3 * time.Second)
				}
				wantEven(w)
				wantSpread(w, "copies", func(n *simtest.Node) int { return n.Failover.Copies() })
				if moves := rebalanced(w); !testing.Short() {
					if time.Sleep(2 * time.Minute); rebalanced(w) != moves {
						w.Fail("%d moves in a cluster that is even", rebalanced(w)-moves)
					}
				}
				for _, m := range w.Matches {
					w.CheckPlaying(m, true)
				}
				w.CheckHistories()
			})
		})
	}
}

// While the load evens out after a failover, and over new nodes, no match has its state in one zone only.
func TestSimRebalancingKeepsZonesApart(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growZones(w, "abc")
		fill(w, 15)
		w.Kill(w.Nodes[0])
		time.Sleep(2 * time.Second)
		growZones(w, "abc")
		wantSpread(w, "matches", func(n *simtest.Node) int {
			for _, m := range n.Host.All() {
				if p, _ := m.Protection(); p.Standby != "" && w.ByID(p.Standby).Config.Zone == n.Config.Zone {
					w.Fail("match %s has its standby in the zone of its owner", m.ID())
				}
			}
			return n.Host.Count()
		})
		time.Sleep(20 * time.Second)
		wantThreeZones(w, fmt.Sprintf("after %d moves", rebalanced(w)))
		w.CheckHistories()
	})
}

func TestSimRebalancingLeavesOutUnsuitableNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(3)
		fill(w, 12)
		for _, w.Change = range []func(*cluster.Config){
			func(c *cluster.Config) { c.Region = "far" },
			func(c *cluster.Config) { c.Games[0].Loads = []uint32{c.Games[0].Version}; c.Games[0].Version++ },
			func(c *cluster.Config) { limitMemory(c).percent.Store(75) },
			nil,
		} {
			w.Grow(1)
		}
		drained := w.Nodes[6]
		w.Operate(202, "POST", "/v1/nodes/"+drained.ID+"/drain", nil)
		if time.Sleep(15 * time.Second); rebalanced(w) > 0 {
			w.Fail("%d moves", rebalanced(w))
		}
		w.Operate(204, "DELETE", "/v1/nodes/"+drained.ID+"/drain", nil)
		if !w.Eventually(15*time.Second, func() bool { return drained.Host.Count() == 2 }) {
			w.Fail("%d matches after the drain was undone", drained.Host.Count())
		}
	})
}

// A stop or a crash of any node in the middle of a move loses nothing.
func TestSimStopsDuringRebalancing(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.Grow(3)
		fill(w, 12)
		for i := range 8 {
			if n := w.AnyNode(w.Rand); i%2 == 0 {
				w.StopAll(n)
			} else {
				w.Kill(n)
			}
			w.Grow(1)
			time.Sleep(5 * time.Second)
			w.AwaitRebalancing(5 * time.Second)
			time.Sleep(w.UpTo(10 * w.Conditions.Tick()))
		}
		time.Sleep(90 * time.Second)
		w.CheckCalm(true)
		w.CheckHistories()
	})
}
