package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
)

// Stops, crashes and migrations leave matches in the format of the previous release, until the operator confirms the
// upgrade. They then keep the new one.
func TestSimFormatRisesOnlyWhenConfirmed(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, size := range []int{1, 3} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w := &simtest.DiskWorld{World: sim, Single: size == 1}
			w.Adjust = func(c *cluster.Config) { c.ConfirmFormat = int(journal.Previous) } // as if upgraded
			for range size {
				w.Boot("")
			}
			if size > 1 {
				w.Grow(0)
			}
			w.Create(w.Alive()[0], 1)
			for _, step := range []struct {
				confirmed int
				want      journal.Format
			}{{0, journal.Previous}, {int(journal.Latest()), journal.Latest()}, {0, journal.Latest()}} {
				w.Adjust = func(c *cluster.Config) { c.ConfirmFormat = step.confirmed }
				for range min(size, 2) { // in a cluster, a match may have moved only to nodes without the flag
					for _, n := range w.Alive() {
						time.Sleep(2 * time.Second)
						w.Boot(w.ShutDown(0, n)[0])
					}
				}
				time.Sleep(2 * time.Second)
				w.CheckAllPlay()
				n := w.Hosts(w.Matches[0])[0].Node
				got, shown := nodetest.Inside(n).Host.Get(w.Matches[0].ID).Header().Format,
					nodetest.Inside(n).Operator.Counters().MatchFormat
				if got != step.want || shown != int(got) {
					w.Fail("%d nodes, %d confirmed: format %d, shown as %d", size, step.confirmed, got, shown)
				}
			}
			w.CheckHistories()
		})
	}
}
