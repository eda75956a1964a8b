package loop

import (
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// A player stays on a copy of a match that is cut off, while the match is restored elsewhere and then moves on.
func TestClientAheadOfAMatchThatHasMovedSinceItsRestore(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startScribe(t, nil)
		for _, restored := range []bool{true, false} {
			m.Retire(OverMoved, "moved")
			<-m.Done()
			core, err := Upgrade(scribeDef(), m.Header(), m.Core().Save())
			ok(t, err)
			cfg := Config{ID: "m", Game: scribeDef(), Dispatch: func() {}, Restored: restored,
				Log: slog.New(slog.DiscardHandler)}
			m, err = Continue(cfg, core, &sink{t: t, cfg: cfg})
			ok(t, err)
			wait(2)
		}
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
