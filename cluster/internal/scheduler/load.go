package scheduler

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/game/loop"
)

// Measure reads how long ticks took since the last call. It is called by one goroutine, about once a second.
func (s *Scheduler) Measure(games map[string]*loop.Stats) {
	s.tickP99.Store(int64(s.ticks.p99(games)))
	s.expectPlayers()
}

// Load is how busy this node is.
func (s *Scheduler) Load() member.Load {
	l := member.Load{Draining: s.draining.Load(), Matches: s.host.Count(), Players: s.countPlayers()}
	l.FreeMatches = max(0, s.cfg.MaxMatches-l.Matches)
	l.FreePlayers = max(0, s.cfg.MaxPlayers-l.Players)
	l.TickP99 = time.Duration(s.tickP99.Load())
	return l
}

// reusePerMatch is how long a count of the players stays in use, for each match that was visited. Every placement asks
// for the load, and must not cost more on a node with many matches.
const reusePerMatch = 20 * time.Microsecond

// playerSum is a count of the seats that are taken.
type playerSum struct {
	mu    sync.Mutex // guards the following
	count int
	until time.Time
}

func (s *Scheduler) countPlayers() int {
	p := &s.players
	p.mu.Lock()
	count, fresh := p.count, time.Now().Before(p.until)
	p.mu.Unlock()
	if fresh {
		return count
	}
	all := s.host.All()
	count = 0
	for _, m := range all {
		count += m.Info().Taken
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count, p.until = count, time.Now().Add(time.Duration(len(all))*reusePerMatch)
	return count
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
