package loop

import (
	"math"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// modelMatch is a match of two players at 30 Hz on a modelCore.
type modelMatch struct {
	cost  time.Duration
	due   time.Duration
	ticks int
}

// modelCore runs the ticks of its matches one after the other, and never catches up.
type modelCore struct {
	governor Governor
	start    time.Time
	matches  []*modelMatch
}

func (c *modelCore) add(count int, cost time.Duration) {
	for i := range count {
		due := time.Since(c.start) + time.Duration(i)*time.Second/30/time.Duration(count)
		c.matches = append(c.matches, &modelMatch{cost: cost, due: due})
	}
}

// run plays for some time, and returns the mean wait of a tick.
func (c *modelCore) run(length time.Duration) time.Duration {
	var waited, ticks time.Duration
	for _, m := range c.matches {
		m.ticks = 0
	}
	for end := time.Since(c.start) + length; time.Since(c.start) < end; ticks++ {
		m := c.matches[0]
		for _, other := range c.matches {
			if other.due < m.due {
				m = other
			}
		}
		time.Sleep(m.due - time.Since(c.start))
		now := time.Since(c.start)
		sample := tickSample{wait: now - m.due, took: m.cost, demand: m.cost.Seconds() * 30 / 2, players: 2}
		intervals, _ := c.governor.stretch(time.Now(), sample)
		waited += sample.wait
		time.Sleep(m.cost)
		m.due, m.ticks = max(m.due+time.Duration(intervals*float64(time.Second/30)), now+m.cost), m.ticks+1
	}
	return waited / ticks
}

// At twice and four times its capacity a core stays busy, its ticks wait little, and it recovers when the load drops.
func TestGovernorUnderOverload(t *testing.T) {
	for _, count := range []int{66, 132} {
		bubble(t, func(t *testing.T) {
			c := &modelCore{start: time.Now()}
			c.add(count, time.Millisecond)
			c.run(3 * time.Second)
			wait := c.run(10 * time.Second)
			busy := 0.0
			for _, m := range c.matches {
				busy += float64(m.ticks) * m.cost.Seconds() / 10
			}
			if wait > 20*time.Millisecond || busy < 2.0/3 || !c.governor.Overloaded() {
				t.Errorf("%d matches: ticks wait %v, the core is %.2f busy, overloaded: %v",
					count, wait, busy, c.governor.Overloaded())
			}
			c.matches = c.matches[:20]
			c.run(6 * time.Second)
			if c.run(time.Second); c.matches[0].ticks < 29 || c.governor.Overloaded() {
				t.Errorf("%d matches, afterwards: %d Hz, overloaded: %v",
					count, c.matches[0].ticks, c.governor.Overloaded())
			}
		})
	}
}

// Expensive matches give way to cheap ones, and the node still takes new matches.
func TestGovernorSlowsExpensiveMatchesFirst(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := &modelCore{start: time.Now()}
		c.add(100, 50*time.Microsecond)
		c.add(10, 6*time.Millisecond)
		c.run(3 * time.Second)
		c.run(10 * time.Second)
		cheap, expensive := c.matches[0].ticks/10, c.matches[100].ticks/10
		if cheap < 29 || expensive > 15 || c.governor.Overloaded() {
			t.Errorf("cheap matches run at %d Hz and expensive ones at %d Hz, overloaded: %v",
				cheap, expensive, c.governor.Overloaded())
		}
	})
}

func TestGovernorIgnoresPauses(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := &modelCore{start: time.Now()}
		c.add(20, time.Millisecond)
		for range 5 {
			c.run(time.Second)
			time.Sleep(time.Second)
			if c.run(time.Second); c.matches[0].ticks < 29 {
				t.Fatalf("%d ticks in the second after a pause", c.matches[0].ticks)
			}
		}
	})
}

// A node whose matches have all ended takes new ones again.
func TestGovernorRecoversWithoutMatches(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := &modelCore{start: time.Now()}
		c.add(100, time.Millisecond)
		if c.run(5 * time.Second); !c.governor.Overloaded() {
			t.Fatal("not overloaded")
		}
		if time.Sleep(2 * overloadFor); c.governor.Overloaded() {
			t.Error("still overloaded")
		}
	})
}

// limitedGovernor returns a governor that keeps an allowance for an hour.
func limitedGovernor(allowance float64) *Governor {
	return &Governor{start: time.Now().Add(time.Hour), allowance: allowance}
}

func TestMatchFollowsGovernor(t *testing.T) {
	for _, c := range []struct {
		demand float64 // times the allowance
		hz     float64
	}{{0.5, 30}, {2.5, 12}, {100, 30.0 / maxStretch}} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, func(cfg *Config) {
				cfg.Game = counterDef(func(*counter, *game.Tick) { time.Sleep(time.Millisecond) })
				cfg.Governor, cfg.Game.Unattended = limitedGovernor(0.03/c.demand), true
			})
			time.Sleep(time.Second)
			before := m.Tick()
			time.Sleep(100 * time.Second)
			if hz := float64(m.Tick()-before) / 100; math.Abs(hz/c.hz-1) > 0.05 {
				t.Errorf("at %v times its allowance the match runs at %v Hz, want %v", c.demand, hz, c.hz)
			}
		})
	}
}

// silentReplica is a standby that never acknowledges.
type silentReplica struct{}

func (silentReplica) Record(*journal.Record)    {}
func (silentReplica) Checkpoint(uint32, []byte) {}

// While CPU is short, a match does not run ahead of its standby, but it never stops altogether.
func TestLimitedMatchWaitsForStandby(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(cfg *Config) {
			cfg.Governor, cfg.Replica, cfg.Game.Unattended = limitedGovernor(1), silentReplica{}, true
		})
		time.Sleep(2 * time.Second)
		before := m.Tick()
		if before < 4 || before > 7 {
			t.Errorf("%d ticks in 2 s without an acknowledgement", before)
		}
		m.Release(Solo)
		if time.Sleep(time.Second); m.Tick()-before < 29 {
			t.Errorf("%d ticks in the second after a release", m.Tick()-before)
		}
	})
}
