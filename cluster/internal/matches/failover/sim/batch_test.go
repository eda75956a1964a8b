package sim

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// batches returns the number of different moments, in steps of 0.1 ms, at which a node's matches tick.
func batches(n *cluster.Node) int {
	moments := map[time.Duration]bool{}
	for _, m := range nodetest.Inside(n).Edge.Matches() {
		_, since := m.Clock()
		moments[since.Round(100*time.Microsecond)] = true
	}
	return len(moments)
}

// Matches tick together when they are new, and again after they came from other nodes by failover and by migration.
func TestSimBatchesSurviveFailoverAndRollingUpgrade(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		for range 9 {
			w.Create(w.Nodes[0], 1)
			time.Sleep(7 * time.Millisecond)
		}
		check := func(when string) {
			together := func() bool {
				for _, n := range w.Alive() {
					if batches(n.Node) > 1 {
						return false
					}
				}
				return w.AllProtected() == nil
			}
			if !w.Eventually(30*time.Second, together) {
				w.Fail("%s, matches do not tick together or are not protected: %v", when, w.AllProtected())
			}
		}
		check("at the start")
		w.Add()
		w.Kill(w.Nodes[0])
		check("after a failover")
		for _, old := range w.Nodes[1:3] {
			w.Add()
			time.Sleep(2 * time.Second)
			w.Stop(old, 10*time.Second)
		}
		check("after a rolling upgrade")
		w.Settle(func() { w.CheckCalm(true) }) // gossip may still take the killed node for alive
		w.CheckHistories()
	})
}

// A small snapshot goes over the link, since the TLS handshakes of many would add to an overload.
func TestSimSmallSnapshotsOpenNoConnection(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		var dials atomic.Int32
		w.Change = func(c *cluster.Config) {
			dial := nodetest.Env(c).Dial
			nodetest.Env(c).Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				dials.Add(1)
				return dial(ctx, network, addr)
			}
		}
		w.Grow(3)
		create := func(count int) {
			for range count {
				w.Create(w.Nodes[0], 0)
			}
			if !w.Eventually(3*time.Second, func() bool { return w.AllProtected() == nil }) {
				w.Fail("%v", w.AllProtected())
			}
		}
		create(3) // which brings all links up
		before := dials.Load()
		if create(6); before == 0 || dials.Load() != before {
			w.Fail("%d dials before six matches got their standbys, and %d after", before, dials.Load())
		}
	})
}
