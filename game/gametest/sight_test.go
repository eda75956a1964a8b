package gametest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// runners tire: how much is in Breath.
type runners struct {
	All     []runner
	mistake string
}

type runner struct{ Number, Row, X, Breath int32 }

func (m *runners) Step(t *game.Tick) {
	old := m.All
	m.All = nil
	for _, p := range t.Players {
		r := runner{Number: int32(p.Number), Breath: 40}
		for _, o := range old {
			if o.Number == r.Number {
				r = o
			}
		}
		if r.Row == 0 {
			r.Row = int32(t.NewID())
		}
		if in, _ := t.Input(p.Number); in.Axes[0] > 0 && r.Breath > 0 {
			r.X, r.Breath = (r.X+7)%4096, r.Breath-1
		} else {
			r.Breath = min(40, r.Breath+2)
		}
		if m.mistake == "push" && len(old) > 1 { // all are dragged along by the first
			r.X = (r.X + old[0].X&3) % 4096
		}
		m.All = append(m.All, r)
	}
}

func (m *runners) Rows(r *game.Rows) {
	for _, p := range m.All {
		v := r.Put(game.All, uint32(p.Row), 0)
		v[0], v[1], v[2] = p.Number, p.X, p.Breath
		if m.mistake == "rows" {
			v[2] = 0
		}
	}
}

func (m *runners) See(s *game.Sight) {
	m.All = nil
	s.Each(0, func(id uint32, v, _ []int32) {
		m.All = append(m.All, runner{v[0], int32(id), v[1], v[2]})
		if uint32(v[0]) == s.Me && m.mistake != "nobody" {
			s.Mine(id)
		}
	})
}

func (m *runners) Save(b []byte) []byte { s, _ := json.Marshal(m); return append(b, s...) }
func (m *runners) Load(b []byte) error {
	m.All = nil
	return json.Unmarshal(b, m)
}

func runnersWith(mistake string) game.Def {
	return game.Def{
		Name: "runners", Version: 1, Exact: true,
		Kinds: []game.Kind{{Name: "runner", Fields: []game.Field{{Name: "number", Bits: 32}, {Name: "x", Bits: 12, Wrap: true, Linear: true}, {Name: "breath", Bits: 8}}}},
		New:   func(game.Setup) (game.Match, error) { return &runners{mistake: mistake}, nil },
	}
}

// A See that does not bring back what Step needs is found, and the field is named.
func TestSeeIsProven(t *testing.T) {
	for mistake, want := range map[string]string{"": "", "rows": ".All[0].Breath", "nobody": "Sight.Mine", "push": "runner.x"} {
		err := Verify(runnersWith(mistake), Options{Runs: 1, Ticks: 100})
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("mistake %q: %v, want %q", mistake, err, want)
		}
	}
	if err := Verify(runnersWith("push"), Options{Runs: 1, Ticks: 100, Contact: true}); err != nil {
		t.Errorf("players who push each other: %v", err)
	}
}
