package loop

import (
	"time"

	"github.com/overtime-server/overtime/game/internal/diagnostics"
)

const (
	noticeable = diagnostics.Noticeable * time.Millisecond

	// A delay of the match disturbs the measurements of connections for as long again, since the standby repeats a slow
	// tick, and then for afterDelay, in which the clients' answers arrive.
	leastDisturbance = 50 * time.Millisecond
	afterDelay       = 3 * time.Second
)

// delays finds out why ticks are not on time. Owned by the match's goroutine. Times are since the match's start.
type delays struct {
	began, ended time.Duration // the last tick; 0: the next one need not follow it

	awaited uint32        // a tick whose release is being timed
	held    time.Duration // for which the match has run on without that release
	excused time.Duration // of such a wait: what the standby needs for slow ticks

	worst, until time.Duration // see disturbance
	settled      time.Duration // from when the clients' screens have caught up with all delays, however short
}

// disturb notes a delay that has ended at a time.
func (d *delays) disturb(delay, at time.Duration) {
	end := at + min(delay, afterDelay) + afterDelay
	d.settled = max(d.settled, end)
	if before := d.disturbance(at); delay >= max(leastDisturbance, before/2) {
		d.worst, d.until = max(before, delay), max(d.until, end)
	}
}

// disturbance returns how much of what is measured of a connection at a time may be due to the match.
func (d *delays) disturbance(at time.Duration) time.Duration {
	if at > d.until {
		return 0
	}
	return d.worst
}

// noteDelay logs a delay that has ended at a time.
func (m *Match) noteDelay(kind diagnostics.Kind, delay, at time.Duration) {
	o := &m.observer
	o.delays.disturb(delay, at)
	if len(m.plan.links) == 0 && m.plan.grace == 0 { // nobody is there to notice
		return
	}
	if o.note(routineNews); delay >= noticeable {
		o.note(urgentNews)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.log.Note(kind, time.Now().Add(at-time.Since(m.began)).UnixMilli(), delay.Milliseconds())
}

// observeStart is called when a tick begins. It notes the time that has been lost since the last one.
func (m *Match) observeStart(start, intended time.Duration) {
	d, interval := &m.observer.delays, m.interval()
	if m.observer.log == nil || d.ended == 0 {
		return
	}
	late := start - max(d.ended, d.began+interval)
	if m.gate != nil && m.load.took > interval { // see linger
		late -= m.load.took
	}
	if late > interval || late >= time.Millisecond && start-intended > interval {
		m.noteDelay(diagnostics.LateTick, late, start)
	}
	if m.gate == nil {
		return
	}
	if released := m.released(); released >= d.awaited {
		if d.awaited, d.held = m.gate.recorded, 0; released == d.awaited {
			d.excused = 0
			return
		}
	}
	waited := min(start-d.began, interval) // the rest is a slow or a late tick
	excused := min(waited, d.excused)
	if d.held, d.excused = d.held+waited-excused, d.excused-excused; excused < waited && d.held >= noticeable {
		m.noteDelay(diagnostics.HeldOutput, d.held, start)
	}
}

// observeLogic is called when the game's logic has run. A node that is frozen or short of CPU makes it look slow.
func (m *Match) observeLogic(from, to time.Duration) (slow time.Duration) {
	took := to - from
	if m.observer.log == nil || took <= m.interval() {
		return 0
	}
	var stopped time.Duration
	if m.cfg.Stopped != nil {
		stopped = m.cfg.Stopped(m.began.Add(from), m.began.Add(to))
	}
	starved := m.cfg.Governor != nil && m.cfg.Governor.short.Load() && m.throttle.cost() <= m.interval()
	if starved || 2*stopped >= took {
		m.noteDelay(diagnostics.LateTick, took, to)
	} else {
		m.observer.delays.excused += took + took/4
		m.noteDelay(diagnostics.SlowTick, took, to)
	}
	return took
}

// observeEnd is called when a tick has ended. slow is what observeLogic has returned.
func (m *Match) observeEnd(start, end, slow time.Duration) {
	o := &m.observer
	o.delays.began, o.delays.ended = start, max(1, end)
	if rest := end - start - slow; o.log != nil && rest > m.interval() {
		m.noteDelay(diagnostics.LateTick, rest, end)
	}
}
