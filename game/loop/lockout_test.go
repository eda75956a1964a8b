package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestReleaseExcusesOnlyThoseWhomItMayHaveLockedOut(t *testing.T) {
	raise := journal.Event{Kind: journal.EventMinClient, Number: 2}
	answer := func(n uint32) journal.Event { return journal.Event{Kind: journal.EventSpend, Player: n, Number: 1} }
	drop := func(n uint32) journal.Event { return playerEvent(game.EventDrop, n, "") }
	leave := func(n uint32) journal.Event { return playerEvent(game.EventLeave, n, "") }
	for name, c := range map[string]struct {
		events  []journal.Event
		leavers []string
		update  bool
	}{
		"locked out":           {[]journal.Event{raise, answer(3), drop(1), leave(3)}, nil, true},
		"left before":          {[]journal.Event{leave(3), raise, drop(1)}, []string{"c"}, true},
		"came back, then left": {[]journal.Event{raise, answer(1), drop(1)}, []string{"a"}, false},
		"the same minimum":     {[]journal.Event{raise, answer(1), raise, drop(1)}, []string{"a"}, false},
	} {
		m := newPlannedMatch(t, journal.Latest())
		m.come("a", "b", "c", "d")
		for _, e := range c.events {
			m.play(e)
		}
		for range 5 {
			m.play()
		}
		i := &Info{Hz: 1}
		m.showLineup(i, 0)
		leavers := slices.DeleteFunc([]string{"a", "b", "c", "d"}, func(id string) bool { return !i.Leaver(id) })
		if !slices.Equal(leavers, c.leavers) || i.Conduct().Update != c.update {
			t.Errorf("%s: leavers %v, conduct %+v", name, leavers, i.Conduct())
		}
	}
}
