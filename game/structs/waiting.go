//go:build !wasip1

package structs

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game/internal/cause"
)

// What the game cannot handle now waits in release.Timers: it has no handler, cannot read the value, panics, or cannot
// write a save. Each change of version makes those timers run again, and so does cause.Tracker.Retries. Answers and
// transfers wait as timers too; see unhandled.go. Grants wait in the store.

const (
	maxWaitingBytes = 16 << 20 // of their events; maxTimers bounds their number
	retrySeconds    = 5        // after a save could not be written, since its player may make room
)

var errNoHandler = errors.New("this version of the game has no handler for it")

// backlog has the bytes that wait, for one Step. Each is 0 until it is needed.
type backlog struct{ events, grants int }

// wait adds a timer to those that wait, unless they are at their bound. The notice says what it is.
func (m *match) wait(x timer, n cause.Notice, why error) {
	if m.backlog.events == 0 {
		for _, other := range m.release.Timers {
			m.backlog.events += len(other.Event)
		}
	}
	n.Kind, n.Why = cause.Waits, why.Error()
	if len(m.release.Timers) >= maxTimers || m.backlog.events+len(x.Event) > maxWaitingBytes {
		n.Kind, n.Why = cause.Lost, n.Why+", and too many events wait"
	} else {
		m.release.Timers, m.backlog.events = append(m.release.Timers, x), m.backlog.events+len(x.Event)
	}
	if m.notify(n); isUnsaved(why) {
		m.causes.RetryIn(m.tick.ticks(retrySeconds))
	}
}

func isUnsaved(why error) bool {
	return errors.Is(why, cause.SaveTooLarge) || errors.Is(why, cause.SaveInvalid)
}

// retryWaiting starts those waiting timers again that this version can read, if it is time for that.
func (m *match) retryWaiting() {
	if !m.causes.Retries(len(m.release.Timers) > 0) {
		return
	}
	var rest []timer
	for _, x := range m.release.Timers {
		if m.handles(x) {
			m.deferred.Timers = append(m.deferred.Timers, x)
		} else {
			rest = append(rest, x)
		}
	}
	m.release.Timers, m.backlog.events = rest, 0
	slices.SortFunc(m.deferred.Timers, compareTimers)
}

// handles reports whether this version can run a timer.
func (m *match) handles(x timer) bool { return m.obstacleOf(x) == nil }

// obstacleOf returns why this version cannot run a timer, or nil.
func (m *match) obstacleOf(x timer) error {
	if x.Type == unhandledType {
		return m.obstacle(x.unhandled())
	}
	if h := m.handler(onTimer, x.name()); h != nil {
		return m.readable([]byte(x.Event), h.argument)
	}
	return errNoHandler
}

// notice describes a timer.
func (x timer) notice() cause.Notice {
	if x.Type == unhandledType {
		return x.unhandled().notice()
	}
	return cause.Notice{What: "timer " + x.name(), Data: x.Event}
}

// rolledBack reports whether a later version has run the match.
func (m *match) rolledBack() bool { return m.release.Highest > m.lastMigration() }

// savesExtras reports whether the state needs more than the game's ordinary format.
func (m *match) savesExtras() bool {
	return m.release.Highest != 0 || len(m.release.Timers) > 0 ||
		!m.defers && len(m.deferred.Timers)+len(m.deferred.Refused) > 0
}

// dropUnsaved forgets what Save would not write.
func (m *match) dropUnsaved() {
	if m.savesExtras() {
		return
	}
	if m.release = (release{}); !m.defers {
		m.deferred = deferred{}
	}
}

// KeepsLaterFields tells package loop that the next round needs game.Setup.Previous.
func (m *match) KeepsLaterFields() bool {
	return m.rolledBack() || len(m.release.Timers) > 0 || slices.ContainsFunc(m.deferred.Refused, refusal.isQueued) ||
		slices.ContainsFunc(m.deferred.Timers, func(x timer) bool { return x.Type == unhandledType })
}
