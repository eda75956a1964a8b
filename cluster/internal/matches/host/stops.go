package host

import (
	"sync"
	"time"
)

const (
	stopProbe = 50 * time.Millisecond // how often the process checks that it runs
	leastStop = 20 * time.Millisecond // a probe that is less late has only waited for its turn
	keptStops = 64
)

// stops has the last times in which the process did not run, because it was frozen or got no CPU. A slow tick in such a
// time is not the game's fault. It locks itself; the zero value is ready.
type stops struct {
	mu   sync.Mutex // guards the following
	due  time.Time  // the next probe; zero while no goroutine probes
	last [keptStops]struct{ from, to time.Time }
	next int // index into last
}

// probeStops starts the goroutine that finds stops, unless it runs. That ends when the node has no match.
func (h *Host) probeStops() {
	s := &h.stops
	s.mu.Lock()
	running := !s.due.IsZero()
	if !running {
		s.due = time.Now().Add(stopProbe)
	}
	s.mu.Unlock()
	if running {
		return
	}
	h.cfg.Peers.Go(func() {
		timer := time.NewTimer(stopProbe)
		defer timer.Stop()
		for {
			select {
			case <-h.cfg.Peers.Life().Done():
				return
			case <-timer.C:
			}
			h.mu.Lock() // so that a match which is being added finds either a goroutine that stays, or none
			idle := len(h.running) == 0
			s.probed(time.Now(), idle)
			h.mu.Unlock()
			if idle {
				return
			}
			timer.Reset(stopProbe)
		}
	})
}

func (s *stops) probed(now time.Time, last bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Sub(s.due) >= leastStop {
		s.last[s.next].from, s.last[s.next].to = s.due, now
		s.next = (s.next + 1) % keptStops
	}
	if s.due = now.Add(stopProbe); last {
		s.due = time.Time{}
	}
}

// between is loop.Config.Stopped.
func (s *stops) between(from, to time.Time) (total time.Duration) {
	add := func(due, ran time.Time) {
		began := due.Add(-stopProbe / 2) // on average
		total += max(0, min(ran.Sub(from), to.Sub(from))-max(0, began.Sub(from)))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.last {
		if x.to.After(from) {
			add(x.from, x.to)
		}
	}
	if !s.due.IsZero() && to.Sub(s.due) >= leastStop { // the match has woken before the probe
		add(s.due, to)
	}
	return total
}
