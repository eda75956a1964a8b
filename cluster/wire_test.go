package cluster_test

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/logtest"
	"github.com/overtime-server/overtime/cluster/internal/nodetest"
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

// A node of v0.1.0 or v0.2.0 is refused, and the log names the release to upgrade through.
func TestEarlyReleasesAreRefused(t *testing.T) {
	t.Parallel()
	secret := ""
	old := nodetest.StartCluster(t, 1, func(_ int, c *cluster.Config) {
		nodetest.Speaks(c, cluster.Wire)
		secret = c.SecretFile
	})[0]
	var log logtest.Buffer
	n := nodetest.Start(t, func(c *cluster.Config) {
		c.Gossip, c.SecretFile, c.Join = "127.0.0.1:0", secret, []string{nodetest.Inside(old).Peers.Members().Addr()}
		c.Log = slog.New(slog.NewTextHandler(&log, nil))
	})
	nodetest.Eventually(t, "the log says what to do", func() bool { return log.Has("upgrade the whole cluster to v0.3.0 first") })
	if a := nodetest.Do(t, "GET", n.URL()+"/readyz", ""); a.Status != 503 || len(nodetest.Inside(old).Peers.Others()) > 0 {
		t.Errorf("the node answers /readyz with %d, and the old one knows %v", a.Status, nodetest.Inside(old).Peers.Others())
	}
}
