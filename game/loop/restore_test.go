package loop

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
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

// The client has seen message 1, which the restore undoes, and is away while the match continues once more.
func TestMessagesAfterARestoreOutlastTheNextMove(t *testing.T) {
	for name, x := range map[string]struct {
		restoredAgain, hadReturned bool
		want                       []string
	}{
		"change of node":    {false, false, []string{"first", "second"}},
		"restart":           {true, false, []string{"first", "second"}},
		"its return undone": {true, true, []string{"second"}},
	} {
		bubble(t, func(t *testing.T) {
			m, l := startScribe(t, func(c *Config) { c.Format = journal.Latest() })
			m = moved(t, m, true)
			ok(t, m.Announce("first"))
			wait(2)
			m = moved(t, m, x.restoredAgain)
			ok(t, m.Announce("second"))
			wait(2)
			ahead := resume(l)
			ahead.Message = 1
			if x.hadReturned { // and got "first" as message 2
				ahead.Gen, ahead.Message = ahead.Gen+1, 2
			}
			enter(t, m, "a", ahead)
			stop(m)
			<-m.Done()
			var got []string
			p := m.Core().players[0]
			p.out.after(ahead.Message, func(_ uint32, _ uint8, data []byte) { got = append(got, string(data)) })
			if !slices.Equal(got, x.want) || p.restored.stored {
				t.Errorf("%s: the client gets %q, want %q; the mark is %v", name, got, x.want, p.restored)
			}
		})
	}
}
