package cluster_test

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// Nodes whose wire versions are further apart stay apart, and both say why.
func TestDistantWireVersions(t *testing.T) {
	t.Parallel()
	var log logtest.Buffer
	secret := ""
	nodes := nodetest.StartCluster(t, 2, func(i int, c *cluster.Config) {
		nodetest.Speaks(c, cluster.WireVersion+uint8(i))
		secret, c.Log = c.SecretFile, slog.New(slog.NewTextHandler(&log, nil))
	})
	var own logtest.Buffer
	late := nodetest.Start(t, func(c *cluster.Config) {
		nodetest.Speaks(c, cluster.WireVersion+2)
		c.Gossip, c.SecretFile, c.Join = "127.0.0.1:0", secret, []string{nodetest.Inside(nodes[0]).Peers.Members().Addr(), nodetest.Inside(nodes[1]).Peers.Members().Addr()}
		c.Log = slog.New(slog.NewTextHandler(&own, nil))
	})
	nodetest.Eventually(t, "both sides say why", func() bool {
		return log.Has(fmt.Sprintf("uses wire version %d", cluster.WireVersion+2)) &&
			own.Has(fmt.Sprintf("uses wire version %d", cluster.WireVersion))
	})
	nodetest.Eventually(t, "those who are near each other are together", func() bool {
		return len(nodetest.Inside(nodes[0]).Peers.Others()) == 1 && len(nodetest.Inside(nodes[1]).Peers.Others()) == 1
	})
	if known := nodetest.Inside(late).Peers.Others(); len(known) > 0 {
		t.Errorf("the third knows %v", known)
	}
	if a := nodetest.Do(t, "GET", late.URL()+"/readyz", ""); a.Status != 503 {
		t.Errorf("a node that was not let in is ready: %d", a.Status)
	}
}

// A node before the previous release is refused whichever of the two joins the other, and the log says what to do.
func TestEarlyReleasesAreRefused(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		wire, format uint8
		oldJoins     bool
	}{
		{1, 0, false}, {4, 7, true}, {7, 10, false}, {8, 11, false}, {8, 11, true}, {9, 11, false}, {9, 11, true},
	} {
		var log logtest.Buffer
		configure := func(c *cluster.Config, old bool) {
			if old {
				nodetest.Env(c).Gossip = func(m *member.Config) {
					m.Meta.Wire, m.Meta.Format, m.Admit = x.wire, x.format, nil
					if x.format == 11 { // once confirmed, v0.10.0 announces 9, and accepts the same versions as before
						m.WireMin, m.WireMax = 7, 9
					}
				}
			} else {
				c.Log = slog.New(slog.NewTextHandler(&log, nil))
			}
		}
		secret := ""
		seed := nodetest.StartCluster(t, 1, func(_ int, c *cluster.Config) {
			configure(c, !x.oldJoins)
			secret = c.SecretFile
		})[0]
		n, ready := nodetest.Start(t, func(c *cluster.Config) {
			configure(c, x.oldJoins)
			c.Gossip, c.SecretFile = "127.0.0.1:0", secret
			c.Join = []string{nodetest.Inside(seed).Peers.Members().Addr()}
		}), 503
		old := seed
		if x.oldJoins {
			n, old, ready = seed, n, 200
		}
		nodetest.Eventually(t, "the log says what to do", func() bool { return log.Has("first upgrade it to") })
		status, others := nodetest.Do(t, "GET", n.URL()+"/readyz", "").Status, nodetest.Inside(n).Peers.Others()
		if status != ready || len(others) > 0 {
			t.Errorf("%+v: the node answers /readyz with %d, and knows %v", x, status, others)
		}
		members := nodetest.Inside(old).Peers.Members()
		nodetest.Eventually(t, "the old node refuses too", func() bool { return members.Stats().RefusedWire > 0 })
		if listed := members.View().Nodes; len(listed) != 1 {
			t.Errorf("%+v: the old node lists %v", x, listed)
		}
	}
}
