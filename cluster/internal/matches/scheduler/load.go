package scheduler

import (
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/game/loop"
)

// Measure reads what matches have cost since the last call. It is called by one goroutine, about once a second.
func (s *Scheduler) Measure(games map[string]*loop.Stats) {
	s.tickP99.Store(int64(s.ticks.p99(games)))
	s.expectPlayers()
	s.measureCosts()
}

// Load is how busy this node is.
func (s *Scheduler) Load() member.Load {
	l := member.Load{Draining: s.draining.Load(), Matches: s.host.Count(), Players: s.countPlayers()}
	l.FreeMatches = max(0, s.cfg.MaxMatches-l.Matches)
	l.FreePlayers = max(0, s.cfg.MaxPlayers-l.Players)
	l.TickP99 = time.Duration(s.tickP99.Load())
	return l
}

// countPlayers returns the number of seats that are taken. It waits for no placement: package peers asks for the load
// on behalf of many callers.
func (s *Scheduler) countPlayers() int {
	if s.making.TryLock() {
		defer s.making.Unlock()
		s.refreshLocked()
	}
	return int(s.seated.Load())
}

// tickTimes computes how long ticks took lately from the counters of all games. It belongs to one goroutine.
type tickTimes struct {
	before [len(loop.Buckets) + 1]uint64
}

// p99 returns the bound of the bucket below which 99 of 100 ticks since the last call were; 0 if there were none.
func (t *tickTimes) p99(games map[string]*loop.Stats) time.Duration {
	var now [len(loop.Buckets) + 1]uint64
	for _, g := range games {
		counts, _ := g.Duration.Read()
		for i, c := range counts {
			now[i] += c
		}
	}
	total := uint64(0)
	for i := range now {
		total += now[i] - t.before[i]
	}
	rest := total - total/100 // how many are below
	defer func() { t.before = now }()
	for i := range loop.Buckets {
		if c := now[i] - t.before[i]; c < rest {
			rest -= c
			continue
		}
		if total == 0 {
			return 0
		}
		return loop.Buckets[i]
	}
	return 2 * loop.Buckets[len(loop.Buckets)-1]
}
