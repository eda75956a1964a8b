package gametest_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/game/tag"
)

func TestSteps(t *testing.T) {
	content, err := gametest.Steps(tag.Game(), "player", "x")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Fields []string
		Steps  []struct{ Row, Input, After []int }
	}
	if err := json.Unmarshal(content, &file); err != nil {
		t.Fatal(err)
	}
	x, moved, blocked := slices.Index(file.Fields, "x"), 0, 0
	for _, s := range file.Steps {
		switch dx := s.After[x] - s.Row[x]; {
		case dx*s.Input[0] < 0 || dx != 0 && s.Input[0] == 0:
			t.Errorf("x moves by %d with the axis at %d: the input is not that of the step", dx, s.Input[0])
		case dx != 0:
			moved++
		case s.Input[0] == 32767 || s.Input[0] == -32767:
			blocked++
		}
	}
	if moved < 20 || blocked == 0 {
		t.Errorf("%d steps move and %d run into a wall; want many, and some", moved, blocked)
	}
	if _, err := gametest.Steps(tag.Game(), "player", "z"); err == nil || !strings.Contains(err.Error(), `"z"`) {
		t.Errorf("an unknown field gives %v", err)
	}
}

func TestStepsHaveOwnFields(t *testing.T) {
	type player struct {
		Number uint32 `show:"player"`
		X      int32  `show:"linear"`
		Speed  int32  `show:"own"`
	}
	type state struct {
		Players []player `show:"predict"`
	}
	type input struct{ Push int8 }
	def := structs.Rules[state]{
		Def:  game.Def{Name: "skates", Version: 1},
		Join: func(s *state, _ *structs.Tick, p game.Player) { s.Players = []player{{Number: p.Number}} },
		Input: structs.Input(func(s *state, _ *structs.Tick, _ uint32, in input) {
			s.Players[0].X += s.Players[0].Speed
			s.Players[0].Speed = int32(in.Push)
		}),
	}.Game()
	content, err := gametest.Steps(def, "state/players[]")
	var file struct {
		Fields []string
		Steps  []struct{ Row, After []int }
	}
	if err := errors.Join(err, json.Unmarshal(content, &file)); err != nil {
		t.Fatal(err)
	}
	x, speed := slices.Index(file.Fields, "x"), slices.Index(file.Fields, "speed")
	if x < 0 || speed < 0 {
		t.Fatalf("the fields are %q", file.Fields)
	}
	for _, s := range file.Steps {
		if s.After[x] != s.Row[x]+s.Row[speed] {
			t.Fatalf("row %v becomes %v", s.Row, s.After)
		}
	}
}
