package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// TestSimJoins: players who come to any node reach their match, by at most one move, or through the node that they came
// to.
func TestSimJoins(t *testing.T) {
	for _, proxy := range []bool{false, true} {
		name := "redirect"
		if proxy {
			name = "proxy"
		}
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Change = func(c *cluster.Config) { c.Proxy = proxy }
				w.Grow(4)
				for range 10 {
					w.Create(w.AnyNode(w.Rand), 3)
				}
				time.Sleep(5 * time.Second)
				moves, most := uint64(0), uint64(0)
				for _, p := range w.Players {
					s := p.Client.Stats()
					moves, most = moves+s.Moves, max(most, s.Moves)
					if f, ok := p.Last(); !ok || time.Since(f.At) > time.Second || s.Connects != 1 || s.Moves > 1 ||
						proxy && s.Moves > 0 {
						w.Fail("player %s: %+v, %+v", p.ID, f, s)
					}
				}
				if moves == 0 && !proxy {
					w.Fail("no player came to the wrong node")
				}
				w.CheckHistories()
				t.Logf("%d players, %d moves, at most %d for one", len(w.Players), moves, most)
			})
		})
	}
}
