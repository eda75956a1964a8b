package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func TestSimAMatchThatWasDownTooLongStoresItsSaves(t *testing.T) {
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := openFair(sim, 1, false, func(c *cluster.Config) { c.Durable = true })
		w.Stay("gb", "fair", "south")
		_, v := w.Stay("ga", "tent", "north")
		match := *v.Match.Load()
		time.Sleep(time.Second)
		w.SetDatabase(func() { w.Outage = true })
		time.Sleep(3 * time.Second)
		token := w.newToken("gb")
		askFair(w, v, fillBags, false)
		askFair(w, v, award, prize{"gb", []int32{token}})
		data := w.Crash(w.Alive()...)
		w.SetDatabase(func() { w.Outage = false })
		time.Sleep(11 * time.Minute)
		w.Boot(data[0])
		time.Sleep(5 * time.Second)
		w.WantOutcomes(match, "lost")
		if b, err := cluster.ReadSave[bag](context.Background(), w.node(), "ga", "fair"); b.Steps != 1 {
			w.Fail("the save is %+v: %v", b, err)
		}
		w.Stay("gb", "fair", "south")
		w.wantTokens("gb", 5*time.Second, token)
	})
}

func TestSimAMatchThatWasDownTooLongWaitsForItsPurchases(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openFair(sim, 1, false, func(c *cluster.Config) {
			c.Games, c.Durable = append(slices.Clip(c.Games), armoryGame()), true
			c.Services = append(c.Services, cluster.Serve(smith, func(context.Context, cluster.Call, bool) (bool, error) {
				time.Sleep(4 * time.Second)
				return true, nil
			}))
		})
		_, v := w.Stay("ga", "armory", "north")
		match := *v.Match.Load()
		askFair(w, v, buySword, false)
		time.Sleep(time.Second)
		data := w.Crash(w.Alive()...)
		time.Sleep(11 * time.Minute)
		w.Boot(data[0])
		time.Sleep(15 * time.Second)
		w.WantOutcomes(match, "lost")
		if bag, err := cluster.ReadSave[swords](context.Background(), w.node(), "ga", "armory"); bag.Count != 1 {
			w.Fail("the save is %+v: %v", bag, err)
		}
	})
}
