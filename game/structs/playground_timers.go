//go:build !wasip1

package structs

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// VisitTimers is for the playground of overtime dev. It reports the first timers that count ticks, then the first for
// a date, up to limit of each, and returns how many timers run. event is JSON. due is a tick, unless date is not 0.
func (m *match) VisitTimers(limit int, visit func(name, event string, due uint32, date game.Time)) (total int) {
	d := &m.deferred
	for _, timers := range [][]timer{d.Timers[:d.firstDate()], d.Timers[d.firstDate():]} {
		n := 0
		for _, x := range timers {
			if x.isUnhandled() {
				continue
			}
			if n++; n <= limit {
				visit(x.name(), x.Event, x.Due, x.date())
			}
		}
		total += n
	}
	return total
}

// SkipToTimer is for the playground too. It brings all timers that count ticks forward by the same time, so that the
// first is due in the given tick.
func (m *match) SkipToTimer(tick uint32) {
	timers := m.deferred.Timers[:m.deferred.firstDate()]
	first := slices.IndexFunc(timers, func(x timer) bool { return !x.isUnhandled() })
	if first < 0 || timers[first].Due <= tick {
		return
	}
	by := timers[first].Due - tick
	for i := range timers[first:] {
		timers[first+i].Due -= by
	}
	slices.SortFunc(timers, compareTimers) // among the events that wait
}
