package sim

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// heap is as full as the test says.
type heap struct{ percent, cycles atomic.Int64 }

func (h *heap) Collect() { h.cycles.Add(1) }

func (h *heap) Read() memory.Reading {
	return memory.Reading{Limit: 100 << 20, Live: h.percent.Load() << 20, Cycles: h.cycles.Load()}
}

func limitMemory(c *cluster.Config) *heap {
	h := new(heap)
	nodetest.Env(c).Heap = h
	return h
}

func useMemory(percent int64, nodes ...*simtest.Node) {
	for _, n := range nodes {
		nodetest.Env(n.Config).Heap.(*heap).percent.Store(percent)
	}
}

func reportsMemory(w *simtest.World) bool {
	return slices.ContainsFunc(w.Problems(w.Alive()[0]), func(p simtest.Problem) bool { return p.Kind == "memory" })
}

func TestSimNodesShortOfMemoryKeepTheirMatches(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { limitMemory(c) }
		w.Grow(3)
		full := w.Nodes[0]
		useMemory(90, full)
		fill(w, 4)
		if err := w.AllProtected(); err != nil || full.Host.Count()+full.Failover.Copies() > 0 {
			w.Fail("the full node must be only a witness, and has %d matches and %d copies; %v",
				full.Host.Count(), full.Failover.Copies(), err)
		}
		if k := full.Operator.Counters(); k.CapacityUsed < 1 || k.MemoryRefusals == 0 || !reportsMemory(w) {
			w.Fail("capacity %v, %d refusals, problems %v", k.CapacityUsed, k.MemoryRefusals, w.Problems(full))
		}

		useMemory(90, w.Nodes...)
		status, answer := w.Call(full, "POST", "/v1/matches", "", "{}")
		if status != 503 || !strings.Contains(fmt.Sprint(answer), "not enough memory") {
			w.Fail("a new match: %d %v", status, answer)
		}
		w.Kill(w.Nodes[1])
		if time.Sleep(5 * time.Second); w.Nodes[2].Host.Count() != 4 || full.Failover.Copies() > 0 {
			w.Fail("after a failover: %d matches, %d copies", w.Nodes[2].Host.Count(), full.Failover.Copies())
		}

		useMemory(10, full, w.Nodes[2])
		if time.Sleep(15 * time.Second); full.Failover.Copies() == 0 || reportsMemory(w) {
			w.Fail("with free memory: %d copies, problems %v", full.Failover.Copies(), w.Problems(full))
		}
		fill(w, 1)
		w.CheckHistories()
	})
}

func TestSimWorldsWakeOnlyWithEnoughMemory(t *testing.T) {
	for _, single := range []bool{true, false} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := sim.OpenRealm(single, false)
			adjust := w.Adjust
			if w.Adjust = func(c *cluster.Config) { adjust(c); limitMemory(c) }; single {
				w.Boot("")
			} else {
				w.Grow(3)
			}
			id, n := w.Found("town", 7), w.Nodes[0]
			w.UntilAllSleep()
			useMemory(75, w.Nodes...)
			_, err := w.EnterAs(n.Machine, n, "ga", "realm", "town")
			if !strings.Contains(fmt.Sprint(err), "the servers are full") || w.Awake() > 0 {
				w.Fail("single %v: %v; %d worlds are awake", single, err, w.Awake())
			}
			if refused := n.Operator.Counters().EntriesRefused; refused["server-full"] != 1 {
				w.Fail("single %v: refused entries: %v", single, refused)
			}
			useMemory(10, w.Nodes[len(w.Nodes)-1])
			w.WantWorld("town", id, 7)
		})
	}
}

const largeState = 128 << 10

// largeLedger is a ledger with a saved state of largeState bytes.
type largeLedger struct{ game.Match }

func (m largeLedger) Save(b []byte) []byte {
	return m.Match.Save(append(b, make([]byte, largeState)...))
}
func (m largeLedger) Load(b []byte) error { return m.Match.Load(b[largeState:]) }

// nodeHeap has what a node's large ledgers and their copies took at the last collection.
type nodeHeap struct {
	node         atomic.Pointer[simtest.Node]
	live, cycles atomic.Int64
}

func (h *nodeHeap) Collect() {
	if n := h.node.Load(); n != nil {
		h.live.Store(int64(8*n.Host.Count()+3*n.Failover.Copies()) * largeState)
	}
	h.cycles.Add(1)
}

func (h *nodeHeap) Read() memory.Reading {
	return memory.Reading{Limit: 100 * largeState, Live: h.live.Load(), Cycles: h.cycles.Load()}
}

// A cluster that has taken all the matches it can keeps them through a deploy, and ends protected and even.
func TestSimDeployWithFullMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, pause := range []time.Duration{0, 40 * time.Second} {
		simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
			w.Conditions.Hz = 5
			w.Change = func(c *cluster.Config) {
				ledger := c.Games[0].New
				c.Games[0].New = func(s game.Setup) (game.Match, error) {
					m, err := ledger(s)
					return largeLedger{m}, err
				}
				nodetest.Env(c).Heap = new(nodeHeap)
			}
			add := func() {
				n := w.Add()
				nodetest.Env(n.Config).Heap.(*nodeHeap).node.Store(n)
				w.Grow(0)
			}
			wantSettled := func(when string) {
				w.AwaitBalance()
				var counts []int
				for _, n := range w.Alive() {
					counts = append(counts, n.Host.Count())
				}
				if err := w.AllProtected(); err != nil || slices.Max(counts)-slices.Min(counts) > 2 {
					w.Fail("%s: the nodes run %v matches; %v", when, counts, err)
				}
			}
			for range 3 {
				add()
			}
			for slices.ContainsFunc(w.Nodes, func(n *simtest.Node) bool { return n.Operator.Counters().CapacityUsed < 1 }) {
				w.Create(w.Nodes[0], 1)
				time.Sleep(5 * time.Second)
			}
			wantSettled("when full")
			for i, n := range w.Alive() {
				w.StopAll(n)
				add()
				if pause > 0 || i == 2 {
					time.Sleep(40 * time.Second)
					wantSettled(fmt.Sprint("with pauses of ", pause, ", after ", n.Name))
				}
			}
			w.CheckHistories()
		})
	}
}
