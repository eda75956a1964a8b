package contest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// "d" has not come, and is turned away in tick 22 unless something takes longer.
func TestReplacedPlayerWhoHasMissedNothingIsNotBlamed(t *testing.T) {
	nothing, drop := func(*rig) {}, func(r *rig) { r.Drop(&r.tick, player("a")) }
	score := func(r *rig) { r.game.scores = []game.Score{{Player: 1, Points: 1}} }
	party := func(ids ...string) func(*rig) {
		return func(r *rig) {
			entries := slices.Clone(r.Lineup())
			for i := range entries {
				if slices.Contains(ids, entries[i].ID) {
					entries[i].Party, r.attendance[i].Party = 7, 7
				}
			}
			r.RevertLineup(entries)
		}
	}
	for name, c := range map[string]struct {
		before, after func(*rig)
		excused       bool
	}{
		"at 0:0":                      {nothing, nothing, true},
		"others score later":          {nothing, score, true},
		"others leave later":          {nothing, func(r *rig) { r.leave("a") }, true},
		"somebody is briefly away":    {drop, func(r *rig) { r.Return(&r.tick, player("a")) }, true},
		"a party of others is there":  {party("a", "b"), nothing, true},
		"somebody has scored":         {score, nothing, false},
		"somebody has left":           {func(r *rig) { r.leave("a") }, nothing, false},
		"somebody is away for good":   {drop, nothing, false},
		"after the seat hold":         {func(r *rig) { r.pass(45) }, nothing, false},
		"their party has been inside": {party("c", "d"), nothing, false},
	} {
		r := newRig(journal.Latest(), "a", "b", "c")
		r.pass(10)
		c.before(r)
		r.pass(10)
		r.TurnAway(&r.tick, "d")
		r.pass(1)
		c.after(r)
		r.pass(90)
		got := Contest{Attendance: r.close().Attendance, Hz: 1, Over: true, Refusals: r.refusals}.Judge()
		if d := got.Players[3]; d.Replaced != c.excused || d.Blamed == c.excused || !got.NoShow {
			t.Errorf("%s: %+v, void: %v", name, d, got.NoShow)
		}
	}
}

func TestReplacementWhoIsReplacedHasASeatHoldOfTheirOwn(t *testing.T) {
	for delay, want := range map[int]string{50: "[{e 72}]", 70: "[]"} {
		r := newRig(journal.Latest(), "a", "b", "c")
		r.pass(20)
		r.Assign(&r.tick, game.Entry{ID: "e", Team: 2}, false)
		r.pass(delay)
		r.TurnAway(&r.tick, "e")
		r.TurnAway(&r.tick, "e")
		if got := fmt.Sprint(r.refusals); got != want {
			t.Errorf("after %d s: %s, want %s", delay, got, want)
		}
	}
}
