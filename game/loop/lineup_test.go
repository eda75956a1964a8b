package loop

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

func newPlannedMatch(t *testing.T, format journal.Format) *diaryMatch {
	m := newDiaryMatch(t, format)
	m.head.Hz = 1
	lineup := game.Lineup{{ID: "a", Team: 1}, {ID: "b", Team: 1}, {ID: "c", Team: 2}, {ID: "d", Team: 2}}
	m.contest.Plan(format, lineup, Terms{}, 0)
	return m
}

func (m *diaryMatch) come(ids ...string) {
	for _, id := range ids {
		e := playerEvent(game.EventJoin, m.lastNum+1, id)
		e.Join.Team = m.contest.Lineup().Find(id).Team
		m.play(e)
	}
}

func TestLeaversAndStrandedPlayers(t *testing.T) {
	for _, c := range []struct {
		come  []string
		leave []uint32
		want  string // leavers and stranded players
	}{
		{[]string{"a", "b", "c", "d"}, nil, "[] []"},
		{[]string{"a", "b", "c", "d"}, []uint32{2, 1, 3, 4}, "[b] []"},
		{[]string{"a", "b", "c", "d"}, []uint32{1, 3}, "[a c] []"},
		{[]string{"a", "b", "c"}, []uint32{1}, "[d] [a b c]"},
	} {
		for _, format := range []journal.Format{journal.Format6, journal.Latest()} {
			m := newPlannedMatch(t, format)
			m.come(c.come...)
			for range game.ArrivalSeconds {
				m.play()
			}
			for _, number := range c.leave {
				m.play(playerEvent(game.EventLeave, number, ""))
			}
			i := &Info{Hz: 1}
			m.showLineup(i, 0)
			those := func(is func(string) bool) []string {
				return slices.DeleteFunc([]string{"a", "b", "c", "d"}, func(id string) bool { return !is(id) })
			}
			if got := fmt.Sprint(those(i.Leaver), those(i.Stranded)); got != c.want {
				t.Errorf("format %d, %v come and %v leave: %s, want %s", format, c.come, c.leave, got, c.want)
			}
		}
	}
}

// v0.5.0 takes the original lineup for the oldest kicked player.
func TestLineupOfFormat6HashesLikeAKick(t *testing.T) {
	m, old := newPlannedMatch(t, journal.Format6), newPlannedMatch(t, journal.Format6)
	old.later.banned, old.contest = []string{old.contest.OriginalLineup(journal.Format6)}, contest.State{}
	m.head.Store, old.head.Store = false, false
	for n := uint32(1); n < maxBanned+3; n++ {
		rec := journal.Record{Tick: n, Events: []journal.Event{
			playerEvent(game.EventJoin, n, fmt.Sprint(n)), playerEvent(journal.EventKick, n, ""),
		}}
		if m.Apply(&rec) != nil || old.Apply(&rec) != nil || m.Hash() != old.Hash() {
			t.Fatalf("the states differ after %d kicks", n)
		}
	}
	if n := len(m.contest.Lineup()); n > 300 {
		t.Errorf("the lineup has grown to %d entries", n)
	}
}

func TestVersionThatAddsTheLineupContinuesAMatch(t *testing.T) {
	m := newPlannedMatch(t, journal.Format6)
	m.come("a")
	def := m.def
	def.Version, def.Loads, def.Lineup = 2, []uint32{1}, true
	c, err := Upgrade(def, m.head, m.Save())
	if err != nil {
		t.Fatal(err)
	}
	m.Core = c
	m.play()
	l := m.contest.Lineup()
	if !m.has(behavior.FullLineup) || l.Count(game.StatusExpected) != 3 || l[0].Number != 1 {
		t.Errorf("format %d, lineup %+v", m.head.Format, l)
	}
}
