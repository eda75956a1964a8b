package loop

import (
	"slices"
	"time"
)

const (
	queueAfter  = 5 * time.Millisecond   // a tick that is later takes its turn in a tickQueue
	costWeight  = 100                    // a tick gives way to others for so many times its cost per player,
	longestWait = 500 * time.Millisecond // but for no longer than this
	behindAfter = 300 * time.Millisecond // without a tick that was the only one due, a match is behind
	dropsCount  = 150 * time.Millisecond // for so long, a match that has dropped ticks has not caught up
)

// throttle is a match's side of the Governor. Owned by the match's goroutine. Times are since the match's start.
type throttle struct {
	queue  *tickQueue // nil without a governor
	turn   turn
	recent [4]time.Duration // durations of the last ticks, newest first
	ended  time.Duration    // when the last tick did
	behind time.Duration    // from when on the match is behind, if it stays late; 0: it is on time
	doubt  time.Duration    // until when it counts as late, because it has dropped ticks
	told   headcount        // to the governor
	judged time.Duration    // when it last asked the governor to judge
}

// stepped notes a tick's duration, and when it ended.
func (t *throttle) stepped(took, end time.Duration) {
	copy(t.recent[1:], t.recent[:])
	t.recent[0], t.ended = took, end
}

// cost estimates the CPU time of a tick. The longer ones may include a preemption or a stall.
func (t *throttle) cost() time.Duration { return slices.Min(t.recent[:]) }

// mustQueue reports whether a tick that is so late has to take its turn, and then ranks it.
func (t *throttle) mustQueue(now time.Time, late time.Duration, players int) bool {
	if t.queue == nil || late <= queueAfter && !t.queue.busy.Load() {
		return false
	}
	t.turn.rank = now.Add(min(costWeight*t.cost()/time.Duration(max(1, players)), longestWait))
	return true
}

// count tells the governor if the match has fallen behind or caught up, or its players have changed. late says that
// more than one tick is due, and drops that some are not going to run.
func (t *throttle) count(g *Governor, began time.Time, now time.Duration, late, drops bool, players int) {
	if drops && g.short.Load() {
		t.doubt = now + governorWindow // a slight overload drops ticks only now and then
	} else if drops {
		t.doubt = now + dropsCount
	}
	if late = late || now < t.doubt; !late {
		t.behind = 0
	} else if t.behind == 0 {
		t.behind = now + behindAfter
	}
	is := headcount{players: max(1, players)}
	if late && now >= t.behind {
		is.behind, is.matchesBehind = is.players, 1
	}
	if is != t.told {
		g.update(t.told, is)
		t.told = is
	}
	if is.behind > 0 && now-t.judged >= governorWindow/4 {
		t.judged = now
		g.judge(began.Add(now))
	}
}

// take removes the ticks that are due from a schedule. run of them are to run now, dropped never, and kept are to be
// put back afterwards. slow says that ticks have taken longer than their interval of late.
func (t *throttle) take(now time.Duration, sched *schedule, short, slow bool) (run int, dropped, kept int64) {
	run, dropped = sched.due(now)
	switch {
	case slow && 2*float64(t.cost()) > sched.interval(): // else stalls made it look slow
		return 1, dropped + int64(run-1), 0
	case short:
		return 1, dropped, int64(run - 1)
	}
	return run, dropped, 0
}

// awaitTurn waits until a tick that is due may start, and returns the time. Released output leaves meanwhile.
func (m *Match) awaitTurn(now time.Duration) time.Duration {
	t := &m.throttle
	if !t.mustQueue(m.began.Add(now), now-m.sched.at(m.sched.next), len(m.core.players)) {
		return now
	}
	for !t.queue.wait(&t.turn, m.wake) && m.retired.Load() == nil {
		m.flush()
		m.look()
	}
	m.memory.Fetch(m.addMemory) // other matches have run meanwhile
	return time.Since(m.began)
}

// awaitsStandby reports whether a match that is short of CPU should leave out a tick because two frames already wait
// for the standby. Running ahead would add to the standby's backlog until it is replaced, which costs more.
func (m *Match) awaitsStandby(now time.Duration) bool {
	if m.gate == nil {
		return false
	}
	m.flush()
	return len(m.gate.overtaken) > 0 && m.gate.frame != nil && now-m.throttle.ended < longestWait
}

// withdraw takes a match that has stopped ticking out of the governor's count, and adds up its counters.
func (m *Match) withdraw() {
	if t := &m.throttle; t.told != (headcount{}) {
		m.cfg.Governor.update(t.told, headcount{})
		t.told, t.behind = headcount{}, 0
	}
	m.tally.addTo(m.cfg.Stats)
}
