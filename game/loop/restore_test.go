package loop

import (
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// moved continues a match of the scribe as another node would.
func moved(t *testing.T, m *Match, restored bool) *Match {
	t.Helper()
	m.Retire(OverMoved, "moved")
	<-m.Done()
	core, err := Upgrade(scribeDef(), m.Header(), m.Core().Save())
	ok(t, err)
	cfg := Config{ID: "m", Game: scribeDef(), Dispatch: func() {}, Restored: restored,
		Log: slog.New(slog.DiscardHandler)}
	m, err = Continue(cfg, core, &sink{t: t, cfg: cfg})
	ok(t, err)
	wait(2)
	return m
}

// A player stays on a copy of a match that is cut off, while the match is restored elsewhere and then moves on.
func TestClientAheadOfAMatchThatHasMovedSinceItsRestore(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		m = moved(t, moved(t, m, true), false)
		defer stop(m)
		ahead := resume(l)
		ahead.Gen, ahead.Message = ahead.Gen+2, 40
		l = enter(t, m, "a", ahead)
		if l.seat.Message != 40 {
			t.Errorf("messages continue after number %d, want 40", l.seat.Message)
		}
		l.seat.Sample, l.seat.Command = 2*maxSampleGap, 5
		play(t, m, l, game.Input{})
		tell(t, m, l, "buy a")
		if calls := m.Info().Pending.Calls; !l.holds() || len(calls) != 1 {
			t.Errorf("the link is %+v, and the calls are %+v", l, calls)
		}
	})
}

// A player who has returned with the player token is not ahead when they resume later.
func TestClientThatHasReturnedIsNotAhead(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startScribe(t, nil)
		m = moved(t, m, false)
		l := enter(t, m, "a", who("a"))
		ok(t, m.Announce("one"))
		ok(t, m.Announce("two"))
		wait(3)
		again := resume(l)
		again.Message = l.seat.Message + 1
		enter(t, m, "a", again)
		stop(m)
		<-m.Done()
		if next := m.Core().players[0].out.next; next != again.Message+1 {
			t.Errorf("the second message has become number %d", next)
		}
	})
}
