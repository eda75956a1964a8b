package cluster

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/game"
)

// While a game's New is slow for one match, the node makes others. A drain waits for it.
func TestSlowNewDelaysNoOtherMatch(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		var slow atomic.Bool
		w.change = func(c *Config) {
			create := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				if slow.Swap(false) {
					time.Sleep(time.Second)
				}
				return create(s)
			}
		}
		w.grow(1)
		n, made := w.nodes[0], make(chan error, 1)
		slow.Store(true)
		go func() {
			_, err := operator{n.Node, n.Node.host}.CreateMatch(w.t.Context(), admin.MatchSpec{}, "")
			made <- err
		}()
		time.Sleep(100 * time.Millisecond)
		began := time.Now()
		if w.create(n, 0); time.Since(began) > 100*time.Millisecond || n.Node.host.Count() != 1 {
			w.fail("another match took %v, and %d run", time.Since(began), n.Node.host.Count())
		}
		if n.scheduler.Drain(); n.Node.host.Count() != 2 {
			w.fail("%d matches run when the drain begins", n.Node.host.Count())
		}
		if err := <-made; err != nil {
			w.fail("%v", err)
		}
	})
}

func TestTooSlowNewIsReported(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		var delay atomic.Int64
		w.change = func(c *Config) {
			create := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				time.Sleep(time.Duration(delay.Swap(0)))
				return create(s)
			}
		}
		w.grow(2)
		for _, took := range []time.Duration{time.Second, 3 * time.Second} {
			delay.Store(int64(took))
			if err := w.nodes[0].failover.Host(w.t.Context(), failover.Order{Match: rooms.NewID()}); err != nil {
				w.fail("%v", err)
			}
			if reported := w.logged("New is too slow"); reported != (took > 2*time.Second) {
				w.fail("a New of %v is reported: %v", took, reported)
			}
		}
	})
}
