package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

// idler is a counter of which nobody wants anything.
type idler struct {
	*counter
	busy bool
}

func (i *idler) Idle() bool { return !i.busy }

func (i *idler) Step(t *game.Tick) {
	i.busy = len(t.Events) > 0
	i.counter.Step(t)
}

// A match that idles is stepped now and then, and in the next tick when something comes in.
func TestIdle(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) {
			fresh := c.Game.New
			c.Game.Unattended = true
			c.Game.New = func(s game.Setup) (game.Match, error) {
				w, err := fresh(s)
				return &idler{counter: w.(*counter)}, err
			}
		})
		wait(30 * 100)
		before := m.Tick()
		if before < 8 || before > 12 {
			t.Errorf("%d steps in 100 s", before)
		}
		ok(t, m.Admin([]byte("x")))
		wait(2)
		if now := m.Tick(); now == before {
			t.Error("an event waits")
		}
		wait(5)
		wanted := m.Tick() + 2
		m.Refresh(wanted)
		if wait(5); m.Info().Tick != wanted || m.Tick() != wanted {
			t.Errorf("after Refresh(%d): tick %d, and an Info of tick %d", wanted, m.Tick(), m.Info().Tick)
		}
	})
}
