//go:build !wasip1

package structs

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// What the game cannot handle now waits in release.Timers: it has no handler, cannot read the value, panics, or cannot
// write a save. Each change of version makes those timers run again, and so does cause.Tracker.Retries. Answers and
// transfers wait as timers too; see unhandled.go. Grants wait in the store. The list also has the events that wait for
// a yielded save; see saved_yielded.go.

const (
	maxWaitingBytes  = 16 << 20 // of their events; maxTimers bounds their number
	retrySeconds     = 5        // after a save could not be written, since its player may make room
	retriesPerSecond = 20       // on average; a longer list is tried less often
)

var errNoHandler = errors.New("this version of the game has no handler for it")

// backlog is valid for one Step.
type backlog struct {
	grants    int  // bytes of those that are queued
	requests  int  // bytes of the host's pending calls, once it has queued a grant
	needsRoom bool // an event waits for room in a save
}

// census sums up the waiting list, without retired timers. It is derived from the state.
type census struct {
	valid         bool
	events, bytes int

	// Of the events that wait for yielded saves, which is no fault.
	awaiting int
	awaited  []cause.AwaitedSave
	ends     bool // the end of the round waits for them
}

func (c *census) add(x timer) {
	c.events, c.bytes = c.events+1, c.bytes+len(x.Event)
	if !x.awaitsSave() {
		return
	}
	c.awaiting++
	if player := x.detail().player; player != 0 {
		c.awaited = cause.AddAwaited(c.awaited, cause.AwaitedSave{Player: player, Since: x.Due})
	} else {
		c.ends = true
	}
}

// faults returns how many events wait because something is wrong.
func (c *census) faults() int { return c.events - c.awaiting }

func (c *census) hasRoom(x timer) bool {
	return c.events < maxTimers && c.bytes+len(x.Event) <= maxWaitingBytes
}

func (m *match) setWaiting(list []timer) { m.release.Timers, m.census = list, census{} }

func (m *match) countWaiting() *census {
	c := &m.census
	if !c.valid {
		c.valid = true
		for _, x := range m.release.Timers {
			if x.awaitsSave() || !m.retired(x) {
				c.add(x)
			}
		}
	}
	return c
}

// retired reports whether the latest version has removed the handler of a timer. That is no fault. In case it was a
// mistake, the timer is kept for a rollback and for the next version.
func (m *match) retired(x timer) bool { return !m.rolledBack() && m.lacksHandler(x) }

func (m *match) lacksHandler(x timer) bool {
	return !x.isUnhandled() && m.handler(onTimer, x.name()) == nil
}

// wait adds a timer to those that wait, unless they are at their bound. The notice says what it is.
func (m *match) wait(x timer, n cause.Notice, why error) {
	n.Kind, n.Why = cause.Waits, why.Error()
	if c := m.countWaiting(); !c.hasRoom(x) {
		n.Kind, n.Why = cause.Lost, n.Why+", and too many events wait"
	} else {
		x = x.awaiting(false, 0)
		m.release.Timers = append(m.release.Timers, x)
		c.add(x)
	}
	m.backlog.needsRoom = m.backlog.needsRoom || isUnsaved(why)
	m.notify(n)
}

// Unfinished tells package loop which overdue events end with the round, or with the match. KeptGrants do not.
func (m *match) Unfinished(tick uint32, now game.Time, matchEnds bool) (list []cause.Notice) {
	for _, x := range m.release.Timers {
		due := x.Due <= tick || x.date() != 0 && x.date() <= now
		if due && !m.retired(x) && !x.isUnhandled() {
			list = append(list, x.notice())
		}
	}
	if !matchEnds {
		return list
	}
	for _, u := range m.allUnhandled() {
		if u.Attempt == "" {
			list = append(list, u.notice())
		}
	}
	for _, r := range m.deferred.Refused {
		if g, ok := r.call().Grant(); ok {
			list = append(list, cause.Notice{What: "grant " + g.Kind, Data: describeGrant(g)})
		}
	}
	return list
}

// allUnhandled returns the answers, outcomes and arrivals that wait, also those that the next Step would try again.
func (m *match) allUnhandled() (list []*unhandled) {
	for _, x := range onlyUnhandled(slices.Concat(m.deferred.Timers, m.release.Timers)) {
		list = append(list, x.unhandled())
	}
	return list
}

func isUnsaved(why error) bool {
	return errors.Is(why, cause.SaveTooLarge) || errors.Is(why, cause.SaveInvalid) || errors.Is(why, cause.SaveYielded)
}

// retryWaiting starts those waiting timers again that this version can read, if it is time for that.
func (m *match) retryWaiting() {
	attended := slices.ContainsFunc(m.tick.Players, func(p game.Player) bool { return p.Online })
	if !m.recorder().Retries(m.countWaiting().faults() > 0, attended) {
		return
	}
	var rest []timer
	reported := false
	for _, x := range m.release.Timers {
		if x.awaitsSave() {
			rest = append(rest, x)
			continue
		}
		why := m.obstacleOf(x)
		if why == nil {
			m.deferred.Timers = append(m.deferred.Timers, x)
			continue
		}
		if rest = append(rest, x); !reported && !m.retired(x) { // the operator may not know of a match that has slept
			n := x.notice()
			n.Kind, n.Why, reported = cause.Waits, why.Error(), true
			m.notify(n)
		}
	}
	m.setWaiting(rest)
	slices.SortFunc(m.deferred.Timers, compareTimers)
}

// handles reports whether this version can run a timer.
func (m *match) handles(x timer) bool { return m.obstacleOf(x) == nil }

// obstacleOf returns why this version cannot run a timer, or nil.
func (m *match) obstacleOf(x timer) error {
	if x.isUnhandled() {
		return m.obstacle(x.unhandled())
	}
	if h := m.handler(onTimer, x.name()); h != nil {
		return m.readable(x.data(), h.argument)
	}
	return errNoHandler
}

// notice describes a timer.
func (x timer) notice() cause.Notice {
	if x.isUnhandled() {
		return x.unhandled().notice()
	}
	return cause.Notice{What: "timer " + x.name(), Data: x.Event}
}

// rolledBack reports whether a later version has run the match.
func (m *match) rolledBack() bool { return m.release.Highest > max(m.lastMigration(), noMigration) }

// seemsRolledBack is rolledBack as v0.5.0 has it.
func (m *match) seemsRolledBack() bool { return m.release.Highest > m.lastMigration() }

// KeepsLaterFields tells package loop that the next round needs game.Setup.Previous.
func (m *match) KeepsLaterFields() bool {
	return m.seemsRolledBack() || len(m.release.Timers) > 0 ||
		slices.ContainsFunc(m.deferred.Refused, refusal.isQueued) ||
		slices.ContainsFunc(m.deferred.Timers, timer.isUnhandled)
}
