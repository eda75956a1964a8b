package loop

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// diaryMatch plays the game diary. Each tick continues from the saved state.
type diaryMatch struct {
	*Core
	t *testing.T
}

func newDiaryMatch(t *testing.T, format journal.Format) *diaryMatch {
	def := game.Def{Name: "diary", Version: 1, New: func(game.Setup) (game.Match, error) { return diary{}, nil }}
	c, err := NewCore(def, journal.Header{
		Game: "diary", Version: 1, Hz: 30, Every: 1, Seats: 4, SeatHold: 2, Pause: 9, Format: format, Store: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	return &diaryMatch{c, t}
}

func (m *diaryMatch) play(events ...journal.Event) {
	m.t.Helper()
	if err := m.Apply(&journal.Record{Tick: m.tick + 1, Events: events}); err != nil {
		m.t.Fatal(err)
	}
	state := slices.Clone(m.Save())
	m.Core, _ = NewCore(m.def, m.head)
	if err := m.Load(state); err != nil || !bytes.Equal(m.Save(), state) {
		m.t.Fatalf("tick %d does not load: %v", m.tick, err)
	}
}

func playerEvent(kind journal.EventKind, number uint32, id string) journal.Event {
	return journal.Event{Kind: kind, Player: number, Join: journal.Join{ID: id}}
}

func TestStandingsKeepLeaversAndAbsentPlayers(t *testing.T) {
	m := newDiaryMatch(t, journal.Latest())
	m.play(playerEvent(journal.EventExpect, 0, "a"), playerEvent(journal.EventExpect, 0, "absent"))
	m.play(playerEvent(game.EventJoin, 1, "a"), playerEvent(game.EventJoin, 2, "b"))
	m.play(playerEvent(game.EventLeave, 2, ""), playerEvent(journal.EventExpect, 0, "backfill"))
	m.play(playerEvent(game.EventJoin, 3, "b"))
	m.play(playerEvent(game.EventLeave, 3, ""))
	m.play(playerEvent(game.EventJoin, 4, "b"))
	m.play(journal.Event{Kind: game.EventAdmin})
	want := []Standing{
		{Team: 1, Points: 7}, {ID: "a", Points: 10}, {ID: "b", Unscored: true},
		{ID: "absent", Left: true, Unscored: true, Absent: true}, {ID: "b", Points: 20, Left: true, Gone: 3},
	}
	if got := m.pending.ForStore().Rounds[0]; !reflect.DeepEqual(got.Lines, want) || got.Abandoned {
		t.Errorf("standings %+v\nwant %+v", got, want)
	}
}

func TestFinalScore(t *testing.T) {
	join := func(n uint32) journal.Event { return playerEvent(game.EventJoin, n, "a") }
	leave := func(n uint32) journal.Event { return playerEvent(game.EventLeave, n, "") }
	final := func(n uint32, points int) journal.Event {
		return journal.Event{Kind: game.EventCommand, Player: n, Data: fmt.Appendf(nil, "final %*s", points, "")}
	}
	type ticks = [][]journal.Event
	left := Final{Tick: 2, Number: 1, Next: 2}
	for _, c := range []struct {
		name   string
		format journal.Format
		ticks  ticks // from the second on
		want   Standing
	}{
		{"then leaving", 5, ticks{{final(1, 5)}, {leave(1)}}, Standing{Points: 5, Final: left}},
		{"leaving in the same tick", 5, ticks{{final(1, 5), leave(1)}}, Standing{Points: 5, Final: left}},
		{"then dropping", 5, ticks{{final(1, 5), playerEvent(game.EventDrop, 1, "")}, {}, {}},
			Standing{Points: 5, Final: left}},
		{"again", 5, ticks{{final(1, 5)}, {final(1, 4)}}, Standing{Points: 4, Final: Final{Tick: 2, Number: 1}}},
		{"again in a new seat", 5, ticks{{final(1, 5)}, {leave(1), join(2), final(2, 9)}, {final(2, 4)}, {leave(2)}},
			Standing{Points: 5, Final: left}},
		{"after leaving", 5, ticks{{leave(1)}, {join(2)}, {final(2, 4)}}, Standing{Points: 10, Left: true, Gone: 2}},
		{"an earlier format", 4, ticks{{final(1, 5)}, {leave(1)}}, Standing{Points: 10, Left: true}},
	} {
		m := newDiaryMatch(t, c.format)
		m.play(join(1))
		for _, events := range c.ticks {
			m.play(events...)
		}
		c.want.ID = "a"
		if !slices.Equal(slices.Collect(m.contest.Leavers()), []Standing{c.want}) {
			t.Errorf("%s: %+v, want %+v", c.name, slices.Collect(m.contest.Leavers()), c.want)
		}
	}
}

func TestAbsentFromUnattendedGame(t *testing.T) {
	m := newDiaryMatch(t, journal.Latest())
	m.def.Unattended = true
	m.play()
	m.play(playerEvent(journal.EventExpect, 0, "absent"))
	m.play(playerEvent(game.EventJoin, 1, "a"))
	m.play(playerEvent(journal.EventExpect, 0, "backfill"))
	if got := slices.Collect(m.contest.Leavers()); m.phase != Running || len(got) != 1 || got[0].ID != "absent" {
		t.Errorf("phase %v, leavers %+v", m.phase, got)
	}
}

func TestLeaversAreBounded(t *testing.T) {
	for format, want := range map[journal.Format]int{journal.Format4: 16, journal.Latest(): contest.MaxLeavers} {
		m := newDiaryMatch(t, format)
		m.play(playerEvent(game.EventJoin, 1, "a"))
		var events []journal.Event
		for n := uint32(2); n < contest.MaxLeavers+50; n++ {
			events = append(events, playerEvent(game.EventJoin, n, fmt.Sprint(n)), playerEvent(game.EventLeave, n, ""))
		}
		m.play(events...)
		got := slices.Collect(m.contest.Leavers())
		if len(got) != want || (got[0].Points == 20) != (format == journal.Latest()) {
			t.Errorf("format %d: %d leavers, the first is %+v", format, len(got), got[0])
		}
	}
}

func TestAbandonedRoundHasStandings(t *testing.T) {
	for _, c := range []struct {
		format journal.Format
		wait   int // ticks after the last player has dropped
		want   []Standings
	}{
		{journal.Format4, 2, nil},
		{journal.Latest(), 0, nil},
		{journal.Latest(), 2, []Standings{{Round: 1, Tick: 6, Scored: true, Abandoned: true, Lines: []Standing{
			{Team: 1, Points: 7}, {ID: "b", Points: 20, Left: true, Gone: 2}, {ID: "a", Points: 10, Left: true,
				Gone: 3},
		}}}},
	} {
		m := newDiaryMatch(t, c.format)
		m.play(playerEvent(game.EventJoin, 1, "a"), playerEvent(game.EventJoin, 2, "b"))
		m.play(playerEvent(game.EventLeave, 2, ""))
		m.play(playerEvent(game.EventDrop, 1, ""))
		for range c.wait {
			m.play()
		}
		m.play(journal.Event{Kind: journal.EventStop})
		if !reflect.DeepEqual(m.pending.ForStore().Rounds, c.want) {
			t.Errorf("format %d, after %d ticks: %+v", c.format, c.wait, m.pending.ForStore().Rounds)
		}
	}
}

func TestLeaveThatArrivesAfterTheNextJoinCounts(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		first, second := enter(t, m, "first", who("a")), &link{name: "second"}
		ok(t, m.Attach(second, who("a")))
		ok(t, m.Leave(first))
		wait(2)
		if first.gone != GoneLeft || !second.holds() || second.seat.Player.Number != 2 {
			t.Errorf("first %+v, second %+v", first, second)
		}
	})
}
