package cluster

import (
	"strings"
	"testing"
	"time"
)

// Clusters with the same secret and different names stay apart, and the node that is turned away says why.
func TestClusterNames(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) { c.ClusterName = "production" }
		w.grow(2)
		for _, name := range []string{"", "staging"} {
			w.change = func(c *Config) { c.ClusterName, c.Join = name, c.Join[:2] }
			n := w.add()
			time.Sleep(10 * time.Second)
			if err := n.unready(); err == nil || !strings.Contains(err.Error(), "cluster name") {
				w.fail("a node of cluster %q: %v", name, err)
			}
		}
		if others := w.nodes[0].peers.Others(); len(others) != 1 {
			w.fail("production has the other nodes %v", others)
		}
	})
}

// Nodes behind one load balancer share a public URL, so a redirect would lead nowhere: they proxy.
func TestEqualPublicURLsImplyProxying(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) { c.Public = "ws://" + w.net.Host("n1").Addr(8080) } // it always picks n1
		w.grow(3)
		for range 6 {
			w.create(w.anyNode(w.rng), 2)
		}
		time.Sleep(3 * time.Second)
		w.checkCalm(true)
		w.stopAll(w.nodes[2])
		time.Sleep(6 * time.Second)
		for _, m := range w.matches {
			w.checkPlaying(m, true)
		}
	})
}
