//go:build !wasip1

package structs

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sort"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
)

const maxTimers = 100_000

func compareTimers(a, b timer) int {
	if a.Due != b.Due {
		return cmp.Compare(a.Due, b.Due)
	}
	return cmp.Or(cmp.Compare(a.date(), b.date()), cmp.Compare(a.ID, b.ID))
}

// firstDate returns the index of the first timer for a date, or the number of timers.
func (d *deferred) firstDate() int {
	return sort.Search(len(d.Timers), func(i int) bool { return d.Timers[i].date() != 0 })
}

// NextDate implements game.DateSleeper.
func (m *match) NextDate() game.Time {
	if i := m.deferred.firstDate(); i < len(m.deferred.Timers) {
		return m.deferred.Timers[i].date()
	}
	return 0
}

// Postpone implements game.Postponer. Timers for dates stay as they are.
func (m *match) Postpone(ticks uint32) {
	for _, timers := range [][]timer{m.deferred.Timers, m.release.Timers} {
		for i := range timers {
			if due := &timers[i].Due; *due != noTick {
				*due += min(ticks, noTick-1-*due)
			}
		}
	}
	if len(m.census.awaited) > 0 {
		m.census = census{}
	}
	if m.release.Until != 0 {
		m.release.Until += ticks
	}
	if m.rules.Postpone == nil {
		return
	}
	if m.loaded && m.rules.Loaded != nil { // as before the door
		m.rules.Loaded(m.state)
	}
	m.rules.Postpone(m.state, ticks)
}

func (t *Tick) startTimer(seconds float64, event any) uint32 {
	return t.addTimer(t.N+t.ticks(seconds), 0, event)
}

func (t *Tick) startDateTimer(date game.Time, event any) uint32 {
	return t.addTimer(noTick, max(date, t.Now()+1), event)
}

func (t *Tick) addTimer(due uint32, date game.Time, event any) uint32 {
	d, name := t.deferred, ""
	if v := reflect.Indirect(reflect.ValueOf(event)); v.IsValid() {
		name = t.server.timers[v.Type()]
	}
	data, err := t.encode(event, math.MaxInt)
	switch {
	case name == "":
		panic(fmt.Sprintf("structs: %T has no handler; add a structs.Timer for it to Rules.Handlers", event))
	case err != nil:
		panic("structs: the event of a timer must be valid as JSON: " + err.Error())
	case len(d.Timers) >= maxTimers:
		panic(fmt.Sprintf("structs: %d timers are running, which is the maximum", maxTimers))
	}
	d.LastTimer++
	detail := timerDetail{date: date}
	if m := t.match; m.rules.Def.Saves && m.guessesSenders() && m.running.Kind != cause.Timer {
		detail.player = m.subject // one that repeats is no longer the player's
	}
	x := t.match.newTimer(due, d.LastTimer, name, data, detail)
	at, _ := slices.BinarySearchFunc(d.Timers, x, compareTimers)
	d.Timers = slices.Insert(d.Timers, at, x)
	return d.LastTimer
}

// SetTimerEvent implements dynamic.Host.
func (m *match) SetTimerEvent(id uint32, event any) {
	for i, x := range slices.Backward(m.deferred.Timers) { // a new timer is mostly among the last
		if x.ID == id {
			data, _ := m.tick.encode(event, math.MaxInt) // as it has just done with other references
			m.deferred.Timers[i] = m.newTimer(x.Due, id, x.name(), data, x.detail())
			return
		}
	}
}

func (t *Tick) cancelTimer(id uint32) bool {
	i := slices.IndexFunc(t.deferred.Timers, func(x timer) bool { return x.ID == id })
	if i >= 0 {
		t.deferred.Timers = slices.Delete(t.deferred.Timers, i, i+1)
		return true
	}
	waiting := t.match.release.Timers
	i = slices.IndexFunc(waiting, func(x timer) bool { return x.ID == id && !x.isUnhandled() })
	if i < 0 || !t.match.amended(behavior.CancelKeptTimers) {
		return false
	}
	t.match.setWaiting(slices.Delete(waiting, i, i+1))
	return true
}

func (m *match) fireTimers() {
	m.retryWaiting()
	d := &m.deferred
	for len(d.Timers) > 0 && d.Timers[0].Due <= m.tick.N {
		m.runTimer(0)
	}
	for m.rules.Def.Clock {
		i := d.firstDate()
		if i == len(d.Timers) || d.Timers[i].date() > m.tick.Now() {
			return
		}
		m.runTimer(i)
	}
}

// runTimer removes a timer and fires it.
func (m *match) runTimer(i int) {
	d := &m.deferred
	x := d.Timers[i]
	copy(d.Timers[1:], d.Timers[:i])
	d.Timers = d.Timers[1:]
	m.runRemoved(x)
}

// runRemoved fires a timer that is in neither list any more, or has it wait.
func (m *match) runRemoved(x timer) {
	detail := cause.Detail{Name: x.name(), Lost: x.Event, Many: !x.isUnhandled(), Waits: true}
	id := cause.ID{Kind: cause.Timer, Number: x.ID}
	if why := m.run(id, detail, func() { m.fire(x) }); m.waitsForSave(why) {
		m.awaitSave(x, m.causes.DeclinedFor(id))
	} else if why != 0 {
		m.wait(x, x.notice(), why)
	}
}

func (m *match) fire(x timer) {
	switch err := m.obstacleOf(x); {
	case m.retired(x):
		m.tick.Log("timer dropped: this version of the game cannot handle it", "type", x.name(), "lost", x.Event)
		if m.amended(behavior.KeptRetiredTimers) {
			m.release.Timers = append(m.release.Timers, x.awaiting(false, 0)) // this version starts no more of them
		}
		return
	case err != nil && m.amended(behavior.WaitingEvents):
		m.wait(x, x.notice(), err)
		return
	case x.Due < m.tick.N && !x.awaitsSave(): // only the game knows whom it was for
		n := x.notice()
		n.Kind, n.Why = cause.Late, "its player may have left"
		m.notify(n)
	}
	if x.isUnhandled() {
		m.resume(x.unhandled())
	} else if h := m.handler(onTimer, x.name()); h != nil {
		m.subject = x.detail().player
		_, _ = h.run(m.state, &m.tick, 0, x.data()) // it fails only with an obstacle
	}
}

// LastTimerDue returns the tick by which all timers that count ticks have fired, or 0. Package gametest waits for it.
func (m *match) LastTimerDue() uint32 {
	if n := m.deferred.firstDate(); n > 0 {
		return m.deferred.Timers[n-1].Due
	}
	return 0
}
