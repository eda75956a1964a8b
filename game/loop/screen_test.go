package loop

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

// claimTest is a match at 30 Hz whose only player says what they saw.
type claimTest struct {
	t *testing.T
	m *Match
	l *link
}

// lag sends a sample that claims a screen so many ticks behind, and returns how far behind the game is told it was.
func (c *claimTest) lag(claimed uint32) uint32 {
	now := c.m.Tick()
	c.l.seat.Sample++
	ok(c.t, c.m.Sample(c.l, Sample{Input: game.Input{Seq: c.l.seat.Sample, Seen: now - claimed}, Ack: now - 1}))
	wait(1)
	return now - c.m.core.players[0].last.Seen
}

func startClaims(t *testing.T) *claimTest {
	m, _ := startTest(t, nil)
	wait(100)
	return &claimTest{t, m, enter(t, m, "a", who("a"))}
}

func TestClaimsDoNotCountWhileTheNodeIsLate(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, diagnosed)
		wait(100)
		c := &claimTest{t, m, enter(t, m, "a", who("a"))}
		honest := func(ticks int) {
			for range ticks {
				c.lag(3)
			}
		}
		counted := func() (n int64) {
			for _, x := range logOf(t, m).Players[0].Intervals {
				n += x.Corrected
			}
			return n
		}
		honest(30)
		m.Look(func(uint32, game.Match) { time.Sleep(110 * time.Millisecond) })
		honest(10)
		c.lag(7)
		honest(150)
		if counted() != 0 || m.cfg.Stats.Corrected.Load() == 0 {
			t.Errorf("%d of %d claims after a late tick count", counted(), m.cfg.Stats.Corrected.Load())
		}
		c.lag(7)
		honest(60)
		if counted() != 1 {
			t.Errorf("%d claims count on a node that is on time, want 1", counted())
		}
	})
}

func TestUntrueScreenIsCorrectedAlsoAfterAReconnect(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := startClaims(t)
		for range 30 {
			if got := c.lag(3); got != 3 {
				t.Fatalf("an honest lag of 3 ticks became %d", got)
			}
		}
		resumes, reloads := func() Attach { return resume(c.l) }, func() Attach { return who("a") }
		for _, back := range []func() Attach{nil, resumes, reloads} {
			if back != nil {
				cut(c.m, c.l)
				c.l = enter(t, c.m, "again", back())
			}
			if got := c.lag(7); got > 4 { // a little more than 3 is in the fourth tick
				t.Errorf("a sudden lag of 7 ticks became %d", got)
			}
			for range 10 {
				c.lag(3)
			}
		}
		stop(c.m)
		if got, all := c.m.plan.ids["a"].health.corrected, c.m.cfg.Stats.Corrected.Load(); got != 3 || all != 3 {
			t.Errorf("%d claims of the player count as corrected, and %d of all; want 3", got, all)
		}
	})
}

func TestScreenMayJumpOnlyAfterDroppedTicks(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var stall atomic.Int64
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Game = counterDef(func(*counter, *game.Tick) { time.Sleep(time.Duration(stall.Swap(0))) })
		})
		wait(100)
		c := &claimTest{t, m, enter(t, m, "a", who("a"))}
		jump := func() uint32 {
			for range 10 {
				c.lag(2)
			}
			return c.lag(5)
		}
		if got := jump(); got > 3 {
			t.Errorf("before the stall, a sudden lag of 5 ticks became %d", got)
		}
		stall.Store(int64(time.Second))
		wait(35)
		if got := jump(); got != 5 {
			t.Errorf("after the stall, it became %d", got)
		}
		for range 90 {
			c.lag(2)
		}
		if got := jump(); got > 3 {
			t.Errorf("three seconds later, it became %d", got)
		}
	})
}

func TestSeenIsClampedTo250ms(t *testing.T) {
	for claimed, want := range map[int32]uint32{50: 7, 8: 7, 7: 7, 0: 0, -1: 0, -1 << 31: 0} {
		bubble(t, func(t *testing.T) {
			if got := startClaims(t).lag(uint32(claimed)); got != want {
				t.Errorf("a first claim of %d ticks became %d, want %d", claimed, got, want)
			}
		})
	}
}
