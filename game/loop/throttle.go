package loop

import (
	"runtime"
	"slices"
	"time"
)

// longestTick bounds how long the governor stretches a tick, unless that is less than two intervals.
const longestTick = 500 * time.Millisecond

// throttle is a match's side of the Governor. Owned by the match's goroutine. Times are since the match's start.
type throttle struct {
	free    time.Duration    // since when the match has been waiting for its next tick
	recent  [4]time.Duration // durations of the last ticks, newest first
	ran     int64            // ticks since the last sample
	busy    time.Duration    // their duration
	dropped int64            // ticks that take dropped after that sample
	awaited bool             // the ticks of that sample were left out for the standby
	hurried bool             // the tick of that sample was due before the one before it had ended
	peak    time.Duration    // greatest lateness since the match last had a break or dropped a tick
	debt    float64          // intervals to leave out; the fraction carries over
}

// stepped notes a tick's duration, and when it ended.
func (t *throttle) stepped(took, end time.Duration) {
	copy(t.recent[1:], t.recent[:])
	t.ran++
	t.recent[0], t.free, t.busy = took, end, t.busy+min(took, max(longestBusy, 2*t.recent[1]))
}

// sample describes the next tick of a schedule, which is about to start.
func (t *throttle) sample(now time.Duration, sched *schedule, players int) tickSample {
	cost := slices.Min(t.recent[:]) // the others may include a preemption or a stall
	due := sched.at(sched.next)
	s := tickSample{wait: now - max(due, t.free), late: now - due, players: max(1, players)}
	s.demand = cost.Seconds() * float64(sched.hz) / float64(s.players)
	if float64(cost) > sched.interval() { // it would be late on an idle machine too
		s.late = s.wait
	}
	hurried := due <= t.free
	if !hurried || t.dropped > 0 {
		t.peak = 0
	}
	// A single stall hurries a light match only once. A heavy one has no break for long, but it gains on its schedule.
	s.losing = hurried && t.hurried && now-due >= t.peak
	s.ran, s.dropped, s.busy, s.need = t.ran, t.dropped, t.busy, t.need(cost, sched)
	s.awaited, t.awaited = t.awaited, false
	t.ran, t.busy, t.hurried, t.peak = 0, 0, hurried, max(t.peak, now-due)
	return s
}

// need estimates the CPU time for the ticks that were due at the last sample. cost is that of one undisturbed tick.
func (t *throttle) need(cost time.Duration, sched *schedule) time.Duration {
	switch share := float64(cost) / sched.interval(); {
	case share > 1: // a match cannot use more than one core
		return t.busy
	case share > 0.5: // few such matches fit, so it is stalls and not each other that lengthen their ticks
		return t.busy + time.Duration(t.dropped)*cost
	default:
		return time.Duration(t.ran+t.dropped) * cost
	}
}

// take removes the ticks that are due from a schedule, and decides how many of them run. dropped counts the others,
// and skip the following ticks that are to be left out.
func (t *throttle) take(now time.Duration, sched *schedule, p pace, slow bool) (run int, dropped, skip int64) {
	most, dropped := sched.due(now)
	due := int64(most) + dropped
	if p.starved || slow && 2*float64(slices.Min(t.recent[:])) > sched.interval() { // else stalls made it look slow
		most = 1
	}
	var covered int64 // intervals that the ticks last
	for ; run < most && covered < due; run++ {
		t.debt += min(p.intervals, max(2, longestTick.Seconds()*float64(sched.hz))) - 1
		covered += 1 + int64(t.debt)
		t.debt -= float64(int64(t.debt))
	}
	t.dropped = due - int64(run)
	return run, t.dropped, max(0, covered-due)
}

// govern reports to the governor before the ticks that are due.
func (m *Match) govern(now time.Duration) pace {
	if now-max(m.sched.at(m.sched.next), m.throttle.free) > calmWait {
		// Goroutines that the network wakes go to the scheduler's global queue, which is rarely served while woken
		// matches fill the local ones. Queuing there too gives links and connections their turn.
		runtime.Gosched()
		now = time.Since(m.began)
	}
	p := m.cfg.Governor.stretch(m.began.Add(now), m.throttle.sample(now, &m.sched, len(m.core.players)))
	m.limited.Store(p.limited)
	return p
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
