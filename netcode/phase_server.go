package netcode

import (
	"cmp"
	"hash/crc32"
	"runtime"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

const (
	rebalanceEvery = time.Second
	settleTime     = 10 * time.Second // players may still be joining a match for this long

	// Estimates, for a match that has not been measured yet and for frames that leave after their tick.
	tickCost = 40 * time.Microsecond
	seatCost = 15 * time.Microsecond
	sendCost = 10 * time.Microsecond
)

// timing is when a match ticks, and what a tick costs. Guarded by the server's mu.
type timing struct {
	placement
	hz       int
	estimate time.Duration // of the cost, from the number of seats
	since    time.Time
	samples  [3]time.Duration // of the cost, newest first
}

// measure updates the cost with a new sample. The lowest of the last few counts: a stall of the process is not work.
func (t *timing) measure(sample time.Duration, now time.Time) {
	t.samples = [...]time.Duration{sample, t.samples[0], t.samples[1]}
	t.cost = min(t.samples[0], t.samples[1], t.samples[2])
	if now.Sub(t.since) < settleTime {
		t.cost = max(t.cost, t.estimate)
	}
}

// fraction returns the phase in the form of loop.Config.Phase, for which 0 means none.
func (t *timing) fraction() float64 { return float64(cmp.Or(t.phase, phases)) / phases }

// newPlan returns an empty plan for a tick rate. Nodes start at different phases, so that records tend to reach a
// standby while it is idle.
func (s *Server) newPlan(hz int) *phasePlan {
	first := crc32.ChecksumIEEE([]byte(s.cfg.PublicURL)) % phases
	return &phasePlan{budget: batchBudget(hz, runtime.GOMAXPROCS(0)), first: int(first)}
}

// placeLocked sets the phase in a match's configuration. A match that continues here gets the phase nearest to its last
// tick, and is merged into a batch later. Called with mu held.
func (s *Server) placeLocked(cfg *loop.Config, hz, seats int) timing {
	cfg.Origin = s.began.Add(-time.Duration(s.began.Nanosecond())) // a whole second of the wall clock
	t := timing{hz: max(1, hz), estimate: tickCost + time.Duration(seats)*seatCost, since: time.Now()}
	t.cost = t.estimate
	if cfg.LastTick.IsZero() {
		plan := s.newPlan(t.hz)
		for _, m := range s.matches {
			if m.timing.hz == t.hz {
				plan.add(m.timing.placement)
			}
		}
		t.phase = plan.place(t.cost)
	} else {
		into := (cfg.LastTick.Sub(cfg.Origin)%time.Second + time.Second).Seconds()
		t.phase = int(into*float64(t.hz*phases)+0.5) % phases
	}
	cfg.Phase = t.fraction()
	return t
}

// rebalance measures the cost of each match, and moves matches between batches where that helps.
func (s *Server) rebalance(now time.Time) {
	matches := s.Matches()
	samples := make([]time.Duration, len(matches))
	for i, m := range matches {
		info := m.Info()
		if samples[i] = info.TickTime; m.Config().Replica != nil {
			samples[i] += time.Duration(info.Online) * sendCost
		}
	}
	fractions := make([]float64, len(matches))

	s.mu.Lock()
	byRate := map[int][]*placement{}
	for i, m := range matches {
		m.timing.measure(samples[i], now)
		byRate[m.timing.hz] = append(byRate[m.timing.hz], &m.timing.placement)
	}
	for hz, placements := range byRate {
		plan := s.newPlan(hz)
		for _, p := range placements {
			plan.add(*p)
		}
		plan.rebalance(placements)
	}
	for i, m := range matches {
		fractions[i] = m.timing.fraction()
	}
	s.mu.Unlock()

	for i, m := range matches {
		m.SetPhase(fractions[i])
	}
}
