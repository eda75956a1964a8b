package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// loseAfterPayment lets no query through once the store has a payment of "ga", and then loses the node with its disk.
// It returns the balances after both players have come back.
func loseAfterPayment(sim *simtest.World, style string, pay func(*fairWorld, *simtest.Visitor)) [2]int32 {
	var watched atomic.Pointer[store.Store]
	w := openFair(sim, 1, false, func(c *cluster.Config) {
		addStall(c, style)
		route := nodetest.Env(c).Store
		nodetest.Env(c).Store = func(ctx context.Context, query func(context.Context) error) error {
			return route(ctx, func(ctx context.Context) error {
				if db := watched.Load(); db != nil {
					var b bag
					if x, _ := db.Saved(ctx, "ga", "stall"); json.Unmarshal(x.Data, &b) == nil && b.Steps < 100 {
						return errors.New("the node is about to die")
					}
				}
				return query(ctx)
			})
		}
	})
	tab1, first := w.Stay("ga", "stall", "north")
	tab2, _ := w.Stay("gb", "stall", "north")
	w.Endure(12 * time.Second)
	db, err := store.OpenAsIs(w.Store)
	if err != nil {
		w.T.Fatal(err)
	}
	defer db.Close()
	watched.Store(db)
	pay(w, first)
	w.Endure(5 * time.Second)
	w.leave(tab1)
	w.leave(tab2)
	restart := w.LoseAll()
	watched.Store(nil)
	restart()
	w.Stay("ga", "stall", "east")
	w.Stay("gb", "stall", "east")
	w.Endure(5 * time.Second)
	return w.balances()
}

// payTwice pays during an outage, so that one save has both payments. With end, the match ends in that outage.
func payTwice(end bool) func(*fairWorld, *simtest.Visitor) {
	return func(w *fairWorld, v *simtest.Visitor) {
		w.SetDatabase(func() { w.Outage = true })
		askFair(w, v, payStall, struct{}{})
		askFair(w, v, payStall, struct{}{})
		w.Endure(time.Second) // or a write that has read only the first payment may still get through
		if end {
			_ = w.End(w.hostOf(v), *v.Match.Load(), "{}") // it gives up before the result is published
			w.Endure(40 * time.Second)
			w.Redeploy(time.Second) // only the spool is left
		}
		w.SetDatabase(func() { w.Outage = false })
	}
}

func TestSimMatchIsLostRightAfterAPayment(t *testing.T) {
	for _, spooled := range []bool{false, true} {
		t.Run(fmt.Sprint("spooled ", spooled), func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				if got := loseAfterPayment(sim, "named", payTwice(spooled)); got != [2]int32{80, 120} {
					sim.T.Errorf("the players have %v", got)
				}
			})
		})
	}
	t.Run("before the upgrade is confirmed", func(t *testing.T) {
		simtest.Run(t, 2, func(sim *simtest.World) {
			if got := loseAfterPayment(sim, "named", payTwice(false)); got != [2]int32{80, 120} {
				sim.T.Errorf("the players have %v", got)
			}
		})
	})
}
