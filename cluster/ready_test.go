package cluster

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/simnet"
)

// A node that finds none of the others is not ready, and says why everywhere. When one is there it is; where a match may run twice anyhow it begins
// alone.
func TestNotReadyWithoutTheOthers(t *testing.T) {
	for _, policy := range []TwoNodes{TwoNodesSafe, TwoNodesAvailable} {
		simulate(t, 1, func(w *simWorld) {
			log := &lines{}
			absent := w.net.Host("absent").Addr(simnet.GossipPort)
			w.change = func(c *Config) {
				c.TwoNodes, c.Log = policy, slog.New(slog.NewTextHandler(log, nil))
				c.Join = append(c.Join, absent)
			}
			n := w.add()
			time.Sleep(peers.WarnAfter + 3*time.Second)
			err := n.unready()
			if err == nil || !strings.Contains(err.Error(), absent) || !log.has("not ready") {
				t.Errorf("%s: it waits because of %v", policy, err)
			}
			if i := (operator{n.Node, n.Node.host}).Nodes()[0]; i.State != "joining" || i.NotReady != err.Error() {
				t.Errorf("%s: the list of nodes says %+v", policy, i)
			}
			time.Sleep(peers.SettleAfter)
			if alone := n.unready() == nil; alone != (policy == TwoNodesAvailable) {
				t.Errorf("%s: ready alone: %v", policy, alone)
			}
			w.add()
			time.Sleep(3 * time.Second)
			if err := n.unready(); err != nil {
				t.Errorf("%s: with another node it is not ready: %v", policy, err)
			}
		})
	}
}
