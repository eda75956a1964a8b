package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// No game accepts the grant until the node's next start. The recipient gets it once, whatever has become of the world.
func TestSimKeptGrantOutlivesItsWorld(t *testing.T) {
	for _, fate := range []string{"ends", "ends after a restart", "ends in its sleep", "goes on"} {
		t.Run(fate, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				style := "closed"
				w := openFair(sim, 1, false, func(c *cluster.Config) {
					world := stall(style)
					world.Worlds = true
					c.Games = append(slices.Clip(c.Games), world)
				})
				restart := func() { w.Boot(w.ShutDown(0, w.Alive()...)[0]) }
				tab1, v := w.Stay("ga", "stall", "north")
				tab2, _ := w.Stay("gb", "stall", "north")
				askFair(w, v, payStall, struct{}{})
				w.Endure(3 * time.Second)
				id := *v.Match.Load()
				if w.hostOf(v).Host.Get(id).Info().Waiting != 1 {
					w.T.Fatal("the world does not keep the grant")
				}
				w.leave(tab1)
				w.leave(tab2)
				switch fate {
				case "ends after a restart":
					restart()
					w.Stay("ga", "stall", "north")
					w.Endure(3 * time.Second)
				case "ends in its sleep":
					w.Endure(2 * time.Minute)
					if w.Alive()[0].Host.Get(id) != nil {
						w.T.Fatal("the world does not sleep")
					}
				}
				if fate != "goes on" {
					if err := w.End(w.Alive()[0], id, "{}"); err != nil {
						w.T.Fatal(err)
					}
				}
				w.Endure(5 * time.Second)
				style = "hungry"
				restart()
				w.Stay("gb", "stall", "north")
				w.Endure(30 * time.Second)
				if got := w.balances(); got != [2]int32{90, 110} {
					w.T.Errorf("the players have %v", got)
				}
			})
		})
	}
}
