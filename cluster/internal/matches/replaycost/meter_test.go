package replaycost

import (
	"cmp"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// counter is a game whose state is some bytes that do not change.
type counter struct {
	value []byte
	load  func(*counter, []byte) error
}

func (*counter) Step(*game.Tick)        {}
func (*counter) Rows(*game.Rows)        {}
func (c *counter) Save(b []byte) []byte { return append(b, c.value...) }
func (c *counter) Load(b []byte) error  { return c.load(c, b) }

func TestLargeSavesCountBeforeTheirPlayersCome(t *testing.T) {
	for large, want := range map[bool]Step{false: sample, true: watch} {
		def := game.Def{Name: "counter", Version: 1, Saves: true, LargeSaves: large,
			New: func(game.Setup) (game.Match, error) { return &counter{}, nil }}
		core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 30,
			Every: 1, Seats: 8, Format: journal.Latest(), Store: true, LargeSaves: large})
		if err != nil {
			t.Fatal(err)
		}
		m := NewMeter(def, core, false)
		step := watch
		for range 90 {
			step = m.rule.Tick(ms, core.Usage().State+m.coming)
		}
		if step != want {
			t.Errorf("with large saves %t, the step is %d", large, step)
		}
	}
}

func counterGame(load func(*counter, []byte) error) game.Def {
	return game.Def{Name: "counter", Version: 1, Unattended: true,
		New: func(game.Setup) (game.Match, error) { return &counter{load: load}, nil }}
}

// A check without a Step says too little, and each one loads the large state.
func TestPausedMatchDoesNotReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var loads atomic.Int32
		def := counterGame(func(m *counter, b []byte) error { m.value = b; loads.Add(1); return nil })
		o := newOwner(t, def)
		m := NewMeter(def, o.Core, true)
		o.Look(func(_ uint32, world game.Match) { world.(*counter).value = make([]byte, maxState) })
		o.step(journal.Event{Kind: journal.EventPause, Number: 1})
		for range 250 {
			if change := m.Tick(o.Core, o.step()); change != None || loads.Load() > 3 {
				t.Fatalf("change %d after %d loads", change, loads.Load())
			}
			time.Sleep(100 * ms)
		}
	})
}

func TestMeterAfterTheSwitch(t *testing.T) {
	for name, c := range map[string]struct {
		size   int
		err    error
		want   Change
		within time.Duration
	}{
		"small":                {1000, nil, None, 0},
		"grown":                {maxState, nil, ToReplay, 300 * ms},
		"does not load":        {1000, errors.New("no"), Failed, checkEvery},
		"grown, does not load": {maxState, errors.New("no"), Failed, 300 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			var loads atomic.Int32
			def := counterGame(func(m *counter, b []byte) error {
				loads.Add(1)
				m.value = b
				if len(b) > 0 {
					return c.err
				}
				return nil
			})
			o := newOwner(t, def)
			m := NewMeter(def, o.Core, true)
			play := func(length time.Duration) Change {
				for began := time.Now(); time.Since(began) <= length; time.Sleep(100 * ms) {
					if change := m.Tick(o.Core, o.step()); change != None {
						return change
					}
				}
				return None
			}
			if change := play(61 * time.Second); change != None || loads.Load() != 6 {
				t.Errorf("%s: change %d after %d checks in a minute", name, change, loads.Load())
			}
			o.Look(func(_ uint32, world game.Match) { world.(*counter).value = make([]byte, c.size) })
			if change := play(cmp.Or(c.within, time.Minute)); change != c.want || (m.Err() == nil) != (c.err == nil) {
				t.Errorf("%s: change %d, error %v", name, change, m.Err())
			}
			synctest.Wait()
		})
	}
}
