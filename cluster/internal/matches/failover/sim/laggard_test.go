package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// A standby that is further away than a tick lasts, but near enough to be taken for one, acknowledges always too late.
// Players must see the match all the same.
func TestSimStandbyTooFarAway(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Games[0].Hz = 30 }
		w.Grow(3)
		w.Net.Latency(simnet.Between(24*time.Millisecond, 26*time.Millisecond))
		m := w.Create(w.Nodes[0], 1)
		if !w.Eventually(10*time.Second, func() bool { return w.Laggards() > 0 }) {
			w.Fail("the slow standby is not given up%s", w.Dump(m))
		}
		time.Sleep(5 * time.Second)
		p := m.Players[0]
		p.Mu.Lock()
		defer p.Mu.Unlock()
		if len(p.Frames) < 100 {
			w.Fail("%d frames", len(p.Frames))
		}
	})
}

// A node that was too slow as standby may still vote: with three nodes there is no other witness.
func TestSimSlowStandbyIsWitness(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		if !w.Eventually(5*time.Second, func() bool {
			s, v, _ := w.Nodes[0].Scheduler.Companions("m", scheduler.Want{Slow: []string{w.Nodes[1].ID}, Standby: true,
				Witness: true})
			return s == w.Nodes[2].ID && v == w.Nodes[1].ID
		}) {
			w.Fail("no standby and witness")
		}
	})
}
