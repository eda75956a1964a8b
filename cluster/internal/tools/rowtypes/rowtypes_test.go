package rowtypes

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/literals"
	"github.com/overtime-server/overtime/game/structs"
)

var update = flag.Bool("update", false, "rewrite the files in testdata")

var plain literals.Set

// awkward has names that are keywords, collide, or are no identifiers.
func awkward() game.Def {
	var fields []game.Field
	for _, name := range []string{
		"id", "class", "match", "hit_points", "hitPoints", "2d", "größe", "a\"b\\<", "", "kind",
		"range", "ToString", "round",
	} {
		fields = append(fields, game.Field{Name: name, Bits: 8})
	}
	return game.Def{Name: "time", Kinds: []game.Kind{
		{Name: "node", Fields: fields},
		{Name: "Node", Fields: []game.Field{{Name: "nodeRow", Bits: 32}, {Name: "says", Bits: 32, Text: true}}},
	}}
}

// physics has the name of a class of Unity, and a message whose type is named through the game's class.
func physics() game.Def {
	type state struct {
		N int32 `show:"all"`
	}
	return structs.Rules[state]{
		Def: game.Def{Name: "physics", Version: 1}, Step: func(*state, *structs.Tick) {}, Messages: []any{hail{}},
	}.Game()
}

type world struct {
	Ships []ship `show:"predict"`
}

type ship struct {
	Number uint32         `show:"player"`
	X      float64        `show:"linear"`
	Aim    float64        `show:"angle"`
	Mass   float32        `show:"all"`
	Fuel   float64        `show:"all"`
	Gold   int64          `show:"all"`
	Seed   uint64         `show:"all"`
	Alive  bool           `show:"all"`
	Name   string         `show:"all"`
	Hand   []int16        `show:"own"`
	Cargo  map[string]int `show:"all"`
}

type steering struct {
	Fire   bool
	Thrust float64
	Aim    float64 `input:"angle"`
	Lock   bool
	Slot   int8
}

type hail struct {
	Text string
	To   *uint32
}

// fleet has every encoding of package structs.
func fleet() game.Def {
	return structs.Rules[world]{
		Def: game.Def{Name: "fleet", Version: 1},
		Step: func(w *world, _ *structs.Tick) {
			if len(w.Ships) == 0 {
				w.Ships = []ship{{Number: 1, Mass: 1.5, Fuel: -0.1, Gold: -5 << 40, Seed: 1<<63 + 1<<31, Alive: true}}
			}
		},
		Commands: []structs.Handler[world]{
			structs.Request("hail", func(_ *world, _ *structs.Tick, _ uint32, h hail) ([]hail, error) {
				return []hail{h}, nil
			}),
		},
		Messages: []any{hail{}},
		Input: structs.Input(func(w *world, _ *structs.Tick, _ uint32, in steering) {
			for i := range w.Ships {
				s := &w.Ships[i]
				s.X, s.Aim, s.Alive = s.X+in.Thrust/4, 1, in.Lock
				s.Mass, s.Fuel, s.Gold, s.Seed = -s.Mass, s.Fuel*-1.25, s.Gold+1<<31, s.Seed+1<<31
			}
		}),
	}.Game()
}

// drones has vectors and rotations, and more than four numbers in its input.
func drones() game.Def {
	type drone struct {
		Number   uint32       `show:"player"`
		Position [3]float64   `show:"vector,linear,scale=100"`
		Rotation [4]float64   `show:"rotation,linear"`
		Goal     [2]float32   `show:"own,vector"`
		Route    [][3]float64 `show:"vector"`
	}
	type swarm struct {
		Drones []drone `show:"predict"`
	}
	type stick struct {
		Drift [3]float64 `input:"vector"`
		Look  [4]float64 `input:"rotation"`
		Goal  [2]float32 `input:"vector"`
	}
	return structs.Rules[swarm]{
		Def:  game.Def{Name: "drones", Version: 1},
		Join: func(s *swarm, _ *structs.Tick, p game.Player) { s.Drones = []drone{{Number: p.Number}} },
		Input: structs.Input(func(s *swarm, _ *structs.Tick, _ uint32, in stick) {
			d := &s.Drones[0]
			// The squares make this depend on how a client reads the rotation, but not on its sign.
			d.Position = [3]float64{d.Position[2] + in.Drift[0], d.Rotation[1] * d.Rotation[1], in.Look[2]}
			d.Rotation, d.Goal = in.Look, in.Goal
		}),
	}.Game()
}

func TestNamesOfGodotAreAvoidedOnlyThere(t *testing.T) {
	type noise int32
	type scene struct {
		Noise noise `show:"all"`
	}
	type state struct {
		Scenes []scene `show:"all"`
	}
	def := structs.Rules[state]{Def: game.Def{Name: "sky", Version: 1}, Step: func(*state, *structs.Tick) {}}.Game()
	wantIn(t, GDScript(def, plain), "class_name Sky_\n", "# type Noise_ int", "const SceneState2 :=")
	wantIn(t, CSharp(def, plain), "// type Noise int", "class SceneState :")
}

func TestOwnElementIsInAnyListOfItsClass(t *testing.T) {
	type friend struct {
		Number uint32 `show:"player"`
	}
	type hero struct {
		Number  uint32   `show:"player"`
		Friends []friend `show:"all"`
	}
	type team struct {
		Heroes []hero `show:"all"`
	}
	type state struct {
		Dealer    *hero `show:"all"`
		Red, Blue team  `show:"all"`
	}
	def := structs.Rules[state]{Def: game.Def{Name: "duel", Version: 1}, Step: func(*state, *structs.Tick) {}}.Game()
	wantIn(t, GDScript(def, plain), "var me: _HeroState\n", "var red: _TeamState =", "var blue: _TeamState =",
		"_HeroState._describe().as_mine(false, 2).or_null()", "of_list(_HeroState._describe().as_mine(false, 6))",
		"of_list(_FriendState._describe())")
}

func TestOwnElementIsMarkedByItsVariant(t *testing.T) {
	type stats struct {
		HP int32 `show:"all"`
	}
	type entity struct {
		ID    uint32 `show:"id"`
		Owner uint32 `show:"owner"`
		Mage  *stats `show:"player"`
		Rat   *stats `show:"all"`
	}
	type state struct {
		Entities []entity `show:"all"`
	}
	def := structs.Rules[state]{Def: game.Def{Name: "den", Version: 1}, Step: func(*state, *structs.Tick) {}}.Game()
	wantIn(t, GDScript(def, plain), "var me: _EntityState\n", `.as_owned(6, "owner", ["mage"])`)
	wantIn(t, CSharp(def, plain), "Den.EntityState? Me", `.EntityState.Descriptor, 6, "owner", "mage")`)
}

func wantIn(t *testing.T, source []byte, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(string(source), text) {
			t.Errorf("the generated code lacks %q", text)
		}
	}
}

func fewSteps(t *testing.T, def game.Def, kind string) []byte {
	if err := def.WithDefaults().Validate(); err != nil {
		t.Fatal(err)
	}
	steps, err := gametest.Steps(def, kind)
	if err != nil {
		t.Fatal(err)
	}
	var few map[string]any
	if err := json.Unmarshal(steps, &few); err != nil {
		t.Fatal(err)
	}
	few["steps"] = few["steps"].([]any)[:8]
	steps, _ = json.Marshal(few)
	return append(steps, '\n')
}

// The tests of the C# and Godot clients compile these files, and check the types against the steps.
func TestGolden(t *testing.T) {
	for name, got := range map[string][]byte{
		"Time.cs": CSharp(awkward(), plain), "time.gd": GDScript(awkward(), plain),
		"Physics.cs": CSharp(physics(), plain),
		"Fleet.cs":   CSharp(fleet(), plain), "fleet.gd": GDScript(fleet(), plain),
		"Drones.cs": CSharp(drones(), plain), "drones.gd": GDScript(drones(), plain),
		"fleet.json": fewSteps(t, fleet(), "state/ships[]"), "drones.json": fewSteps(t, drones(), "state/drones[]"),
	} {
		if *update {
			if err := os.WriteFile("testdata/"+name, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile("testdata/" + name); err != nil || !bytes.Equal(got, want) {
			t.Errorf("testdata/%s is not what is generated (%v); run this test with -update", name, err)
		}
	}
}

// A named type would become an enum in a game that has two constants of it.
func TestTimeIsAPlainNumber(t *testing.T) {
	type crop struct {
		Ripe game.Time `show:"all"`
	}
	plant := func(*crop, *structs.Tick, uint32, struct{}) (crop, error) { return crop{}, nil }
	def := structs.Rules[crop]{
		Def: game.Def{Name: "farm", Version: 1, Clock: true}, Step: func(*crop, *structs.Tick) {},
		Commands: []structs.Handler[crop]{structs.Request("plant", plant)}, Messages: []any{crop{}},
	}.Game()
	for want, file := range map[string][]byte{
		"readonly ripe: number;": def.TypeScript(), "public long Ripe ": CSharp(def, plain), "var ripe: int": GDScript(def, plain),
	} {
		if bytes.Count(file, []byte(want)) < 2 || bytes.Contains(file, []byte("game.Time")) {
			t.Errorf("the state or a reply lacks %q, or names the Go type:\n%s", want, file)
		}
	}
}

func TestTypesSayThatAGameHasWorlds(t *testing.T) {
	for _, worlds := range []bool{false, true} {
		def := game.Def{Name: "realm", Worlds: worlds}
		for declaration, types := range map[string][]byte{
			"\nconst HAS_WORLDS := true\n":                GDScript(def, plain),
			"\n    public const bool HasWorlds = true;\n": CSharp(def, plain),
		} {
			if strings.Contains(string(types), declaration) != worlds {
				t.Errorf("worlds %v:\n%s", worlds, types)
			}
		}
	}
}
