package sim

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/memory"
	"github.com/overtime-server/overtime/cluster/internal/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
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
			if _, err := w.EnterAs(n.Machine, n, "ga", "realm", "town"); !memory.IsShort(err) || w.Awake() > 0 {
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
