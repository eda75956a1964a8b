package sim

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestSimPresenceBoundsItsCallsToAllNodes(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Grow(3)
		w.CreateOn(w.Nodes[1], 1)
		time.Sleep(3 * time.Second)
		ctx, n := w.T.Context(), w.Nodes[0]
		asked := func() uint64 {
			c := vocab.ClusterCounters{Members: map[string]int{}, Gauges: map[string]int{},
				Totals: map[string]uint64{}, Errors: map[string]uint64{}}
			n.Peers.Count(&c)
			return c.Totals["calls_to_all"]
		}
		for i := range 100 { // a backend that walks through a long list only waits
			if _, err := n.Online(ctx, cluster.OnlineQuery{After: fmt.Sprint("page", i)}); err != nil {
				w.T.Fatal(err)
			}
		}

		before := asked()
		var flood sync.WaitGroup
		var refused atomic.Int32
		for i := range 5000 { // 1,000 a second
			flood.Go(func() {
				_, err := n.Online(ctx, cluster.OnlineQuery{After: fmt.Sprint(i)})
				if errors.Is(err, admin.ErrUnreachable) {
					refused.Add(1)
				}
			})
			time.Sleep(time.Millisecond)
			if i%1000 == 999 {
				if list, err := n.Online(ctx, cluster.OnlineQuery{}); err != nil || len(list.Players) != 1 {
					w.T.Errorf("in a flood, the first page is %+v, %v", list, err)
				}
			}
		}
		flood.Wait()
		if calls := asked() - before; calls > 180 || refused.Load() < 4800 {
			w.T.Errorf("5,000 pages have caused %d calls to all nodes, and %d were refused", calls, refused.Load())
		}
	})
}
