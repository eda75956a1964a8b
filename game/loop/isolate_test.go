package loop

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// What one player sends costs them this command, in a flood their seat, and the others nothing. The recording replays.
func TestPanicCostsWhoCausedIt(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var file, log bytes.Buffer
		m, s, f := startFollowed(t, 0, func(c *Config) {
			c.Record, c.Log = &file, slog.New(slog.NewTextHandler(&log, nil))
		})
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		sum := func() int32 { return slices.Concat(s.rows[1], []int32{0})[0] }
		const attempts = maxFault / 2 // each takes two runs
		for i := range attempts {
			before := sum()
			ok(t, m.Sample(a, Sample{Input: game.Input{Seq: uint32(i + 1), Axes: [4]int16{100}}}))
			ok(t, m.Command(a, uint32(i+1), fmt.Append(nil, "say ", i)))
			ok(t, m.Command(b, uint32(i+1), []byte("panic")))
			wait(1)
			if got := a.texts(); len(got) != i+1 || sum() < before+100 || s.ack[2] != nil && s.ack[2][5] != int32(i+1) {
				t.Fatalf("attempt %d: a heard %v and moved by %d, b was answered %v", i, got, sum()-before, s.ack[2])
			}
		}
		wait(2)
		if b.gone != GoneRemoved || !a.holds() || s.over != 0 || m.cfg.Stats.Panics.Load() != attempts {
			t.Errorf("b is gone as %v, outcome %v, %d panics", b.gone, s.over, m.cfg.Stats.Panics.Load())
		}
		for _, text := range []string{"further ones are not logged", "player removed"} {
			if n := bytes.Count(log.Bytes(), []byte(text)); n != 1 {
				t.Errorf("the log has %q %d times:\n%s", text, n, &log)
			}
		}
		back := &link{name: "b again"}
		ok(t, m.Attach(back, who("b")))
		wait(2)
		if back.refused != RefusedRemoved {
			t.Errorf("b is let in again: %+v", back)
		}
		if !bytes.Equal(f.core.Save(), m.core.Save()) {
			t.Error("the standby has another state")
		}
		stop(m)
		head, recs, _ := readJournal(t, file.Bytes())
		again, err := NewCore(counterDef(nil), head)
		ok(t, err)
		ok(t, again.Replay(recs))
	})
}

// crowd is a game on rows with 100 players, who all send input in every tick.
type crowd struct {
	*Match
	t        *testing.T
	links    []*link
	restores atomic.Int32
}

func startCrowd(t *testing.T) *crowd {
	c := &crowd{t: t}
	c.Match, _ = startTest(t, func(cfg *Config) {
		cfg.Game, cfg.Seats = counterDef(nil), 100
		start := cfg.Game.New
		cfg.Game.New = func(s game.Setup) (game.Match, error) { c.restores.Add(1); return start(s) }
	})
	for i := range 100 {
		id := fmt.Sprint("p", i)
		c.links = append(c.links, enter(t, c.Match, id, who(id)))
	}
	return c
}

// tick returns how often a tick is run again in which the first players' input panics.
func (c *crowd) tick(panicking int) int32 {
	for i, l := range c.links {
		l.seat.Sample++
		in := game.Input{Seq: l.seat.Sample, Axes: [4]int16{1}}
		if i < panicking {
			in.Buttons = btnPanic
		}
		ok(c.t, c.Sample(l, Sample{Input: in}))
	}
	before := c.restores.Load()
	wait(1)
	return c.restores.Load() - before
}

func TestSearchTriesTheLikelyEventsFirst(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := startCrowd(t)
		ok(t, c.Command(c.links[70], 1, []byte("panic")))
		command, first, again := c.tick(0), c.tick(1), c.tick(1)
		if n := c.cfg.Stats.Panics.Load(); command != 2 || first > 17 || again != 2 || n != 3 {
			t.Errorf("a command takes %d runs, input %d and then %d; %d events are dropped", command, first, again, n)
		}
	})
}

// The runs that a bug in everybody's input takes are bounded, and whoever is dropped untested is not blamed.
func TestSearchesOfAWindowAreBounded(t *testing.T) {
	bubble(t, func(t *testing.T) {
		c := startCrowd(t)
		c.tick(100)
		for i := range 2 * maxFault {
			if runs := c.tick(100 - i%2); runs != 2 {
				t.Fatalf("tick %d takes %d runs", i, runs)
			}
		}
		if i := c.Info(); i.Taken != 100 {
			t.Errorf("%d players are left", i.Taken)
		}
	})
}

// Rules that cannot take another player keep those whom they have. The second in a row locks the match.
func TestPanicOverANewcomer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		def := counterDef(func(_ *counter, tick *game.Tick) {
			var hands [2]int
			for i := range tick.Players {
				hands[i]++
			}
		})
		m, s := startTest(t, func(c *Config) { c.Game = def })
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		c, second, d := &link{name: "c"}, &link{name: "second"}, &link{name: "d"}
		ok(t, m.Attach(c, who("c")))
		if wait(2); m.Info().Locked {
			t.Error("one join has locked the match")
		}
		ok(t, m.Attach(second, who("second")))
		wait(2)
		ok(t, m.Attach(d, who("d")))
		wait(2)
		if !a.holds() || !b.holds() || c.gone != GoneRemoved || d.refused != RefusedLocked || s.over != 0 || !m.Info().Locked {
			t.Errorf("a %v, b %v, c %+v, d %+v, outcome %v", a.holds(), b.holds(), c, d, s.over)
		}
		tell(t, m, a, "lock 0")
		ok(t, m.Leave(b))
		enter(t, m, "d", who("d"))
	})
}

// The error names the line of the rules, without the whole stack.
func TestPanicNamesItsPlace(t *testing.T) {
	c := testCore(t)
	m := &Match{core: c, rows: game.NewRows(Kinds(c.def))}
	m.cfg.Every, m.cfg.Hz = 1, 30
	rec := join(1, 1, journal.Join{ID: "a"})
	ok(t, m.try(&rec))
	rec = command(2, 1, 1, "panic")
	err, _ := m.try(&rec).(*panicError)
	if err == nil || err.Error() != "panic: told to" || !bytes.Contains([]byte(err.where()), []byte("counter_test.go:")) {
		t.Errorf("%v at %q", err, err.where())
	}
}

// drifting is a match that is not deterministic: like a physics engine, it has a cache that Save cannot reach.
type drifting struct {
	Steps, X int32
	cache    int32
}

func (d *drifting) Step(t *game.Tick) {
	d.cache++
	d.Steps++
	d.X += d.cache
	if slices.ContainsFunc(t.Events, func(e game.Event) bool { return e.Kind == game.EventCommand }) {
		panic("no such item")
	}
}
func (d *drifting) Rows(r *game.Rows)    { r.Add(game.All, 1, 0, d.X) }
func (d *drifting) Save(b []byte) []byte { return game.SaveJSON(b, d) }
func (d *drifting) Load(b []byte) error  { return game.LoadJSON(b, d) }

// A panic costs only the command even if the game does not replay, whatever Def.Exact claims.
func TestPanicWithoutDeterminism(t *testing.T) {
	for _, exact := range []bool{false, true} {
		bubble(t, func(t *testing.T) {
			m, s := startTest(t, func(c *Config) {
				c.Game = game.Def{Name: "drift", Version: 1, Exact: exact,
					Kinds: []game.Kind{{Name: "body", Fields: []game.Field{{Name: "x", Bits: 31}}}},
					New:   func(game.Setup) (game.Match, error) { return &drifting{}, nil }}
			})
			a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
			skipped := func() (n int32) {
				ok(t, m.Look(func(tick uint32, w game.Match) { n = int32(tick) - w.(*drifting).Steps }))
				return n
			}
			before := skipped()
			for i := range uint32(2) {
				wait(75)
				ok(t, m.Command(a, i+1, []byte("use 99")))
			}
			wait(2)
			if !a.holds() || !b.holds() || s.over != 0 || m.cfg.Stats.Panics.Load() != 2 {
				t.Fatalf("a %v, b %v, outcome %v, %d panics", a.holds(), b.holds(), s.over, m.cfg.Stats.Panics.Load())
			}
			if after := skipped(); after != before {
				t.Errorf("%d ticks were lost", after-before)
			}
		})
	}
}

func TestSettingsAreSecretByDefault(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) { c.Settings = []byte(`{"answer":"giraffe"}`) })
		if got := m.PublicSettings(); got != nil {
			t.Errorf("players get %s", got)
		}
	})
}

func TestPublicSettings(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, func(c *Config) {
			c.Settings = []byte(`{"answer":"giraffe","size":3}`)
			c.Game.PublicSettings = game.OnlySettings("size")
		})
		if got := string(m.PublicSettings()); got != `{"size":3}` {
			t.Errorf("players get %s", got)
		}
	})
}
