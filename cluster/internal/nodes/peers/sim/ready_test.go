package sim

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// A node that finds none of the others is not ready, and says why everywhere. When one is there it is; where a match
// may run twice anyhow it begins alone.
func TestSimNotReadyWithoutTheOthers(t *testing.T) {
	for _, policy := range []cluster.TwoNodes{cluster.TwoNodesSafe, cluster.TwoNodesAvailable} {
		simtest.Run(t, 1, func(w *simtest.World) {
			log := &logtest.Buffer{}
			absent := w.Net.Host("absent").Addr(simnet.GossipPort)
			w.Change = func(c *cluster.Config) {
				c.TwoNodes, c.Log = policy, slog.New(slog.NewTextHandler(log, nil))
				c.Join = append(c.Join, absent)
			}
			n := w.Add()
			time.Sleep(peers.WarnAfter + 3*time.Second)
			err := n.Unready()
			if err == nil || !strings.Contains(err.Error(), absent) || !log.Has("not ready") {
				t.Errorf("%s: it waits because of %v", policy, err)
			}
			if i := n.Operator.Nodes()[0]; i.State != "joining" || i.NotReady != err.Error() {
				t.Errorf("%s: the list of nodes says %+v", policy, i)
			}
			time.Sleep(peers.SettleAfter)
			if alone := n.Unready() == nil; alone != (policy == cluster.TwoNodesAvailable) {
				t.Errorf("%s: ready alone: %v", policy, alone)
			}
			w.Add()
			time.Sleep(3 * time.Second)
			if err := n.Unready(); err != nil {
				t.Errorf("%s: with another node it is not ready: %v", policy, err)
			}
		})
	}
}
