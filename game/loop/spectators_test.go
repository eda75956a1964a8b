package loop

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestSpectatorKeepsNoMatchAlive(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		enter(t, m, "s", spectator("s"))
		wait(30 * 30) // nor does an early one shorten the wait for the first player
		ok(t, m.Leave(enter(t, m, "a", who("a"))))
		wait(6 * 30)
		if i := m.Info(); i.Outcome != OverEmpty {
			t.Errorf("%+v", i)
		}
	})
}

func TestSpectatorTakesASeat(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		watching := enter(t, m, "watching", spectator("a"))
		playing := enter(t, m, "playing", who("a"))
		if i := m.Info(); watching.gone != GoneReplaced || playing.seat.Player.Spectator || len(i.Present) != 1 {
			t.Errorf("%+v, %+v, %+v", watching, playing, i)
		}
	})
}

type sleepingDiary struct{ diary }

func (sleepingDiary) NextDeadline() uint32 { return 0 }

func TestMatchDoesNotSleepForASpectator(t *testing.T) {
	m := newDiaryMatch(t, journal.Latest())
	m.head.SeatHold, m.head.Store = 1000, false
	m.def.New = func(game.Setup) (game.Match, error) { return sleepingDiary{}, nil }
	m.play(journal.Event{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "s", Spectator: true}})
	m.play(playerEvent(game.EventDrop, 1, ""))
	if got := m.IdleUntil(); got != 1000 {
		t.Errorf("it waits for its first player until tick %d", got)
	}
	m.play(playerEvent(game.EventJoin, 2, "a"))
	m.play(playerEvent(game.EventLeave, 2, ""))
	if got := m.IdleUntil(); got != 0 {
		t.Errorf("it sleeps until tick %d instead of ending", got)
	}
}

func TestAnonymousSpectatorsGiveWayToTheBackends(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) { c.Format = journal.Latest() })
		watch := func(id string, w journal.Watch) *link {
			a := spectator(id)
			a.Who.Watch = w
			return enter(t, m, id, a)
		}
		var newest *link
		for i := range maxSpectators {
			newest = watch(fmt.Sprint("guest", i), journal.Watch{Anonymous: true})
		}
		late, a := new(link), spectator("late")
		a.Who.Watch.Anonymous = true
		ok(t, m.Attach(late, a))
		if wait(2); late.refused != RefusedFull || !newest.holds() {
			t.Error("an anonymous spectator has got into a full match")
		}
		if !watch("referee", journal.Watch{Team: 1}).holds() || newest.gone != GoneRemoved {
			t.Errorf("the referee has not displaced the newest spectator: %+v", newest)
		}
		again := watch("referee", journal.Watch{Anonymous: true})
		if stop(m); len(m.core.players) != maxSpectators || m.core.find(again.seat.Player.Number).who.Watch.Team != 0 {
			t.Error("another token for the same id has inherited the viewpoint, or taken a second place")
		}
	})
}

func TestEarlierFormatsKeepNoViewpoint(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) { c.Format = journal.Format7 })
		a := spectator("coach")
		a.Who.Watch.Team = 1
		enter(t, m, "coach", a)
		if stop(m); m.core.hasViewpoints() {
			t.Error("the state has what the previous release cannot read")
		}
	})
}

func TestFaultsOfViewRowsCostOnlyThoseRows(t *testing.T) {
	for name, fault := range map[string]func(*game.Rows){
		"none":          func(*game.Rows) {},
		"panic":         func(*game.Rows) { panic("broken") },
		"wrong channel": func(r *game.Rows) { r.Put(game.Team(9), 1, 0) },
	} {
		bubble(t, func(t *testing.T) {
			var calls atomic.Int32
			m, _ := startTest(t, func(c *Config) {
				c.Game.TeamViews = true
				c.Game.ViewRows = func(_ game.Match, v game.Viewpoint, r *game.Rows) {
					calls.Add(1)
					r.Put(v.Channel(), 1, 0)
					fault(r)
				}
			})
			if enter(t, m, "a", who("a")); calls.Load() > 0 {
				t.Error("ViewRows runs although nobody watches")
			}
			a := spectator("coach")
			a.Who.Team = 1
			holds := enter(t, m, "coach", a).holds()
			stop(m)
			n := len(m.rows.Channel(game.TeamView(1))) + len(m.rows.Channel(game.Team(9)))
			if !holds || (n > 0) != (name == "none") {
				t.Errorf("%s: %d rows, and the coach watches: %t", name, n, holds)
			}
		})
	}
}
