package replaycost

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// counter is a game of one byte.
type counter struct {
	value byte
	load  func(*counter, []byte) error
}

func (*counter) Step(*game.Tick)        {}
func (*counter) Rows(*game.Rows)        {}
func (c *counter) Save(b []byte) []byte { return append(b, c.value) }
func (c *counter) Load(b []byte) error  { return c.load(c, b) }

func TestLargeSavesCountBeforeTheirPlayersCome(t *testing.T) {
	for large, want := range map[bool]Step{false: Sample, true: Watch} {
		def := game.Def{Name: "counter", Version: 1, Saves: true, LargeSaves: large,
			New: func(game.Setup) (game.Match, error) { return &counter{}, nil }}
		core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30,
			Every: 1, Seats: 8, Format: journal.Format9, Store: true, LargeSaves: large})
		if err != nil {
			t.Fatal(err)
		}
		m := NewMeter(def, core)
		step := Watch
		for range 90 {
			step = m.rule.Tick(ms, core.Usage().State+m.coming)
		}
		if step != want {
			t.Errorf("with large saves %t, the step is %d", large, step)
		}
	}
}

func TestTryLoad(t *testing.T) {
	taking := func(times ...time.Duration) func(*counter, []byte) error {
		return func(c *counter, b []byte) error {
			time.Sleep(times[0])
			c.value, times = b[0], times[1:] // a further attempt panics
			return nil
		}
	}
	for name, c := range map[string]struct {
		load  func(*counter, []byte) error
		took  time.Duration
		exact bool
	}{
		"fast":        {taking(ms), ms, true},
		"interrupted": {taking(9*ms, ms), ms, true},
		"slow":        {taking(9*ms, 5*ms, 7*ms), 5 * ms, true},
		"very slow":   {taking(time.Second), time.Second, true},
		"lossy":       {load: func(*counter, []byte) error { return nil }},
		"failing":     {load: func(*counter, []byte) error { return errors.New("no") }},
		"panicking":   {load: func(*counter, []byte) error { panic("no") }},
	} {
		synctest.Test(t, func(t *testing.T) {
			def := game.Def{Name: "counter", Version: 1,
				New: func(game.Setup) (game.Match, error) { return &counter{load: c.load}, nil }}
			head := journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30, Every: 1, Seats: 1}
			core, err := loop.NewCore(def, head)
			if err != nil {
				t.Fatal(err)
			}
			state := core.Save()
			state[len(state)-1] = 7
			outcome := make(chan load, 1)
			tryLoad(def, head, state, 2*ms, outcome)
			if got := <-outcome; got.exact != c.exact || c.exact && got.took != c.took {
				t.Errorf("%s: %+v", name, got)
			}
		})
	}
}
