package replaycost

import (
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// owner steps a core as a match does.
type owner struct {
	*loop.Core
	t *testing.T
}

func newOwner(t *testing.T, def game.Def) owner {
	def.Unattended = true
	core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: 1, Hz: 10, Every: 1,
		Seats: 1, Format: journal.Latest()})
	if err != nil {
		t.Fatal(err)
	}
	return owner{core, t}
}

func (o owner) step(events ...journal.Event) *journal.Record {
	rec := &journal.Record{Tick: o.Tick() + 1, Events: events}
	if err := o.Apply(rec); err != nil {
		o.t.Fatal(err)
	}
	rec.Hash = o.Hash()
	return rec
}

// check plays until a check has a verdict. Its tick has the events.
func (o owner) check(def game.Def, limit time.Duration, events ...journal.Event) verdict {
	def.Unattended = true
	k := newCheck(def, o.Core, limit)
	for ; ; events = nil {
		if v, done := k.tick(o.Core, o.step(events...)); done {
			return v
		}
		time.Sleep(100 * ms)
	}
}

type fort struct {
	Wave  int
	Walls int32 `show:"all"`
	Built int32 `save:"-"`
}

func fortGame(step func(*fort), loaded func(*fort)) game.Def {
	return structs.Rules[fort]{
		Def: game.Def{Name: "fort", Version: 1}, Loaded: loaded,
		Step: func(m *fort, _ *structs.Tick) { m.Wave++; step(m) },
	}.Game()
}

// hoard is a game on rows, whose JSON lacks its keys.
type hoard struct {
	Names map[uint32]string
	Ticks int
	Items []any
	keys  int32
	step  func(*hoard)
}

func (m *hoard) Step(*game.Tick)      { m.Ticks++; m.step(m) }
func (m *hoard) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *hoard) Load(b []byte) error {
	step := m.step
	err := game.LoadJSON(b, m)
	m.step = step
	if err != nil || len(m.Items) == 0 {
		return err
	}
	return errors.New("unknown item")
}

// Rows adds those of a loaded match in another order, as a range over a map may.
func (m *hoard) Rows(r *game.Rows) {
	ids := slices.Sorted(maps.Keys(m.Names))
	if m.keys < 0 {
		slices.Reverse(ids)
	}
	for _, id := range ids {
		r.Add(game.All, id, 0, r.Text(m.Names[id]), max(0, m.keys))
	}
}

func hoardGame(step func(*hoard)) game.Def {
	fields := []game.Field{{Name: "name", Bits: 32, Text: true}, {Name: "keys", Bits: 8}}
	return game.Def{Name: "hoard", Version: 1, Kinds: []game.Kind{{Name: "chest", Fields: fields}},
		New: func(game.Setup) (game.Match, error) {
			return &hoard{Names: map[uint32]string{1: "oak", 2: "iron"}, step: step}, nil
		}}
}

func TestCheck(t *testing.T) {
	const late = 5 // ticks after which the mistakes matter
	idle := func(*fort) {}
	at := func(do func(*hoard)) func(*hoard) {
		return func(m *hoard) {
			if m.Ticks == late {
				do(m)
			}
		}
	}
	for name, c := range map[string]struct {
		def  game.Def
		want string
	}{
		"correct": {fortGame(func(m *fort) { m.Walls++ }, nil), ""},
		"rebuilt by Loaded": {
			fortGame(func(m *fort) { m.Built++; m.Walls = m.Built }, func(m *fort) { m.Built = m.Walls }), "",
		},
		"texts in another order": {hoardGame(at(func(m *hoard) { m.keys = -1 })), ""},
		"forgotten field": {fortGame(func(m *fort) {
			if m.Wave == late {
				m.Built = 3
			}
			m.Walls = m.Built
		}, nil), "another state"},
		"Loaded panics":          {fortGame(idle, func(m *fort) { _ = make([]int, late)[m.Wave] }), "panics"},
		"forgotten, and in rows": {hoardGame(at(func(m *hoard) { m.keys = 2 })), "other rows"},
		"Load refuses":           {hoardGame(at(func(m *hoard) { m.Items = []any{"sword"} })), "does not load"},
		"Loaded hangs": {fortGame(idle, func(m *fort) {
			if m.Wave >= late {
				time.Sleep(2 * checkTimeout)
			}
		}), "has not been loaded"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := newOwner(t, c.def)
				o.step()
				if v := o.check(c.def, math.MaxInt64); v.err != nil {
					t.Fatalf("before the mistake matters: %v", v.err)
				}
				for o.Tick() <= late {
					o.step()
				}
				v := o.check(c.def, math.MaxInt64)
				if (v.err == nil) != (c.want == "") || v.err != nil && !strings.Contains(v.err.Error(), c.want) {
					t.Errorf("got %v, want %q", v.err, c.want)
				}
				time.Sleep(2 * checkTimeout)
			})
		})
	}
}

// The copy of a paused match lacks what the next Step rebuilds.
func TestCheckOfAPausedMatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		def := hoardGame(func(m *hoard) { m.keys = int32(m.Ticks) })
		o := newOwner(t, def)
		o.step()
		if v := o.check(def, math.MaxInt64, journal.Event{Kind: journal.EventPause, Number: 1}); v.err != nil {
			t.Error(v.err)
		}
		if o.Stepped() {
			t.Error("the match is not paused")
		}
	})
}

func TestCheckOutlastsAFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		thawed := make(chan struct{})
		def := counterGame(func(*counter, []byte) error { <-thawed; return nil })
		o := newOwner(t, def)
		k := newCheck(def, o.Core, math.MaxInt64)
		k.tick(o.Core, o.step())
		time.Sleep(time.Hour)
		if v, done := k.tick(o.Core, o.step()); done {
			t.Errorf("before the copy has had its turn: %v", v.err)
		}
		close(thawed)
	})
}

func TestCheckRepeatsAnInterruptedLoad(t *testing.T) {
	for name, c := range map[string]struct {
		loads []time.Duration
		want  time.Duration
	}{
		"fast":        {[]time.Duration{ms}, ms},
		"interrupted": {[]time.Duration{9 * ms, ms}, ms},
		"slow":        {[]time.Duration{9 * ms, 5 * ms, 7 * ms}, 5 * ms},
		"very slow":   {[]time.Duration{time.Second}, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			def := counterGame(func(*counter, []byte) error {
				time.Sleep(c.loads[0])
				c.loads = c.loads[1:] // a further attempt panics
				return nil
			})
			if v := newOwner(t, def).check(def, 2*ms); v.err != nil || v.load != c.want {
				t.Errorf("%s: %+v", name, v)
			}
		})
	}
}
