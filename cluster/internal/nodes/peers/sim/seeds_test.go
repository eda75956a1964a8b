package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Clusters with the same secret and different names stay apart, and the node that is turned away says why.
func TestSimClusterNames(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.ClusterName = "production" }
		w.Grow(2)
		for _, name := range []string{"", "staging"} {
			w.Change = func(c *cluster.Config) { c.ClusterName, c.Join = name, c.Join[:2] }
			n := w.Add()
			time.Sleep(10 * time.Second)
			if err := n.Unready(); err == nil || !strings.Contains(err.Error(), "cluster name") {
				w.Fail("a node of cluster %q: %v", name, err)
			}
		}
		if others := w.Nodes[0].Peers.Others(); len(others) != 1 {
			w.Fail("production has the other nodes %v", others)
		}
	})
}

// Nodes behind one load balancer share a public URL, so a redirect would lead nowhere: they proxy.
func TestSimEqualPublicURLsImplyProxying(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Public = "ws://" + w.Net.Host("n1").Addr(8080) } // it always picks n1
		w.Grow(3)
		for range 6 {
			w.Create(w.AnyNode(w.Rand), 2)
		}
		time.Sleep(3 * time.Second)
		w.CheckCalm(true)
		w.StopAll(w.Nodes[2])
		time.Sleep(6 * time.Second)
		for _, m := range w.Matches {
			w.CheckPlaying(m, true)
		}
	})
}
