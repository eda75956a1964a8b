package loop

import (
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
	m := newDiaryMatch(t, journal.Format6)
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
