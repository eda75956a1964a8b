package loop

import (
	"math"
	"time"
)

// maxCatchUp is the number of ticks run at once to make up for lost time; what is beyond that is dropped.
const maxCatchUp = 5

// schedule says when ticks are due. Tick k of the schedule is intended for base + k/hz seconds: computed from k, so
// rounding does not add up and a late tick does not move the next one. Times are since the match's start.
type schedule struct {
	hz     int64
	origin time.Duration // start of the intervals that phases refer to
	base   time.Duration // intended time of index 0
	next   int64         // index of the next tick
}

// newSchedule puts the ticks at a phase of the intervals since origin, so that the ticks of a node's matches keep their
// distance however long it took to create them. At phase 0 the first tick is at once.
func newSchedule(hz int, phase float64, origin time.Duration) schedule {
	s := schedule{hz: int64(hz), origin: origin}
	if phase > 0 {
		s.base = time.Duration(s.until(phase) * s.interval())
	}
	return s
}

// interval returns the time between ticks in nanoseconds.
func (s *schedule) interval() float64 { return float64(time.Second) / float64(s.hz) }

// until returns the fraction of an interval, 0 to 1, by which the ticks would have to be delayed to be at a phase.
func (s *schedule) until(phase float64) float64 {
	into := float64((s.base-s.origin)%time.Second) / s.interval() // whole intervals fit into a second
	wait := phase - (into - math.Floor(into))
	if wait < 0 {
		wait++
	}
	return wait
}

// maxSlew is the fraction of an interval by which a tick may move towards a new phase. To clients it is clock drift.
const maxSlew = 1.0 / 200

// slew moves the following ticks a little towards a phase, in the shorter direction.
func (s *schedule) slew(phase float64) {
	wait := s.until(phase)
	s.base += time.Duration(min(max(wait-math.Round(wait), -maxSlew), maxSlew) * s.interval())
}

// SetPhase moves the match's ticks to a phase above 0 and up to 1, as Config.Phase defines it. The match runs up to
// 0.5% faster or slower until it is there, for at most 100 ticks. Other values are ignored. Any goroutine.
func (m *Match) SetPhase(phase float64) {
	if phase > 0 && phase <= 1 {
		m.phase.Store(math.Float64bits(phase))
	}
}

// follow moves the ticks so that index 0 is one interval after a tick that was intended at a time, not later than now; where that is
// long ago, ticks are due at once.
func (s *schedule) follow(last time.Duration) {
	s.base = min(last, 0) + time.Duration(int64(time.Second)/s.hz)
}

// at returns the intended time of index k.
func (s *schedule) at(k int64) time.Duration {
	return s.base + time.Duration(k*int64(time.Second)/s.hz)
}

// due returns how many ticks are to be run now, at most maxCatchUp, and how many were dropped to get there. The caller
// runs exactly that many.
func (s *schedule) due(now time.Duration) (run int, dropped int64) {
	if now < s.at(s.next) {
		return 0, 0
	}
	behind := int64(now-s.base)*s.hz/int64(time.Second) - s.next + 1
	for s.at(s.next+behind) <= now { // rounding
		behind++
	}
	for behind > 1 && s.at(s.next+behind-1) > now {
		behind--
	}
	if dropped = behind - maxCatchUp; dropped > 0 {
		s.next += dropped
		behind = maxCatchUp
	} else {
		dropped = 0
	}
	s.next += behind
	return int(behind), dropped
}
