package gametest

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// timer rings every 500 ticks, and claims that it does so late ticks after that.
type timer struct {
	Rung uint32
	late uint32
	idle func(*timer, *game.Tick)
}

func (m *timer) Step(t *game.Tick) {
	if t.N >= m.Rung+500 {
		m.Rung = t.N
	}
	if m.idle != nil {
		m.idle(m, t)
	}
}

func (m *timer) NextDeadline() uint32 { return m.Rung + 500 + m.late }
func (m *timer) Rows(*game.Rows)      {}
func (m *timer) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *timer) Load(b []byte) error  { return game.LoadJSON(b, m) }

func TestSkippingEqualsStepping(t *testing.T) {
	for name, c := range map[string]struct {
		match timer
		want  string
	}{
		"honest":         {timer{}, ""},
		"one tick late":  {timer{late: 1}, "changed the state earlier"},
		"random numbers": {timer{idle: func(_ *timer, t *game.Tick) { t.Rand.Uint64() }}, "acted earlier"},
		"emits":          {timer{idle: func(_ *timer, t *game.Tick) { t.Emit("tock", nil) }}, "acted earlier"},
	} {
		def := game.Def{
			Name: "timer", Version: 1, Kinds: []game.Kind{{Name: "k", Fields: []game.Field{{Name: "f", Bits: 1}}}},
			New: func(game.Setup) (game.Match, error) { m := c.match; return &m, nil },
		}
		err := verifySleep(def, game.Setup{Seed: 1}, Options{}.withDefaults(def))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}
