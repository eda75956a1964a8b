package loop

import (
	"bytes"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// readJournal reads a whole recording back.
func readJournal(t *testing.T, b []byte) (head journal.Header, recs []journal.Record, end string) {
	t.Helper()
	r, err := journal.NewReader(bytes.NewReader(b))
	ok(t, err)
	for {
		e, err := r.Next()
		ok(t, err)
		switch e.Kind {
		case journal.KindRecord:
			recs = append(recs, clone(e.Record))
		case journal.KindEnd:
			return r.Header(), recs, e.Reason
		}
	}
}

// clone copies a record so that it stays valid.
func clone(r *journal.Record) journal.Record {
	c := *r
	c.Events, c.Inputs = slices.Clone(r.Events), slices.Clone(r.Inputs)
	for i := range c.Events {
		c.Events[i].Data = bytes.Clone(c.Events[i].Data)
	}
	for i := range c.Inputs {
		c.Inputs[i].Samples = slices.Clone(c.Inputs[i].Samples)
	}
	return c
}

// released makes a match of the first release's format.
func released(c *Config) { c.Format = journal.Format1 }

// breakable returns the counter, whose every Step panics once broken is set.
func breakable(broken *atomic.Bool) game.Def {
	return counterDef(func(*counter, *game.Tick) {
		if broken.Load() {
			panic("broken")
		}
	})
}

// A tick that panics is restored and run without the one input that caused it. Nobody misses a tick, and the recording
// replays.
func TestPanickingTickRunsAgain(t *testing.T) {
	for _, format := range []journal.Format{journal.Format6, journal.Latest()} {
		bubble(t, func(t *testing.T) {
			var file bytes.Buffer
			m, s := startTest(t, func(c *Config) { c.Record, c.Format = &file, format })
			_, neighbour := startTest(t, func(c *Config) { c.ID, c.Empty = "neighbour", -1 })
			a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
			before := s.last
			ok(t, m.Sample(b, Sample{Input: game.Input{Seq: 1, Axes: [4]int16{9}}}))
			ok(t, m.Command(a, 1, []byte("say kept")))
			c := &link{name: "c"}
			ok(t, m.Attach(c, who("c")))
			play(t, m, a, game.Input{Buttons: btnPanic, Axes: [4]int16{5}})
			if st := m.cfg.Stats; st.Panics.Load() != 1 || st.Failed.Load() != 0 || s.last != before+1 || s.over != 0 {
				t.Fatalf("%d panics, tick %d after %d, outcome %v", st.Panics.Load(), s.last, before, s.over)
			}
			if !c.holds() || s.ack[1][0] != 1 || s.rows[2][0] != 9 || heard(m) != "1:say kept;" {
				t.Errorf("more than the input was lost: acks %v, rows %v, %+v", s.ack, s.rows, c)
			}
			if wait(40); s.rows[1] != nil {
				t.Errorf("the input was repeated: %v", s.rows[1])
			}
			stop(m)
			wait(1)
			if neighbour.frames != int(s.last)+1 || !onTime(neighbour.times) || !onTime(s.times) {
				t.Errorf("%d frames of the neighbour, %d ticks here", neighbour.frames, s.last)
			}
			head, recs, _ := readJournal(t, file.Bytes())
			played, err := NewCore(counterDef(nil), head)
			ok(t, err)
			ok(t, played.Replay(recs))
		})
	}
}

// onTime reports whether frames at 30 Hz came without a gap.
func onTime(times []time.Duration) bool {
	for i, at := range times {
		if at != intended(30, 0, int64(i)) {
			return false
		}
	}
	return true
}

func TestPanicWithoutACauseEndsTheMatch(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var broken atomic.Bool
		m, s := startTest(t, func(c *Config) { c.Game = breakable(&broken) })
		_, neighbour := startTest(t, func(c *Config) { c.ID, c.Empty = "neighbour", -1 })
		a := enter(t, m, "a", who("a"))
		pending := &link{name: "pending"}
		ok(t, m.Attach(pending, who("b")))
		ok(t, m.Command(a, 1, []byte("say hi")))
		broken.Store(true)
		<-m.Done()
		if st := m.cfg.Stats; s.over != OverFailed || st.Failed.Load() != 1 || st.Panics.Load() != 0 ||
			m.Info().Outcome != OverFailed {
			t.Errorf("outcome %v, %d failed, %d panics survived", s.over, st.Failed.Load(), st.Panics.Load())
		}
		if pending.refused != RefusedOver {
			t.Errorf("who asked to come in during the last tick: %+v", pending)
		}
		wait(30)
		if neighbour.over != 0 || !onTime(neighbour.times) {
			t.Error("the neighbour was disturbed")
		}
	})
}

// A command that makes a later method of the game panic is dropped too.
func TestPanicInRowsAndSave(t *testing.T) {
	for name, arm := range map[string]string{"Rows": "arm 1", "Save": "arm 2"} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				m, s := startTest(t, nil)
				a := enter(t, m, "a", who("a"))
				play(t, m, a, game.Input{Axes: [4]int16{1}})
				for i := range uint64(3) {
					before := s.last
					tell(t, m, a, arm)
					wait(9)
					if n := m.cfg.Stats.Panics.Load(); s.over != 0 || s.last != before+10 || n != i+1 || heard(m) != "" {
						t.Errorf("outcome %v, tick %d after %d, %d panics", s.over, s.last, before, n)
					}
				}
			})
		})
	}
}

// A checkpoint that the rules cannot load ends the match, and only the match.
func TestPanicInLoad(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, s := startTest(t, nil)
		a := enter(t, m, "a", who("a"))
		tell(t, m, a, "arm 4")
		wait(61) // a checkpoint with it
		tell(t, m, a, "panic")
		<-m.Done()
		if s.over != OverFailed || m.cfg.Stats.Failed.Load() != 1 {
			t.Errorf("outcome %v", s.over)
		}
	})
}

// The score table is for the API: rules that cannot make one do not take the process with them.
func TestPanicInScores(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, s := startTest(t, nil)
		a := enter(t, m, "a", who("a"))
		play(t, m, a, game.Input{Axes: [4]int16{4}})
		wait(31)
		if l := m.Info().Scores; len(l) != 1 || l[0] != (PlayerScore{Player: 1, ID: "a", Name: "a", Points: 4 * 9}) {
			t.Errorf("scores %+v", l)
		}
		tell(t, m, a, "arm 8")
		wait(100)
		if s.over != 0 || !a.holds() || len(m.Info().Scores) != 0 || m.cfg.Stats.Panics.Load() != 1 {
			t.Errorf("outcome %v, %d panics", s.over, m.cfg.Stats.Panics.Load())
		}
	})
}

// Rules that cannot start the next round panic in every attempt at its first tick: the match fails.
func TestNextRoundFails(t *testing.T) {
	bubble(t, func(t *testing.T) {
		def := counterDef(nil)
		first := def.New
		rounds := 0
		def.New = func(s game.Setup) (game.Match, error) {
			if rounds++; rounds > 1 {
				return nil, game.ErrSettings
			}
			return first(s)
		}
		m, s := startTest(t, func(c *Config) { c.Game, c.Pause = def, time.Second })
		a := enter(t, m, "a", who("a"))
		tell(t, m, a, "end")
		<-m.Done()
		if s.over != OverFailed {
			t.Errorf("outcome %v", s.over)
		}
	})
}
