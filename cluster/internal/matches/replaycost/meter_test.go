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
		m := NewMeter(def, core, nil, None)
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
		m := NewMeter(def, o.Core, nil, ToDifferences)
		o.Look(func(_ uint32, world game.Match) { world.(*counter).value = make([]byte, maxState) })
		o.step(journal.Event{Kind: journal.EventPause, Number: 1})
		for range 250 {
			if change := m.Tick(o.Core, o.step(), Near); change != None || loads.Load() > 3 {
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
			m := NewMeter(def, o.Core, nil, ToDifferences)
			play := func(length time.Duration) Change {
				for began := time.Now(); time.Since(began) <= length; time.Sleep(100 * ms) {
					if change := m.Tick(o.Core, o.step(), Near); change != None {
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

// Each match has a state of three quarters of maxState when this owner takes it over.
func TestMeterOfANearbyMatch(t *testing.T) {
	for name, c := range map[string]struct {
		earlier            Change
		reach              Reach
		rate, size, others int
		light              bool          // its logic has become so
		within             time.Duration // it returns; 0: never
	}{
		"in its zone":        {earlier: ToNearby, reach: Near, rate: 500_000},
		"without a standby":  {earlier: ToNearby, reach: Undecided, rate: 500_000},
		"in another zone":    {earlier: ToNearby, reach: Far, rate: 500_000, within: 400 * ms},
		"small, in another":  {earlier: ToDifferences, reach: Far},
		"steady, in another": {earlier: ToDifferences, reach: Far, rate: maxRate - 2000},
		"fast, in another":   {earlier: ToDifferences, reach: Far, rate: 100_000, within: 11 * time.Second},
		"fast, in its zone":  {earlier: ToDifferences, reach: Near, rate: 500_000},
		"small and too fast": {earlier: ToDifferences, reach: Disk, rate: 6_000_000, within: 16 * time.Second},
		"large, in its zone": {earlier: ToDifferences, reach: Near, size: maxState + 1000, rate: 500_000},
		"large and too fast": {
			earlier: ToDifferences, reach: Disk, size: maxState + 1000, rate: 3 * maxNearRate, within: 6 * time.Second,
		},
		"large, in another":     {earlier: ToDifferences, reach: Far, size: maxState + 1000, within: 400 * ms},
		"larger":                {earlier: ToNearby, reach: Near, size: 3 * maxState, within: 11 * time.Second},
		"larger, by its logic":  {earlier: ToNearby, reach: Near, size: 2*maxState - 20_000},
		"huge":                  {earlier: ToNearby, reach: Near, size: maxNearState, within: 400 * ms},
		"light":                 {earlier: ToNearby, reach: Near, rate: maxRate, light: true},
		"light and fast":        {earlier: ToNearby, reach: Near, rate: 500_000, light: true, within: 11 * time.Second},
		"too fast":              {earlier: ToNearby, reach: Near, rate: 3 * maxNearRate, within: 6 * time.Second},
		"the budget is tight":   {earlier: ToNearby, reach: Near, rate: 500_000, others: admittedRate},
		"the budget is used up": {earlier: ToNearby, reach: Near, rate: 1e5, others: nodeRate, within: 6 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			def := counterGame(func(m *counter, b []byte) error { m.value = b; return nil })
			o, budget := newOwner(t, def), new(Allowance)
			resize := func(size int) {
				o.Look(func(_ uint32, world game.Match) { world.(*counter).value = make([]byte, size) })
			}
			resize(maxState * 3 / 4)
			o.step()
			m := NewMeter(def, o.Core, budget, c.earlier)
			resize(c.size)
			change := None
			for began := time.Now(); change == None && time.Since(began) < cmp.Or(c.within, time.Minute); {
				budget.renew("others", usage{rate: c.others})
				m.Spend(c.rate / 10)
				if !c.light {
					m.logic += ms // no loop.Match measures it
				}
				change = m.Tick(o.Core, o.step(), c.reach)
				time.Sleep(100 * ms)
			}
			if c.within == 0 && change != None || c.within > 0 && change != ToReplay {
				t.Errorf("%s: change %d", name, change)
			}
			want := c.others
			if c.within == 0 && c.reach != Far {
				want += c.rate
			}
			if used := budget.Used(); used != float64(want)/nodeRate {
				t.Errorf("%s: %v of the budget is used", name, used)
			}
			time.Sleep(time.Second) // for a check
		})
	}
}

func TestASlowStartCountsOnlyIfAFailoverRunsIt(t *testing.T) {
	const slow = 300 * ms
	for _, blank := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			def := counterGame(func(*counter, []byte) error { return nil })
			create := def.New
			def.New = func(s game.Setup) (game.Match, error) { time.Sleep(slow); return create(s) }
			want := slow
			if blank {
				def.Blank = func(s game.Setup, _ []byte) game.Match { m, _ := create(s); return m }
				want = 0
			}
			o := newOwner(t, def)
			if wait := NewMeter(def, o.Core, nil, None).rule.wait; (wait == 0) != blank {
				t.Errorf("with Blank %t, the rule waits for %d ticks", blank, wait)
			}
			if v := o.check(def, ms); v.err != nil || v.load != want {
				t.Errorf("with Blank %t, the verdict is %+v", blank, v)
			}
		})
	}
}
