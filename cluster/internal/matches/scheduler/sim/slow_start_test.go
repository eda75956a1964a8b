package sim

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// While a game's New is slow for one match, the node makes others. A drain waits for it.
func TestSimSlowNewDelaysNoOtherMatch(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		var slow atomic.Bool
		w.Change = func(c *cluster.Config) {
			create := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				if slow.Swap(false) {
					time.Sleep(time.Second)
				}
				return create(s)
			}
		}
		w.Grow(1)
		n, made := w.Nodes[0], make(chan error, 1)
		slow.Store(true)
		go func() {
			_, err := n.Operator.CreateMatch(w.T.Context(), vocab.MatchSpec{}, "")
			made <- err
		}()
		time.Sleep(100 * time.Millisecond)
		began := time.Now()
		if w.Create(n, 0); time.Since(began) > 100*time.Millisecond || n.Host.Count() != 1 {
			w.Fail("another match took %v, and %d run", time.Since(began), n.Host.Count())
		}
		if n.Scheduler.Drain(); n.Host.Count() != 2 {
			w.Fail("%d matches run when the drain begins", n.Host.Count())
		}
		if err := <-made; err != nil {
			w.Fail("%v", err)
		}
	})
}

func TestSimTooSlowNewIsReported(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		var delay atomic.Int64
		w.Change = func(c *cluster.Config) {
			create := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				time.Sleep(time.Duration(delay.Swap(0)))
				return create(s)
			}
		}
		w.Grow(2)
		for _, took := range []time.Duration{time.Second, 3 * time.Second} {
			delay.Store(int64(took))
			if err := w.Nodes[0].Failover.Host(w.T.Context(), failover.Order{Match: rooms.NewID()}); err != nil {
				w.Fail("%v", err)
			}
			if reported := w.Log.Has("New is too slow"); reported != (took > 2*time.Second) {
				w.Fail("a New of %v is reported: %v", took, reported)
			}
		}
	})
}
