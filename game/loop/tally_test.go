package loop

import (
	"testing"
	"time"
)

// Many matches write to their common Stats once a second, and lose no count.
func TestManyMatchesCountOnceASecond(t *testing.T) {
	bubble(t, func(t *testing.T) {
		stats := NewStats()
		var all []*Match
		for range 2 * fewMatches {
			m, _ := startTest(t, func(cfg *Config) { cfg.Stats = stats })
			all = append(all, m)
		}
		changes := 0
		for range 90 {
			before := stats.Ticks.Load()
			if wait(1); stats.Ticks.Load() != before {
				changes++
			}
		}
		time.Sleep(time.Second / 2)
		var ticks uint64
		for _, m := range all {
			stop(m)
			ticks += uint64(m.Tick())
		}
		counts, _ := stats.Duration.Read()
		if changes < 3 || changes > 9 || stats.Ticks.Load() != ticks || counts[0] != ticks {
			t.Errorf("%d changes in 3 s; %d and %d of %d ticks", changes, stats.Ticks.Load(), counts[0], ticks)
		}
	})
}
