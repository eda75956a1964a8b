package gametest_test

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// glider keeps its position as a float and shows it rounded, so prediction is off by up to one step.
type glider struct {
	X     float64
	speed float64
}

func (g *glider) Step(t *game.Tick) {
	in, _ := t.Input(1)
	g.X += g.speed * float64(in.Axes[0]) / 32767
}
func (g *glider) Rows(r *game.Rows)    { r.Add(game.All, 1, 0, int32(math.Round(g.X))) }
func (g *glider) Save(b []byte) []byte { return game.SaveJSON(b, g) }
func (g *glider) Load(b []byte) error  { return json.Unmarshal(b, g) }
func (g *glider) See(s *game.Sight) {
	s.Each(0, func(id uint32, row, _ []int32) { g.X = float64(row[0]) })
	s.Mine(1)
}

func gliderDef() game.Def {
	return game.Def{Name: "glider", Version: 1, Seats: 1,
		Kinds: []game.Kind{{Name: "glider", Fields: []game.Field{{Name: "x", Bits: 32, Signed: true, Linear: true}}}},
		New: func(s game.Setup) (game.Match, error) {
			settings := struct{ Speed float64 }{2.7}
			_ = json.Unmarshal(s.Settings, &settings) // none: the default
			return &glider{speed: settings.Speed}, nil
		}}
}

func TestTolerance(t *testing.T) {
	o := gametest.Options{Runs: 1, Ticks: 20, Contact: true}
	if err := gametest.Verify(gliderDef(), o); err == nil || !strings.Contains(err.Error(), "Options.Tolerance") {
		t.Errorf("without a tolerance: %v", err)
	}
	o.Tolerance = 1
	gametest.Check(t, gliderDef(), o)
}

func TestPredictionHasOnlyPublicSettings(t *testing.T) {
	o := gametest.Options{Runs: 1, Ticks: 20, Contact: true, Tolerance: 1, Settings: []byte(`{"speed": 9}`)}
	def := gliderDef()
	def.PublicSettings = game.OnlySettings("speed")
	gametest.Check(t, def, o)
	def.PublicSettings = game.OnlySettings()
	if err := gametest.Verify(def, o); err == nil || !strings.Contains(err.Error(), "glider.x") {
		t.Errorf("with a secret speed: %v", err)
	}
}
