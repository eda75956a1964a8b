package loop

import (
	"runtime"
	"slices"
	"time"
)

// longestTick bounds how long the governor stretches a tick, unless that is less than two intervals.
const longestTick = 500 * time.Millisecond

// throttle is a match's side of the Governor. Owned by the match's goroutine.
type throttle struct {
	free   time.Duration    // since when the match has been waiting for its next tick
	recent [4]time.Duration // durations of the last ticks, newest first
	debt   float64          // intervals to leave out; the fraction carries over
}

// stepped notes a tick's duration, and when it ended.
func (t *throttle) stepped(took, end time.Duration) {
	copy(t.recent[1:], t.recent[:])
	t.recent[0], t.free = took, end
}

// govern reports to the governor before the ticks that are due. It returns how many of the following ticks to leave
// out, and whether the match must not catch up.
func (m *Match) govern(now time.Duration) (skip int64, limited bool) {
	t := &m.throttle
	cost := slices.Min(t.recent[:]) // the others may include a preemption
	s := tickSample{wait: now - max(m.sched.at(m.sched.next), t.free), took: t.recent[0]}
	if s.wait > calmWait {
		// Goroutines that the network wakes go to the scheduler's global queue, which is rarely served while woken
		// matches fill the local ones. Queuing there too gives links and connections their turn.
		runtime.Gosched()
	}
	s.players = max(1, len(m.core.players))
	s.demand = cost.Seconds() * float64(m.cfg.Hz) / float64(s.players)
	intervals, limited := m.cfg.Governor.stretch(m.began.Add(now), s)
	m.limited.Store(limited)
	if intervals == 1 {
		return 0, limited
	}
	t.debt += min(intervals, max(2, longestTick.Seconds()*float64(m.cfg.Hz))) - 1
	skip = int64(t.debt)
	t.debt -= float64(skip)
	return skip, limited
}

// awaitsStandby reports whether a match that is short of CPU should leave out a tick because two frames already wait
// for the standby. Running ahead would add to the standby's backlog until it is replaced, which costs more.
func (m *Match) awaitsStandby(now time.Duration) bool {
	if m.gate == nil {
		return false
	}
	m.flush()
	return len(m.gate.overtaken) > 0 && m.gate.frame != nil && now-m.throttle.free < longestTick
}
