package cluster

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// batches returns the number of different moments, in steps of 0.1 ms, at which a node's matches tick.
func batches(n *Node) int {
	moments := map[time.Duration]bool{}
	for _, m := range n.edge.Matches() {
		_, since := m.Clock()
		moments[since.Round(100*time.Microsecond)] = true
	}
	return len(moments)
}

// Matches tick together when they are new, and again after they came from other nodes by failover and by migration.
func TestBatchesSurviveFailoverAndRollingUpgrade(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.grow(3)
		for range 9 {
			w.create(w.nodes[0], 1)
			time.Sleep(7 * time.Millisecond)
		}
		check := func(when string) {
			together := func() bool {
				for _, n := range w.alive() {
					if batches(n.Node) > 1 {
						return false
					}
				}
				return w.allProtected() == nil
			}
			if !w.eventually(30*time.Second, together) {
				w.fail("%s, matches do not tick together or are not protected: %v", when, w.allProtected())
			}
		}
		check("at the start")
		w.add()
		w.kill(w.nodes[0])
		check("after a failover")
		for _, old := range w.nodes[1:3] {
			w.add()
			time.Sleep(2 * time.Second)
			w.stop(old, 10*time.Second)
		}
		check("after a rolling upgrade")
		w.settle(func() { w.checkCalm(true) }) // gossip may still take the killed node for alive
		w.checkHistories()
	})
}

// A small snapshot goes over the link, since the TLS handshakes of many would add to an overload.
func TestSmallSnapshotsOpenNoConnection(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		var dials atomic.Int32
		w.change = func(c *Config) {
			dial := c.net.dial
			c.net.dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				dials.Add(1)
				return dial(ctx, network, addr)
			}
		}
		w.grow(3)
		create := func(count int) {
			for range count {
				w.create(w.nodes[0], 0)
			}
			if !w.eventually(3*time.Second, func() bool { return w.allProtected() == nil }) {
				w.fail("%v", w.allProtected())
			}
		}
		create(3) // which brings all links up
		before := dials.Load()
		if create(6); before == 0 || dials.Load() != before {
			w.fail("%d dials before six matches got their standbys, and %d after", before, dials.Load())
		}
	})
}
